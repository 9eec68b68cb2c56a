/** Decides a comparison that has no stored decision: one of an early release, or the result of the public `compareSides`. */
import type { Comparison, SideFinding } from '../../records/comparison.ts'
import { type Evidence, evidenceFor } from '../../records/evidence.ts'
import { kindOf } from '../../records/findings/finding.ts'
import { type Ruling, ruleOn } from './decide-comparison.ts'
import { rowsOf } from './rows.ts'

export function ruleOnStored(comparison: Comparison): Ruling {
  const { evidence = formerEvidence(comparison), flaws = [] } = comparison
  const findings = flaws.map(
    ({ kind, ...flaw }) => ({ ...flaw, code: kindOf(kind) }) as SideFinding,
  )
  // Without `changes`, the secondary metrics have not had the strict test that a gate needs.
  const rows = rowsOf(comparison).filter(
    (row) => comparison.changes || row.verdict !== 'regression',
  )
  return ruleOn(rows, comparison, evidence, findings)
}

/** Without a list of evidence, its verdict and its values are all that it has. */
function formerEvidence({ verdict, metrics = [], cost }: Comparison): Evidence[] {
  const compared = metrics.filter(({ role, change }) => role === 'primary' && change !== null)
  const count = compared.length + (cost?.phases.length ?? 0)
  return verdict === 'inconclusive' && count === 0
    ? []
    : [evidenceFor('a metric that both sides have', count)]
}
