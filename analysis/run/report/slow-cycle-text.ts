/**
 * Explains in one sentence where a slow probe cycle spent its time. A segment's "excess" is its duration minus that
 * segment's median. `Blame` holds the excess per segment and per group of segments. The excesses only locate the
 * delay. Its size is the one that the cause explains, and that the summary adds up.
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

/** Describes the slowest cycle that has a segment breakdown: `1.80 ms: delayed by 1.50 ms, mostly waking up at the peer`. */
export function slowestText(slowest: readonly SlowCycle[]): string | undefined {
  const cycle = slowest.find(({ blame }) => blame !== null)
  return cycle === undefined
    ? undefined
    : `${formatDuration(cycle.answerS)}: ${slowCycleText(cycle)}`
}

/** `delayed by 1.50 ms`. Undefined if the probe was no outlier, and so has no delay apart from its whole RTT. */
export function delayText({ answerS, outcome, cause }: SlowCycle): string | undefined {
  const delayS = cause?.delayS
  if (outcome !== 'acked' || delayS === undefined || delayS >= (answerS ?? 0)) return undefined
  return `delayed by ${formatDuration(delayS)}`
}

/** Describes the delay and where it arose (`delayed by 1.50 ms, mostly waking up at the peer`), or why that is unknown. */
export function slowCycleText(cycle: SlowCycle): string {
  const { answerS, outcome, blame, cause } = cycle
  if (answerS === null) return 'no breakdown: no ack received'
  if (outcome === 'acked-indirect') return 'no breakdown: the ack was indirect'
  if (blame === null) return 'no breakdown: timestamps are missing'
  const delay =
    cause?.delayS === undefined
      ? `delayed by ${formatDuration(blame.excessS)}`
      : (delayText(cycle) ?? 'slower than usual')
  const isUsual = blame.excessS < answerS * EXCESS_SHARE_MIN
  const text = isUsual ? 'close to the median' : `${delay}, mostly ${placesOf(blame).join(' and ')}`
  return [text, ...lagTexts(blame, answerS)].join(', ')
}

function placesOf(blame: Blame): string[] {
  const { excessS } = blame
  return (Object.keys(BLAME_GROUPS) as BlameGroup[])
    .filter((group) => blame[group] >= excessS * NAMED_SHARE_MIN)
    .sort((one, other) => blame[other] - blame[one])
    .map((group) => {
      const names: readonly SegmentName[] = BLAME_GROUPS[group]
      const dominantSegment = names.find(
        (name) => blame.segments[name] >= blame[group] * SEGMENT_SHARE_MIN,
      )
      return dominantSegment === undefined ? GROUP_PLACES[group] : SEGMENT_PLACES[dominantSegment]
    })
}

/** Scheduling lag is not part of the RTT, but a delayed thread often increases both. */
function lagTexts({ lagS, excessS }: Blame, answerS: number): string[] {
  const isLate = lagS >= Math.max(excessS * NAMED_SHARE_MIN, answerS * EXCESS_SHARE_MIN)
  return isLate ? [`after the ping was sent ${formatDuration(lagS)} late`] : []
}
