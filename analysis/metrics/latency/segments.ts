/**
 * Splits a round trip into segments. The prober and its peer report seven timestamps of a probe cycle on a shared clock.
 * The six segments between them sum to the RTT to the nanosecond.
 */
import type { Segments } from '../../records/run-record.ts'

export type SegmentName = keyof Segments['parts']

/** In the order of the round trip. */
export const SEGMENT_NAMES = [
  'send',
  'peerWakeUp',
  'peerHandling',
  'reply',
  'wakeUp',
  'handling',
] as const satisfies readonly SegmentName[]

/** Display names of the segments. */
export const SEGMENT_LABELS: Readonly<Record<SegmentName, string>> = {
  send: 'send call',
  peerWakeUp: 'peer wake-up',
  peerHandling: 'peer handling',
  reply: 'reply call',
  wakeUp: 'prober wake-up',
  handling: 'prober handling',
}

/** The member (prober or peer) on which each segment's time is spent. */
export const SEGMENT_SIDES: Readonly<Record<SegmentName, 'prober' | 'peer'>> = {
  send: 'prober',
  peerWakeUp: 'peer',
  peerHandling: 'peer',
  reply: 'peer',
  wakeUp: 'prober',
  handling: 'prober',
}

/** The timestamps of one ping and its ack, in chronological order. */
export type RoundTrip = {
  readonly sentNs: number
  readonly peerKernelNs: number
  readonly peerAwakeNs: number
  readonly peerSentNs: number
  readonly kernelNs: number
  readonly awakeNs: number
  readonly ackNs: number
}

/**
 * The kernel timestamps datagrams with the wall clock, and converting to the monotonic clock can be off by this much. A
 * larger error means that the timestamp belongs to another datagram, or that the wall clock was adjusted.
 */
export const KERNEL_STAMP_ERROR_NS_MAX = 5000

/** Segment durations in nanoseconds, in the order of `SEGMENT_NAMES`; undefined if the timestamps are inconsistent. */
export function splitRoundTrip(trip: RoundTrip): number[] | undefined {
  const { sentNs, peerAwakeNs, peerSentNs, awakeNs, ackNs } = trip
  const isInOrder =
    sentNs <= peerAwakeNs && peerAwakeNs <= peerSentNs && peerSentNs <= awakeNs && awakeNs <= ackNs
  if (!isInOrder) return undefined
  const peerKernelNs = clampTimestamp(sentNs, trip.peerKernelNs, peerAwakeNs)
  const kernelNs = clampTimestamp(peerSentNs, trip.kernelNs, awakeNs)
  if (peerKernelNs === undefined || kernelNs === undefined) return undefined
  return [
    peerKernelNs - sentNs,
    peerAwakeNs - peerKernelNs,
    peerSentNs - peerAwakeNs,
    kernelNs - peerSentNs,
    awakeNs - kernelNs,
    ackNs - awakeNs,
  ]
}

/** Clamps a kernel timestamp to the range in which it must lie. Returns undefined if it is too far outside. */
function clampTimestamp(fromNs: number, stampNs: number, toNs: number): number | undefined {
  const clampedNs = Math.min(Math.max(stampNs, fromNs), toNs)
  return Math.abs(clampedNs - stampNs) <= KERNEL_STAMP_ERROR_NS_MAX ? clampedNs : undefined
}

/** The sum of the segments' medians, which is close to the median RTT but not equal to it. Null if a median is missing. */
export function sumOfMedians({ parts }: Segments): number | null {
  const medians = SEGMENT_NAMES.flatMap((name) => parts[name].p50 ?? [])
  return medians.length < SEGMENT_NAMES.length ? null : medians.reduce((sum, p50) => sum + p50)
}
