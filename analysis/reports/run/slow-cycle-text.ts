/**
 * Explains in one sentence where a slow probe cycle spent its time. A segment's "excess" is its duration minus that
 * segment's median. `Blame` holds the excess per segment and per group of segments.
 */
import { formatDuration } from '../../formatting/format.ts'
import type { SegmentName } from '../../metrics/latency/segments.ts'
import { BLAME_GROUPS, type BlameGroup } from '../../metrics/latency/why-slow.ts'
import type { Blame, SlowCycle } from '../../records/run-record.ts'

/** A group of segments is mentioned only if it accounts for at least this share of the cycle's excess. */
const NAMED_SHARE_MIN = 0.2
/** A segment that accounts for at least this share of its group's excess is named instead of the group. */
const SEGMENT_SHARE_MIN = 0.8
/** A cycle whose excess over the medians is less than this share of its RTT counts as normal. */
const EXCESS_SHARE_MIN = 0.1

const GROUP_PLACES: Readonly<Record<BlameGroup, string>> = {
  oursS: 'in the prober’s thread',
  peerS: 'in the peer’s thread',
  wireS: 'in the two send calls',
}

const SEGMENT_PLACES: Readonly<Record<SegmentName, string>> = {
  send: 'in the send call',
  peerWakeUp: 'waking up at the peer',
  peerHandling: 'in the peer’s handling',
  reply: 'in the reply call',
  wakeUp: 'waking up for the ack',
  handling: 'in the prober’s handling of the ack',
}

/** Describes the slowest cycle that has a segment breakdown: `1.80 ms: 1.50 ms extra waking up at the peer`. */
export function slowestText(slowest: readonly SlowCycle[]): string | undefined {
  const cycle = slowest.find(({ blame }) => blame !== null)
  return cycle === undefined
    ? undefined
    : `${formatDuration(cycle.answerS)}: ${slowCycleText(cycle)}`
}

/** Describes the excess over the medians (`1.50 ms extra waking up at the peer`), or why it is unknown. */
export function slowCycleText({ answerS, outcome, blame }: SlowCycle): string {
  if (answerS === null) return 'no breakdown: no ack received'
  if (outcome === 'acked-indirect') return 'no breakdown: the ack was indirect'
  if (blame === null) return 'no breakdown: timestamps are missing'
  return [...excessTexts(blame, answerS), ...lagTexts(blame, answerS)].join(', ')
}

function excessTexts(blame: Blame, answerS: number): string[] {
  const { excessS } = blame
  if (excessS < answerS * EXCESS_SHARE_MIN) return ['close to the median']
  return (Object.keys(BLAME_GROUPS) as BlameGroup[])
    .filter((group) => blame[group] >= excessS * NAMED_SHARE_MIN)
    .sort((one, other) => blame[other] - blame[one])
    .map((group) => {
      const names: readonly SegmentName[] = BLAME_GROUPS[group]
      const dominantSegment = names.find(
        (name) => blame.segments[name] >= blame[group] * SEGMENT_SHARE_MIN,
      )
      return dominantSegment === undefined
        ? `${formatDuration(blame[group])} extra ${GROUP_PLACES[group]}`
        : `${formatDuration(blame.segments[dominantSegment])} extra ${SEGMENT_PLACES[dominantSegment]}`
    })
}

/** Scheduling lag is not part of the RTT, but a delayed thread often increases both. */
function lagTexts({ lagS, excessS }: Blame, answerS: number): string[] {
  const isLate = lagS >= Math.max(excessS * NAMED_SHARE_MIN, answerS * EXCESS_SHARE_MIN)
  return isLate ? [`and the ping was sent ${formatDuration(lagS)} late`] : []
}
