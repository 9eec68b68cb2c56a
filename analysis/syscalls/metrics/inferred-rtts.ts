/** Infers probe cycles and RTTs from the messages of a process whose format is unknown. */

import { inferCycles, type Transfer } from '../../metrics/inference/infer-cycles.ts'
import { unpairedIn } from '../../metrics/inference/inferred-cycle.ts'
import { noCycles, type ProbeCycles } from '../../records/probe-cycles.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import type { SyscallMessage } from '../readers/syscall.ts'
import { DurationHistogram } from './duration-histogram.ts'
import type { Direction } from './traffic.ts'

/** Every peer costs the memory of a histogram. */
const PEERS_MAX = 256
/** A traced process that is stalled may take this long to answer a peer. */
const SERVED_NS_MAX = 50e6
/** Datagrams are paired in batches of this size or more, so that memory does not grow with the trace. */
const BATCH = 10_000
const EXCERPT_BYTES = 128
const SELF = 'self'
/** A member is probed about as often as it probes. A client receives nothing but replies. */
const UNASKED_SHARE_MIN = 0.2

type Datagram = Transfer & { readonly localAddress: string; readonly peer: string }

export class CycleInference {
  readonly #peers = new Map<string, DurationHistogram>()
  readonly #rtts = new DurationHistogram()
  readonly #transfers: Datagram[] = []
  #cycles = 0
  #received = 0
  #hasUnpaired = false
  #withheld: string | undefined

  get isEmpty(): boolean {
    return this.#transfers.length === 0 && this.#cycles === 0 && this.#withheld === undefined
  }

  /** `atNs`: the start of a send call, or the end of a receive call. Addresses are empty if the trace lacks them. */
  add(
    localAddress: string,
    message: SyscallMessage,
    direction: Direction,
    atNs: number,
    connection?: string,
  ): void {
    const { peer, sizeBytes: bytes } = message
    if (direction === 'received') this.#received += 1
    if (Number.isNaN(atNs)) this.#withheld = 'the trace has no timestamps or call durations'
    if (this.#withheld !== undefined) return
    const [from, to] = direction === 'sent' ? [SELF, peer] : [peer, SELF]
    const content =
      message.bytes && String.fromCharCode(...message.bytes.subarray(0, EXCERPT_BYTES))
    this.#transfers.push({
      localAddress,
      peer,
      from,
      to,
      sentNs: atNs,
      arrivesNs: atNs,
      bytes,
      content,
      connection,
    })
    if (this.#transfers.length >= 2 * BATCH) this.#pair(BATCH)
  }

  report(): Pick<SyscallReport, 'inferred'> & {
    readonly probeCycles: ProbeCycles
  } {
    if (this.#transfers.length > 0) this.#pair(this.#transfers.length)
    if (this.#received - this.#rtts.count < UNASKED_SHARE_MIN * this.#cycles)
      this.#withheld ??= 'the process answers no requests, so it may only be a client'
    if (this.#withheld !== undefined || this.#cycles === 0) {
      const reason = this.#withheld ?? 'the trace shows no requests to other members'
      return { inferred: null, probeCycles: noCycles(reason) }
    }
    const probeCycles = { count: this.#cycles, source: 'inferred', reason: null } as const
    const peers = [...this.#peers]
      .sort(([a, ofA], [b, ofB]) => ofB.count - ofA.count || (a < b ? -1 : 1))
      .map(([address, rtts]) => ({ address, rtt: rtts.timing() }))
    return {
      inferred: {
        peers,
        rtt: this.#rtts.timing(),
        ...(this.#hasUnpaired && { hasUnpaired: true }),
      },
      probeCycles,
    }
  }

  #pair(count: number): void {
    const batch = this.#transfers.splice(0, count).sort((a, b) => a.sentNs - b.sentNs)
    // One member may use several sockets. Sockets that send to each other belong to different members.
    const bySocket = Map.groupBy(batch, ({ localAddress }) => localAddress)
    const hasSeveralMembers = batch.some(({ peer }) => peer !== '' && bySocket.has(peer))
    for (const member of hasSeveralMembers ? bySocket.values() : [batch]) this.#infer(member)
  }

  /** If any part of the trace is ambiguous, the total is unknown. */
  #infer(datagrams: readonly Datagram[]): void {
    // Without the senders' addresses, all peers count as one.
    const hasAddresses = datagrams.every(({ peer }) => peer !== '')
    const bare = (end: string): string => (end === SELF ? end : '')
    const transfers = hasAddresses
      ? datagrams
      : datagrams.map((one) => ({ ...one, from: bare(one.from), to: bare(one.to) }))
    const inference = inferCycles(transfers, { observer: SELF })
    if ('withheld' in inference) {
      this.#withheld ??= inference.withheld
      return
    }
    this.#hasUnpaired ||= !areAllServed(unpairedIn(transfers, inference))
    this.#cycles += inference.cycles.length
    for (const { request, reply } of inference.cycles) {
      if (reply === undefined) continue
      const rttNs = reply.sentNs - request.sentNs
      this.#rtts.record(rttNs)
      this.#peerAt((request as Datagram).peer)?.record(rttNs)
    }
  }

  #peerAt(address: string): DurationHistogram | undefined {
    if (address !== '' && !this.#peers.has(address) && this.#peers.size < PEERS_MAX) {
      this.#peers.set(address, new DurationHistogram())
    }
    return this.#peers.get(address)
  }
}

/** Whether the messages are only the peers' requests, each followed by the process's reply. */
function areAllServed(inOrder: readonly Transfer[]): boolean {
  const byPeer = Map.groupBy(inOrder, ({ from, to }) => (from === SELF ? to : from))
  return [...byPeer.values()].every((messages) =>
    // The trace may begin or end between a request and its reply.
    messages.slice(1, -1).every(({ from, to, sentNs }, before) => {
      const partner = messages[from === SELF ? before : before + 2]
      return partner?.from === to && Math.abs(partner.sentNs - sentNs) <= SERVED_NS_MAX
    }),
  )
}
