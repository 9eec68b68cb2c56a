/** The sixth section of `compare --all`: what a member spends in a large cluster, with the margins of `resources`. */
import { formatCount } from '../../formatting/format.ts'
import { costMetricId } from '../../metrics/cost/cost-metrics.ts'
import { MEASURES, mainMeasure } from '../../metrics/cost/measures.ts'
import type { Comparison, Section } from '../../records/comparison.ts'
import type { Cost } from '../../records/cost.ts'
import { costClause, culpritOf } from '../cost/describe-change.ts'
import { cellsOf, isListed, judgeCost, leadingCell, type Measured } from '../cost/judge-cost.ts'
import { failuresText } from '../failures/failed-runs.ts'
import { settle } from '../verdicts/comparison.ts'
import { worstOf } from './judge-sections.ts'

/** A text says why the cost has no runs. `flags` are those with which `bisect` builds the same subject. */
export type CostStage = (Measured & { readonly flags: readonly string[] }) | string

/** Appends the section. If it is not measured, the verdict of the other five stands. */
export function withCostSection(
  comparison: Comparison,
  stage: CostStage,
  margin: number,
): Comparison {
  const { section, cost } = judgeStage(stage, margin)
  const verdicts = section.verdict === 'unmeasured' ? [] : [comparison.verdict, section.verdict]
  return {
    ...comparison,
    verdict: worstOf(verdicts) ?? comparison.verdict,
    sections: [...(comparison.sections ?? []), section],
    ...(cost && { cost }),
  }
}

function judgeStage(
  stage: CostStage,
  margin: number,
): { section: Section } & Pick<Comparison, 'cost'> {
  const name = 'cost'
  if (typeof stage === 'string') return { section: { name, verdict: 'unmeasured', summary: stage } }
  const { cost, verdict: ofValues, evidence } = judgeCost(stage, { margin, isGate: true })
  const { verdict, failures, reason, flaws = [] } = settle({ verdict: ofValues }, evidence)
  const resultOf = (summary: string, judged: Section['verdict'] = verdict, metric?: string) => {
    const bisect = [...stage.flags, '--cost', ...(metric ? ['--metric', metric] : [])]
    const regressions =
      judged === 'regression' ? { regressions: [{ headline: summary, bisect }] } : {}
    return { section: { name, verdict: judged, summary, ...regressions } as const, cost }
  }
  if (failures?.blamed === 'candidate') return resultOf(failuresText(failures))
  const size = `at ${formatCount(cost.members)} members`
  const leading = leadingCell(cost, verdict)
  if (leading && verdict === 'regression') {
    const culprit = culpritOf(cost, leading)
    const where = culprit === undefined ? '' : `, mostly in ${culprit}`
    return resultOf(`${costClause(leading)} ${size}${where}`, verdict, costMetricId(leading))
  }
  const isOnlyCandidates = failures !== undefined && failures.base.failed === 0
  if (reason !== undefined)
    return resultOf(reason, isOnlyCandidates ? 'inconclusive' : 'unmeasured')
  if (flaws[0] !== undefined) return resultOf(flaws[0].message, 'inconclusive')
  if (leading && verdict === 'improvement') return resultOf(`${costClause(leading)} ${size}`)
  if (verdict === 'equivalent') return resultOf(equivalenceText(cost, size))
  // CPU time seldom decides, and must not take the verdict of the other sections away.
  return cost.uncountedBecause === undefined
    ? resultOf(`the runs differ too much ${size}`)
    : resultOf(`CPU time varies too much, and ${cost.uncountedBecause}`, 'unmeasured')
}

/** The gate's margins are wide, so a change within them can still be certain. */
function equivalenceText(cost: Cost, size: string): string {
  const [largest] = cellsOf(cost)
    .filter((cell) => cell.verdict === 'equivalent' && isListed(cell))
    .toSorted((a, b) => Math.abs(b.change) - Math.abs(a.change))
  if (largest === undefined) return `the same ${MEASURES[mainMeasure(cost)].noun} ${size}`
  return `${costClause(largest)} ${size}, which is within the margin`
}
