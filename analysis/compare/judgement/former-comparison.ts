/** Decides a comparison that has no stored decision: one of an early release, or the result of the public `compareSides`. */
import type { Comparison, ComparisonDecision } from '../../records/comparison.ts'
import { type Evidence, evidenceFor } from '../../records/evidence.ts'
import { kindOf } from '../../records/findings/finding.ts'
import { ruleOn } from './judge-stages.ts'

export function ruleOnStored(comparison: Comparison): ComparisonDecision {
  const { evidence = formerEvidence(comparison), flaws = [] } = comparison
  const findings = flaws.map(({ kind, message, advice, isNew }) => ({
    code: kindOf(kind),
    message,
    advice,
    ...(isNew && { isNew }),
  }))
  return ruleOn(comparison, evidence, findings)
}

/** Without a list of evidence, its verdict and its values are all that it has. */
function formerEvidence({ verdict, metrics = [], cost }: Comparison): Evidence[] {
  const compared = metrics.filter(({ role, change }) => role === 'primary' && change !== null)
  const count = compared.length + (cost?.phases.length ?? 0)
  return verdict === 'inconclusive' ? [] : [evidenceFor('a metric that both sides have', count)]
}
