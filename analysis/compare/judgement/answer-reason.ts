/** What an answer rests on. The headline words it, after any failed runs or findings that stand in the way of a ✓. */
import type { Answer, Comparison, SideFinding } from '../../records/comparison.ts'
import { isCostAlone, ranOneProgram } from './comparison.ts'
import { looksWorse, rulesOutRegression } from './timing-rules.ts'

export type Reason =
  | 'identical'
  /** Both sides ran one file, or the counts never reached the change. The rows then say nothing about the commit. */
  | 'shared-file'
  | 'unreached'
  /** The runs have no RTT, and nothing else has regressed. */
  | 'untimed'
  | 'worse-section'
  | 'worse-row'
  | 'better-row'
  | 'no-worse'
  /** The primary metrics are settled, and an extra row or the counts beside them are not. */
  | 'open-row'
  | 'open-counts'
  /** The question itself is open: that of `--all`, of `--cost`, or of any other comparison. */
  | 'open-section'
  | 'open-cost'
  | 'open-timings'

/** With these findings, the counts neither show nor rule out a regression. */
const OPEN_COUNTS = ['cost-undecided', 'less-work', 'cost-opposite', 'stopped-early']

export function reasonFor(
  answer: Answer,
  comparison: Comparison,
  findings: readonly SideFinding[],
): Reason {
  const { verdict, sections, extraRows = [] } = comparison
  if (comparison.isIdentical) return 'identical'
  if (ranOneProgram(findings)) return 'shared-file'
  if (answer === 'regression')
    return sections && verdict === 'regression' ? 'worse-section' : 'worse-row'
  if (comparison.rttPreventedBy && !sections) return 'untimed'
  if (answer === 'improvement') return 'better-row'
  if (answer === 'no-regression') return 'no-worse'

  const codes: string[] = findings.map(({ code }) => code)
  if (codes.includes('cost-unreached') && comparison.reason === undefined) return 'unreached'
  if (verdict === 'inconclusive' && !rulesOutRegression(comparison)) {
    if (sections) return 'open-section'
    return isCostAlone(comparison) ? 'open-cost' : 'open-timings'
  }
  if (extraRows.some(looksWorse)) return 'open-row'
  if (verdict === 'inconclusive' || codes.some((code) => OPEN_COUNTS.includes(code)))
    return 'open-counts'
  return verdict === 'improvement' ? 'better-row' : 'no-worse'
}
