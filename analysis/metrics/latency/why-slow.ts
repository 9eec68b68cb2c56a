/**
 * Why a slow probe cycle was slow: by how much each part of it exceeds that part's median over the run.
 * Medians of parts do not add up to the median RTT, so the excess is the cycle's RTT less the sum of those
 * medians.
 */
import type { Blame, Distribution, Segments } from '../../records/run-record.ts'
import { SEGMENT_NAMES, type SegmentName } from './segments.ts'

/** Who is to blame for which segments. */
export const BLAME_GROUPS = {
  oursS: ['wakeUp', 'handling'],
  peerS: ['peerWakeUp', 'peerHandling'],
  wireS: ['send', 'reply'],
} as const satisfies Partial<Record<keyof Blame, readonly SegmentName[]>>

export type BlameGroup = keyof typeof BLAME_GROUPS

/** What the run measured. */
export type Usual = { readonly segments: Segments | null; readonly lag: Distribution }

/**
 * By how much a cycle that was sent `lagS` late was slower than usual, and where. `durationsS` are those of its
 * segments; null where it could not be split.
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
