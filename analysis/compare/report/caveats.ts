/** What denies a comparison its ✓, apart from its rows. The headline states the first caveat, and the others are warnings. */

import type { Comparison } from '../../records/comparison.ts'
import { type Finding, kindOf } from '../../records/findings/finding.ts'
import { findingsOfValues } from '../judgement/decide-comparison.ts'

type Flaw = NonNullable<Comparison['flaws']>[number]

export function caveatsOf(comparison: Comparison): Finding[] {
  const flaws = (comparison.flaws ?? [])
    // A counted regression is a result.
    .filter(({ kind }) => kind !== 'cost-regression')
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .map(({ kind, message, advice }) => ({ code: kindOf(kind), message, advice }))
  const isRepeated = ({ code, message }: Finding): boolean =>
    flaws.some((flaw) => flaw.code === kindOf(code) || flaw.message === message)
  const others = findingsOfValues(comparison).filter((one) => !isRepeated(one))
  const oneOfEachKind = others.filter((one) => one === others.find(({ code }) => code === one.code))
  return [...flaws, ...oneOfEachKind]
}

/** A flaw that gives the answer comes first. */
function rankOf({ kind, isNew }: Flaw): number {
  return [kind === 'shared-file', isNew === true, kind === 'cost-unreached', true].indexOf(true)
}
