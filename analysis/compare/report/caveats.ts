/** The clauses that qualify a comparison's headline. */

import type { Comparison } from '../../records/comparison.ts'
import { type Finding, kindOf } from '../../records/findings/finding.ts'
import { findingsOfValues } from '../judgement/judge-stages.ts'

export function caveatsOf(comparison: Comparison): string[] {
  // A counted regression is a result, and no caveat.
  const flaws = (comparison.flaws ?? []).filter(({ kind }) => kind !== 'cost-regression')
  const isRepeated = ({ code, message }: Finding): boolean =>
    flaws.some((flaw) => kindOf(flaw.kind) === kindOf(code) || flaw.message === message)
  const others = findingsOfValues(comparison).filter((one) => !isRepeated(one))
  // One of each kind is enough for a headline.
  const examples = [...Map.groupBy(others, ({ code }) => code).values()].flatMap(
    ([first]) => first ?? [],
  )
  return [...flaws, ...examples].map(({ message }) => message)
}
