/**
 * The client for the baseline RTT. It sleeps before each round trip, as an agent does between probes. A few thousand
 * unmeasured round trips come first, so that V8 has compiled the code at both ends.
 */
import { nanoseconds } from '../runtime/clock.ts'
import type { SocketAddress } from '../transport/linux/socket-address.ts'
import { BARE_DATAGRAM_BYTES, type BareSocket, type Opened, openBareSocket } from './bare-socket.ts'

export type BareProbes = {
  /** From right before the send call to right after the receive call, in nanoseconds. */
  readonly rttNs: readonly number[]
  /** Number of datagrams that got no reply. */
  readonly lost: number
}

const WARM_UP_ROUNDS = 3000
/** Limits the warm-up between distant hosts, where all its rounds would take too long. */
const WARM_UP_MS_MAX = 1000
/** Fractional, like the real gaps: V8 would discard code that it had compiled for integers only. */
const WARM_UP_GAP_MS = 0.01
const ANSWER_MS_MAX = 1000
/** A stall of the machine can cost an answer, so only this many misses in a row mean that there is no echo. */
const MISSES_MAX = 4

export type BareProber = { probe(gapMs: number, count: number): BareProbes; close(): void }

/** Returns a prober that has been warmed up. Throws if the echo server at `to` does not respond. */
export function openBareProber(host: string, to: string, isRealtime: boolean): Opened<BareProber> {
  const opened = openBareSocket(host, isRealtime)
  if (!opened.ok) return opened
  const close = () => opened.value.close()
  try {
    const prober = new Prober(opened.value, to)
    warmUp(prober)
    return { ok: true, value: { probe: (gapMs, count) => probe(prober, gapMs, count), close } }
  } catch (error) {
    close()
    throw error
  }
}

function warmUp(prober: Prober): void {
  const warmUpEndMs = prober.nowMs() + WARM_UP_MS_MAX
  for (let round = 0; round < WARM_UP_ROUNDS && prober.nowMs() < warmUpEndMs; round++) {
    prober.pause(WARM_UP_GAP_MS)
    for (let misses = 1; Number.isNaN(prober.roundTripMs()); misses++) {
      if (misses === MISSES_MAX) throw new Error('no reply from the echo process')
    }
  }
}

function probe(prober: Prober, gapMs: number, count: number): BareProbes {
  const rttMs = new Float64Array(count)
  for (let round = 0; round < count; round++) {
    prober.pause(gapMs)
    rttMs[round] = prober.roundTripMs()
  }
  const answered = [...rttMs].filter((value) => !Number.isNaN(value))
  return { rttNs: answered.map(nanoseconds), lost: count - answered.length }
}

class Prober {
  readonly #socket: BareSocket
  readonly #echoAddress: SocketAddress
  readonly nowMs: () => number
  readonly #ping = new Uint8Array(BARE_DATAGRAM_BYTES)
  readonly #pingView = new DataView(this.#ping.buffer)
  #rounds = 0

  constructor(socket: BareSocket, to: string) {
    this.#socket = socket
    this.#echoAddress = socket.address(to)
    this.nowMs = socket.nowMs
  }

  pause(gapMs: number): void {
    const untilMs = this.nowMs() + gapMs
    while (this.nowMs() < untilMs) {
      this.#socket.waitUntil(untilMs)
      // Discard a late reply to a ping that has timed out.
      if (this.#socket.wait()) this.#receive()
    }
  }

  /** Makes one round trip. NaN when no answer came in time. */
  roundTripMs(): number {
    this.#pingView.setUint32(5, ++this.#rounds)
    this.#socket.waitUntil(this.nowMs() + ANSWER_MS_MAX)
    const sentMs = this.nowMs()
    this.#socket.send(this.#ping, this.#echoAddress)
    while (this.#socket.wait()) {
      const receivedMs = this.#receive()
      if (!Number.isNaN(receivedMs)) return receivedMs - sentMs
      // This was a reply to an earlier ping. The timer may have expired at the same time, so arm it again.
      this.#socket.waitUntil(sentMs + ANSWER_MS_MAX)
    }
    return Number.NaN
  }

  /** Reads the waiting datagrams. Returns the receive time if one of them answers the last ping, and otherwise NaN. */
  #receive(): number {
    const count = this.#socket.receive()
    const nowMs = this.nowMs()
    let receivedMs = Number.NaN
    for (let slot = 0; slot < count; slot++) {
      if (this.#isAnswer(this.#socket.datagram(slot))) receivedMs = nowMs
    }
    this.#socket.release(count)
    return receivedMs
  }

  #isAnswer(bytes: Uint8Array): boolean {
    if (bytes.length !== BARE_DATAGRAM_BYTES) return false
    for (let at = 0; at < BARE_DATAGRAM_BYTES; at++) {
      if (bytes[at] !== this.#ping[at]) return false
    }
    return true
  }
}
