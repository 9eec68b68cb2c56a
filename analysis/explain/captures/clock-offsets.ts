/** Estimates the clock offsets between captures from the packets that they share, as NTP does from a round trip. */
import { median } from 'simple-statistics'
import type { Frame } from './capture-reader.ts'
import { fingerprint, hasIdentifier } from './deduplicator.ts'

type Sample = { atS: number; readonly isForward: boolean; readonly hasIdentifier: boolean }
type Match = Sample & { readonly differenceS: number }

const SAMPLES_MAX = 4096
/** Copies of a packet in one capture are closer together than this. */
const COPY_S = 0.02
const AGREEMENT_S = 0.5

/** Keeps the packets with the lowest hashes, so that different captures keep the same ones. */
export class ClockSample {
  readonly samples = new Map<number, Sample>()
  #limit = 2 ** 46

  add({ packet, atS }: Frame): void {
    const key = fingerprint(packet) * 2 ** 16 + ((packet.ipId ^ packet.length) & 0xffff)
    if (key >= this.#limit) return
    const existing = this.samples.get(key)
    if (existing === undefined) {
      this.samples.set(key, {
        atS,
        isForward: packet.from < packet.to,
        hasIdentifier: hasIdentifier(packet),
      })
    } else if (Math.abs(atS - existing.atS) > COPY_S) {
      // The same bytes were sent twice, so a match would be ambiguous.
      existing.atS = Number.NaN
    }
    if (this.samples.size <= SAMPLES_MAX) return
    this.#limit /= 2
    for (const sampleKey of this.samples.keys())
      if (sampleKey >= this.#limit) this.samples.delete(sampleKey)
  }
}

/** The seconds by which each capture's clock is ahead of the median clock; 0 if it shares no packets. */
export function clockOffsets(captures: readonly ClockSample[]): number[] {
  const offsets = captures.map(() => 0)
  const unaligned = new Map(captures.entries())
  for (const [index, sample] of unaligned) {
    unaligned.delete(index)
    const group = [{ index, sample, offsetS: 0 }]
    for (const aligned of group) {
      for (const [index, sample] of unaligned) {
        const aheadS = offsetBetween(aligned.sample, sample)
        if (aheadS === undefined) continue
        group.push({ index, sample, offsetS: aligned.offsetS + aheadS })
        unaligned.delete(index)
      }
    }
    group.sort((one, other) => one.offsetS - other.offsetS)
    const referenceS = group[(group.length - 1) >> 1]?.offsetS ?? 0
    for (const { index, offsetS } of group) offsets[index] = offsetS - referenceS
  }
  return offsets
}

function offsetBetween(one: ClockSample, other: ClockSample): number | undefined {
  const matches: Match[] = []
  for (const [key, sample] of one.samples) {
    const differenceS = (other.samples.get(key)?.atS ?? Number.NaN) - sample.atS
    if (!Number.isNaN(differenceS)) matches.push({ ...sample, differenceS })
  }
  const identified = matches.filter((match) => match.hasIdentifier)
  if (identified.length >= 2) return agreedOffset(identified)
  // Require more matches without an identifier: equal payloads may be repeated gossip or a restarted member's pings.
  const times = matches.map(({ atS }) => atS)
  return matches.length >= 8 && Math.max(...times) - Math.min(...times) > 5
    ? agreedOffset(matches)
    : undefined
}

function agreedOffset(matches: readonly Match[]): number | undefined {
  const medianDifferenceOf = (subset: readonly Match[]) =>
    median(subset.map(({ differenceS }) => differenceS))
  const medianS = medianDifferenceOf(matches)
  const agreeing = matches.filter(
    ({ differenceS }) => Math.abs(differenceS - medianS) < AGREEMENT_S,
  )
  if (agreeing.length <= matches.length / 2) return undefined
  // Transit time adds to the difference in one direction and subtracts from it in the other.
  return median(
    [...Map.groupBy(agreeing, ({ isForward }) => isForward).values()].map(medianDifferenceOf),
  )
}
