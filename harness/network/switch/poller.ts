/** Blocks the thread until a packet or a request arrives, or a deadline is reached. */
import { addressOf, ppoll } from './system-calls.ts'

const POLLIN = 1
const NS_MAX = 999_999_999
/** A null pointer as the timeout, which waits indefinitely. */
const NO_TIMEOUT = 0

export class Poller {
  /** One struct pollfd for each: a descriptor, then one word that holds `events` and `revents`. */
  readonly #descriptors: Int32Array
  readonly #descriptorsAt: number
  /** struct timespec. */
  readonly #timeout = new Uint32Array(4)
  readonly #timeoutAt = addressOf(new Uint8Array(this.#timeout.buffer))

  constructor(requests: number, ...packets: readonly number[]) {
    const all = [requests, ...packets]
    this.#descriptors = Int32Array.from(all.flatMap((descriptor) => [descriptor, POLLIN]))
    this.#descriptorsAt = addressOf(new Uint8Array(this.#descriptors.buffer))
  }

  /** Waits until `atMs` at the latest. Returns whether a request has arrived. */
  until(atMs: number, nowMs: number): boolean {
    const timeoutMs = Math.max(0, atMs - nowMs)
    const isLimited = timeoutMs !== Number.POSITIVE_INFINITY
    if (isLimited) {
      const seconds = Math.floor(timeoutMs / 1000)
      this.#timeout[0] = seconds
      this.#timeout[2] = Math.min(NS_MAX, Math.ceil((timeoutMs - seconds * 1000) * 1e6))
    }
    const count = this.#descriptors.length / 2
    const ready = ppoll(this.#descriptorsAt, count, isLimited ? this.#timeoutAt : NO_TIMEOUT, 0)
    return ready > 0 && (this.#descriptors[1] as number) >>> 16 !== 0
  }
}
