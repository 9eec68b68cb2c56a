/**
 * A comparison that is about the RTT, and whose runs have none. CPU use is then judged in its place. The verdict stays open
 * unless that has regressed, and a gate fails if the machine is to blame: on another machine it might have found a regression.
 */
import { assessRun } from '../../judgement/findings/assess-run.ts'
import { largestGroups } from '../../metrics/inference/message-fields.ts'
import type { Comparison, MetricComparison, SideFinding } from '../../records/comparison.ts'
import { type Evidence, evidenceFor } from '../../records/evidence.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'
import { CPU_METRIC } from './rows.ts'

export const UNTIMED = 'no round trip could be timed'

/** No RTT was found, or only that of a transport. */
const UNTIMED_KINDS = ['rtt-unmeasured', 'probe-unproven'] as const

type Obstacle = Comparison['rttPreventedBy']

/** One untimed side is enough to blame the machine. The program is to blame only if neither side has a reply of its own. */
export function rttPreventedBy(runs: PairedRuns, primary: readonly string[]): Obstacle {
  if (!primary.some((id) => id.startsWith('rtt.'))) return undefined
  const sides = [runs.base, runs.candidate]
  if (sides.some((side) => holdsForMost(side, isUncaptured))) return 'machine'
  return sides.every((side) => holdsForMost(side, hasNoReply)) ? 'program' : undefined
}

function holdsForMost(runs: readonly RunRecord[], holds: (run: RunRecord) => boolean): boolean {
  return 2 * runs.filter(holds).length > runs.length
}

function reasonIn(record: RunRecord): Finding | undefined {
  return assessRun(record, UNTIMED_KINDS)[0]
}

function lacksRtt(record: RunRecord): boolean {
  return reasonIn(record) !== undefined
}

/** Members that send only one-way messages, or for which only a transport answers. Requests without an RTT do not count. */
function hasNoReply(record: RunRecord): boolean {
  return lacksRtt(record) && record.outcomes === undefined
}

function isUncaptured(record: RunRecord): boolean {
  return lacksRtt(record) && record.measuredUnder.loopback === 'uncaptured'
}

export function timingEvidence(obstacle: Obstacle): Evidence[] {
  if (obstacle !== 'machine') return []
  return [evidenceFor('a timed round trip', false, { isEssential: true })]
}

/** Both sides lack their RTT mostly for one reason, which is stated once and without a count of runs. */
export function withOneRttFinding(
  findings: readonly SideFinding[],
  runs: PairedRuns,
): readonly SideFinding[] {
  const others = findings.filter(({ code }) => !UNTIMED_KINDS.some((kind) => kind === code))
  const reasons = runs.candidate.flatMap((record) => reasonIn(record) ?? [])
  const [[reason] = []] = largestGroups(reasons, ({ message }) => message, 1)
  if (reason === undefined || findings.length - others.length < 2) return findings
  const { message, advice } = reason
  return [{ code: 'rtt-unmeasured', message, advice, isUnmeasured: true }, ...others]
}

/** Whether a warning asks for longer or more runs, which cannot bring an RTT. More would still decide a program's CPU use. */
export function isBesideThePoint({ code }: Finding, obstacle: Obstacle): boolean {
  if (code === 'too-few-runs') return obstacle === 'machine'
  return code === 'primary-not-measured' && obstacle !== undefined
}

/** The CPU use, if it was judged in place of the RTT. */
export function standIn(comparison: Comparison): MetricComparison | undefined {
  const { rttPreventedBy, metrics, sections } = comparison
  if (rttPreventedBy === undefined || sections !== undefined) return undefined
  return metrics.find(({ metric, role }) => metric === CPU_METRIC && role === 'primary')
}
