/**
 * Explains a slow probe cycle by how much each segment exceeds that segment's median over the run. The segments' medians
 * do not add up to the median RTT, so the total excess is defined as the cycle's RTT minus the sum of those medians.
 */
import type { Blame, Distribution, Segments } from '../../records/run-record.ts'
import { SEGMENT_NAMES, type SegmentName } from './segments.ts'

/** The segments attributed to the prober, the peer and the network. */
export const BLAME_GROUPS = {
  oursS: ['wakeUp', 'handling'],
  peerS: ['peerWakeUp', 'peerHandling'],
  wireS: ['send', 'reply'],
} as const satisfies Partial<Record<keyof Blame, readonly SegmentName[]>>

export type BlameGroup = keyof typeof BLAME_GROUPS

/** The run's distributions, with which a slow cycle is compared. */
export type Usual = { readonly segments: Segments | null; readonly lag: Distribution }

/**
 * How much slower than usual a cycle was, in total and per segment. `lagS` is how late it was sent, and `durationsS` holds
 * its segments. Returns null if the cycle could not be split or a median is missing.
 */
export function blameOf(
  lagS: number,
  durationsS: readonly number[] | undefined,
  { segments: usual, lag }: Usual,
): Blame | null {
  if (durationsS === undefined || usual === null || lag.p50 === null) return null
  const excess: [SegmentName, number][] = []
  for (const [index, name] of SEGMENT_NAMES.entries()) {
    const { p50 } = usual.parts[name]
    const durationS = durationsS[index]
    if (p50 === null || durationS === undefined) return null
    excess.push([name, durationS - p50])
  }
  const segments = Object.fromEntries(excess) as Blame['segments']
  const groupS = (group: BlameGroup) =>
    BLAME_GROUPS[group].reduce((sum, name) => sum + segments[name], 0)
  const [oursS, peerS, wireS] = [groupS('oursS'), groupS('peerS'), groupS('wireS')]
  return { lagS: lagS - lag.p50, excessS: oursS + peerS + wireS, oursS, peerS, wireS, segments }
}
