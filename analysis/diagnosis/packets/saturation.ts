/** Measures how long gossip stayed full of application messages, which suggests a broadcast queue that never drains. */
import type { Decoded } from '../../readers/decoders/decoder.ts'

/** A datagram is full with this many messages, which compress well, or with this many of its 1400 bytes. */
const [FULL_MESSAGES, FULL_BYTES] = [3, 1000]
/** A gap this long between full datagrams, several gossip intervals, ends a saturated period. */
const PAUSE_NS = 2e9

export class Saturation {
  longestS = 0
  #sinceNs = 0
  #lastNs = -Infinity

  add({ applicationMessages = 0 }: Decoded, sizeBytes: number, atNs: number): void {
    if (applicationMessages < (sizeBytes >= FULL_BYTES ? 1 : FULL_MESSAGES)) return
    if (atNs - this.#lastNs > PAUSE_NS) this.#sinceNs = atNs
    this.#lastNs = atNs
    this.longestS = Math.max(this.longestS, (atNs - this.#sinceNs) / 1e9)
  }
}
