/** What the counted runs add to a plain comparison: their changes and their findings. */

import { cellsOf, leadingCell } from '../../cost/judgement/cost-cells.ts'
import { sizedClause } from '../../cost/judgement/describe-change.ts'
import { unreachedFindings } from '../../cost/judgement/describe-coverage.ts'
import { concludeCost, type Measured } from '../../cost/judgement/judge-cost.ts'
import { costMetricId } from '../../cost/metrics/cost-metrics.ts'
import { costRow } from '../../cost/report/cost-row.ts'
import { failuresText } from '../../judgement/failures/failed-runs.ts'
import type { ComparisonEvidence } from '../../judgement/findings/assess-sides.ts'
import { when } from '../../metrics/record-warnings.ts'
import type { Change, Comparison, SideFinding } from '../../records/comparison.ts'
import type { ChangedFunction, Cost, CostMeasurement } from '../../records/cost.ts'
import type { Failures } from '../../records/failures.ts'
import { denying, effectOf } from '../../records/findings/finding.ts'
import { type Settled, settle } from './comparison.ts'
import type { StageResult } from './decide-comparison.ts'
import { changeOfRow } from './rows.ts'

export type Counted = Measured & Pick<CostMeasurement, 'warnings'>

export type CountedStage = Required<Pick<StageResult, 'changes'>> & {
  readonly cost: Cost
  /** That of the counts alone. */
  readonly verdict: Comparison['verdict']
  readonly findings: readonly SideFinding[]
}

/** These carry state syncs, which take no part in a round trip. */
const AGENT_STREAMS = /^agent\/transport\/[\w-]*stream/

/** Whether the agent's replay does not load the function, and the timed runs stand in for it. */
export function isOnlyTimed({ because, file }: ChangedFunction): boolean {
  return because === 'unloaded' && !AGENT_STREAMS.test(file)
}

/** Keeps the changed functions that the counted runs must cover. */
export function withoutTimedCode(cost: Cost): Cost {
  return { ...cost, changed: (cost.changed ?? []).filter((one) => !isOnlyTimed(one)) }
}

export function countedStage(counted: Counted, margin: number): CountedStage {
  const { cost, verdict: ofValues, evidence } = concludeCost(counted, { margin })
  const settled = settle<Settled>({ verdict: ofValues }, evidence)
  const { verdict, failures } = settled
  const changes = [...(settled.changes ?? []), ...countedChanges(cost, verdict)]
  if (verdict === 'regression') {
    const worst = failures?.blamed === 'candidate' ? undefined : leadingCell(cost, verdict)
    const message = worst ? sizedClause(cost, worst) : countedFailuresText(failures)
    const finding: SideFinding = { code: 'cost-regression', message, advice: null }
    return { cost, verdict, changes, findings: [finding] }
  }
  const findings = [
    ...findingsOfCounts(counted, evidence, failures),
    ...unreachedFindings(withoutTimedCode(cost)),
  ]
  if (verdict === 'inconclusive' && findings.every(({ code }) => effectOf(code) === 'none')) {
    const missing = evidence.required?.find(({ isPresent }) => !isPresent)
    const gap = settled.reason ?? (missing && `the counts lack ${missing.name}`)
    const message = `a higher cost is not ruled out: ${gap ?? 'the counted runs differ too much'}`
    const code =
      gap === undefined || failures?.blamed === 'base' ? 'cost-undecided' : 'stopped-early'
    findings.push({ code, message, advice: 'Add --cost to count for longer.' })
  }
  return { cost, verdict, changes, findings }
}

/** A candidate may be too slow or too broken to be counted, so a stage that has only the reason for its failure denies the ✓. */
export function uncountedFindings(stage: Counted | string | undefined): SideFinding[] {
  return when(
    typeof stage === 'string',
    'stopped-early',
    `the cost could not be counted: ${stage}`,
    null,
  )
}

/** What the counted runs have shown beside their values. It leaves the verdict on the timings as it is. */
export function findingsOfCounts(
  { warnings }: Counted,
  { findings = [] }: ComparisonEvidence,
  failures: Failures | undefined,
): SideFinding[] {
  return [
    ...when(!!failures?.candidate.failed, 'failed-runs', countedFailuresText(failures), null),
    ...findings.map(({ isUnmeasured: _, ...finding }) => finding),
    ...denying(warnings, 'compare'),
  ]
}

function countedFailuresText(failures: Failures | undefined): string {
  return failures ? `in the counted runs, ${failuresText(failures)}` : ''
}

/** The leading change comes first. A saving is not established while the verdict is open, because less work may explain it. */
function countedChanges(cost: Cost, overall: Comparison['verdict']): Change[] {
  const leading = leadingCell(cost, overall)
  if (overall === 'inconclusive' || leading === undefined) return []
  const others = cellsOf(cost).filter((cell) => costMetricId(cell) !== costMetricId(leading))
  return [leading, ...others].flatMap((cell) => changeOfRow(costRow(cost, cell)))
}

/**
 * Whether tracing and profiling can add to the counts: a timed change has no counted cause, or the counts leave out a
 * part of the program. Code that the counted workload did not reach is no reason, because an idle cluster reaches less.
 */
export function needsTracing(
  { cost, verdict, changes }: CountedStage,
  timed: readonly Change[],
): boolean {
  const hasCause = (change: Change): boolean =>
    cost.functions.length > 0 && changes.some((one) => one.verdict === change.verdict)
  if (!timed.every(hasCause)) return true
  if (verdict === 'regression') return false
  const isUncounted = verdict === 'inconclusive' || cost.uncountedBecause !== undefined
  return isUncounted || (cost.changed ?? []).some(isOnlyTimed)
}
