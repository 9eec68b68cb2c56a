/**
 * Turns a process's TCP reads and writes into messages for the RTT inference. They have only a size, a time and a connection:
 * tracers keep no TCP payloads that could be relied on, and an incoming connection's address names no member.
 */
import { CycleInference } from './inferred-rtts.ts'
import type { Direction } from './traffic.ts'

type StreamCall = {
  readonly fd: number
  readonly direction: Direction
  readonly sizeBytes: number
  readonly atNs: number
}

/** Valkey reads a header of 14 bytes by itself, and Netty the last few bytes that did not fit its buffer. */
const [FRAGMENT_BYTES_MAX, GAP_NS_MAX] = [16, 20e6]

export class StreamMessages {
  readonly #inference = new CycleInference()
  #last: StreamCall | undefined

  add(call: StreamCall): void {
    const start = this.#last && areOneMessage(this.#last, call) ? this.#last : undefined
    if (start === undefined) this.#flush()
    this.#last = { ...call, sizeBytes: call.sizeBytes + (start?.sizeBytes ?? 0) }
  }

  /** Undefined if there were no messages. */
  report(): ReturnType<CycleInference['report']> | undefined {
    this.#flush()
    if (this.#inference.isEmpty) return undefined
    const { inferred, probeCycles } = this.#inference.report()
    return { inferred: inferred && { ...inferred, isOverTcp: true }, probeCycles }
  }

  #flush(): void {
    if (this.#last === undefined) return
    const { fd, direction, sizeBytes, atNs } = this.#last
    this.#inference.add('', { peer: '', bytes: undefined, sizeBytes }, direction, atNs, String(fd))
    this.#last = undefined
  }
}

function areOneMessage(first: StreamCall, next: StreamCall): boolean {
  return (
    first.fd === next.fd &&
    first.direction === next.direction &&
    Math.min(first.sizeBytes, next.sizeBytes) <= FRAGMENT_BYTES_MAX &&
    next.atNs - first.atNs <= GAP_NS_MAX
  )
}
