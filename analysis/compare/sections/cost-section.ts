/** The sixth section of `compare --all`: what a member spends in a large cluster, with the margins of `resources`. */

import { cellsOf, isListed, leadingCell } from '../../cost/judgement/cost-cells.ts'
import { costClause, culpritOf, sizedClause } from '../../cost/judgement/describe-change.ts'
import { coverageClause, unreachedFindings } from '../../cost/judgement/describe-coverage.ts'
import {
  type CostJudgement,
  concludeCost,
  failedCounting,
} from '../../cost/judgement/judge-cost.ts'
import { costMetricId } from '../../cost/metrics/cost-metrics.ts'
import { MEASURES, mainMeasure } from '../../cost/metrics/measures.ts'
import { formatCount } from '../../formatting/format.ts'
import { failuresText } from '../../judgement/failures/failed-runs.ts'
import { worstOf } from '../../judgement/rule.ts'
import type { Comparison, Section } from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import { evidenceFor } from '../../records/evidence.ts'
import { effectOf } from '../../records/findings/finding.ts'
import { type Settled, settle } from '../judgement/comparison.ts'
import { type Counted, findingsOfCounts } from '../judgement/counted-stage.ts'
import type { StageResult } from '../judgement/decide-comparison.ts'

/** The cost runs, or a text that says why there are none. `flags` are those with which `bisect` builds the same subject. */
export type CostStage = (Counted & { readonly flags: readonly string[] }) | string

const EVIDENCE = 'the cost section'

/**
 * Appends the section to `timed`, and returns what a ✓ of the whole needs from it. Its failures, other findings and gaps make it
 * inconclusive, and with it the whole. A comparison of an early release has no such `stage`.
 */
export function withCostSection(
  timed: Comparison,
  stage: CostStage | undefined,
  margin: number,
): Required<Pick<StageResult, 'required' | 'findings'>> & { readonly values: Comparison } {
  if (stage === undefined) return { values: timed, required: [], findings: [] }
  if (typeof stage === 'string') {
    const values = withSection(timed, { verdict: 'unmeasured', summary: stage })
    return { values, required: [evidenceFor(EVIDENCE, false, { reason: stage })], findings: [] }
  }
  const judgement = concludeCost(stage, { margin, isGate: true })
  const { cost, verdict, evidence } = judgement
  const settled = settle({ verdict }, evidence)
  const missing = (evidence.required ?? []).filter(({ isPresent }) => !isPresent)
  const essential = missing.filter(({ isEssential }) => isEssential)
  const names = (essential.length > 0 ? essential : missing).map((one) => one.name).join(', ')
  return {
    values: { ...withSection(timed, sectionOf(stage, judgement, settled)), cost },
    required: [evidenceFor(EVIDENCE, !names, names ? { reason: `it lacks ${names}` } : {})],
    findings: verdict === 'regression' ? [] : findingsOfCounts(stage, evidence, settled.failures),
  }
}

function withSection(timed: Comparison, section: Omit<Section, 'name'>): Comparison {
  const verdicts = section.verdict === 'unmeasured' ? [] : [timed.verdict, section.verdict]
  const sections = [...(timed.sections ?? []), { name: 'cost', ...section } as const]
  return { ...timed, verdict: worstOf(verdicts) ?? timed.verdict, sections }
}

function sectionOf(
  stage: Exclude<CostStage, string>,
  { cost, evidence }: CostJudgement,
  { verdict, failures, reason }: Settled,
): Omit<Section, 'name'> {
  const resultOf = (summary: string, judged: Section['verdict'] = verdict, metric?: string) => {
    const bisect = [...stage.flags, '--cost', ...(metric ? ['--metric', metric] : [])]
    const regressions = [{ headline: summary, bisect }]
    return { verdict: judged, summary, ...(judged === 'regression' && { regressions }) }
  }
  if (failures?.blamed === 'candidate') return resultOf(failuresText(failures))
  const size = `at ${formatCount(cost.members)} members`
  const leading = leadingCell(cost, verdict)
  if (leading && verdict === 'regression') {
    const culprit = culpritOf(cost, leading)
    const where =
      culprit === undefined ? '' : `, ${culprit.hasMost ? 'mostly' : 'partly'} in ${culprit.name}`
    return resultOf(`${sizedClause(cost, leading)}${where}`, verdict, costMetricId(leading))
  }
  const finding = evidence.findings?.find(({ code }) => effectOf(code) !== 'none')
  const doubt = reason ?? (failures ? failuresText(failures) : finding?.message)
  if (doubt !== undefined) return resultOf(doubt, 'inconclusive')
  // The other sections may have run the code that the phases did not, so it leaves the mark as it is.
  const coverage = coverageClause(cost) ?? unreachedFindings(cost)[0]?.message
  const covered = (text: string): string => (coverage === undefined ? text : `${text}; ${coverage}`)
  if (leading && verdict === 'improvement')
    return resultOf(covered(`${costClause(leading)} ${size}`))
  if (verdict === 'equivalent') return resultOf(covered(equivalenceText(cost, size)))
  if (cost.uncountedBecause === undefined) return resultOf(`the runs differ too much ${size}`)
  // CPU time seldom decides. If it was known beforehand that nothing can be counted, the other sections' verdict stands.
  const wasCountable = failedCounting(stage).length > 0
  const summary = `CPU time varies too much, and ${cost.uncountedBecause}`
  return resultOf(summary, wasCountable ? 'inconclusive' : 'unmeasured')
}

/** The gate's margins are wide, so a change within them can still be certain. */
function equivalenceText(cost: Cost, size: string): string {
  const [largest] = cellsOf(cost)
    .filter((cell) => cell.verdict === 'equivalent' && isListed(cell))
    .toSorted((a, b) => Math.abs(b.change) - Math.abs(a.change))
  if (largest === undefined) return `the same ${MEASURES[mainMeasure(cost)].noun} ${size}`
  return `${costClause(largest)} ${size}, which is within the margin`
}
