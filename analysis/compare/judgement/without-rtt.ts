/**
 * A comparison that is about the RTT, and whose runs have none. CPU use is then judged in its place. The verdict stays open
 * unless that has regressed, and a gate fails if the machine is to blame: on another machine it might have found a regression.
 */
import { findingOf } from '../../judgement/findings/assess-run.ts'
import type { Answer, Comparison, MetricComparison, SideFinding } from '../../records/comparison.ts'
import { type Evidence, evidenceFor } from '../../records/evidence.ts'
import type { Finding } from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { isNotWorse } from '../metrics/leaning.ts'
import type { PairedRuns } from '../tail/slow-shares.ts'
import { CPU_METRIC } from './rows.ts'

export const UNTIMED = 'no round trip could be timed'

type Obstacle = Comparison['rttPreventedBy']

/** One untimed side is enough to blame the machine. If the program is to blame on one side only, the commit may have broken its probes. */
export function rttPreventedBy(runs: PairedRuns, primary: readonly string[]): Obstacle {
  if (!primary.some((id) => id.startsWith('rtt.'))) return undefined
  const sides = [runs.base, runs.candidate]
  if (sides.some((side) => holdsForMost(side, isUncaptured))) return 'machine'
  return sides.every((side) => holdsForMost(side, lacksRtt)) ? 'program' : undefined
}

function holdsForMost(runs: readonly RunRecord[], holds: (run: RunRecord) => boolean): boolean {
  return 2 * runs.filter(holds).length > runs.length
}

function lacksRtt(record: RunRecord): boolean {
  return findingOf(record, 'rtt-unmeasured') !== undefined
}

function isUncaptured(record: RunRecord): boolean {
  return lacksRtt(record) && record.measuredUnder.loopback === 'uncaptured'
}

export function timingEvidence(obstacle: Obstacle): Evidence[] {
  if (obstacle !== 'machine') return []
  return [evidenceFor('a timed round trip', false, { isEssential: true })]
}

/** Both sides lack their RTT for one reason, which is stated once and without a count of runs. */
export function withOneRttFinding(
  findings: readonly SideFinding[],
  runs: PairedRuns,
): readonly SideFinding[] {
  const others = findings.filter(({ code }) => code !== 'rtt-unmeasured')
  const [reason] = runs.candidate.flatMap((record) => findingOf(record, 'rtt-unmeasured') ?? [])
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

/** The answer for a program that has no RTT on any machine. Undefined if its CPU use is open too, or anything else is missing. */
export function answerWithoutRtt(comparison: Comparison): Answer | undefined {
  const { rttPreventedBy, failures, reason, flaws = [], options } = comparison
  const cpu = standIn(comparison)
  if (rttPreventedBy !== 'program' || cpu === undefined || failures || reason) return undefined
  if (flaws.some(({ kind, isUnmeasured }) => isUnmeasured && kind !== 'rtt-unmeasured'))
    return undefined
  if (cpu.verdict === 'improvement') return 'improvement'
  return options.design === 'interleaved' && isNotWorse(cpu) ? 'no-regression' : undefined
}
