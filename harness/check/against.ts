/** Plans the runs of `check --against`: every case on the base too, then repeats on both sides where they differ. */
import {
  type AttributedCase,
  attributeRuns,
  isTested,
} from '../../analysis/check/attribute-case.ts'
import type { Judgement } from '../../analysis/check/result.ts'
import type { CaseName } from '../../analysis/conformance/guarantees.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { type CasePlan, type CaseTrial, type CheckPlan, trialsOf } from './plan.ts'

type Run = {
  readonly judgement: Judgement
  readonly record?: Pick<RunRecord, 'warnings'> | undefined
}
type Runs = ReadonlyMap<CaseName, readonly Run[]>
export type CaseSides = { readonly commit: Runs; readonly base: Runs }

/** The folders of the base's runs start with this. */
export const BASE_PREFIX = 'base.'
/** A commit that breaks every case is blamed after this many, and the others are not repeated. */
const CASES_AT_ONCE = 3

/** Undefined without a base that can be run. */
export function basePlanOf(plan: CheckPlan): CheckPlan | undefined {
  const base = plan.against?.base
  return base && { ...plan, run: base.run, limits: base.limits }
}

/** The first `count` runs of a case on one side. Real processes repeat the seed, and a simulation takes further ones. */
export function sideTrials(
  name: CaseName,
  scenario: string,
  plan: CasePlan,
  isBase: boolean,
  count = plan.simulation?.runs ?? 1,
): CaseTrial[] {
  const trials = plan.simulation
    ? trialsOf(name, scenario, plan, count)
    : trialsOf(name, scenario, plan).flatMap((first) =>
        Array.from({ length: count }, (_, index) =>
          index === 0 ? first : { ...first, name: `${name}.repeat${index}` },
        ),
      )
  return isBase ? trials.map((one) => ({ ...one, name: BASE_PREFIX + one.name, isBase })) : trials
}

/** Each case that chance could blame is one more test, and gets a smaller part of the check's error rate. */
export function attributeCase(name: CaseName, plan: CheckPlan, sides: CaseSides): AttributedCase {
  const runsOf = (one: CaseName): [Judgement[], Judgement[]] => {
    const judgementsOf = (runs: Runs): Judgement[] =>
      (runs.get(one) ?? []).map(({ judgement }) => judgement)
    return [judgementsOf(sides.commit), judgementsOf(sides.base)]
  }
  const earlier = plan.cases.slice(0, plan.cases.indexOf(name))
  const rank = 1 + earlier.filter((one) => isTested(...runsOf(one))).length
  return attributeRuns(...runsOf(name), plan.simulation?.runs, rank)
}

/** Why nothing was compared, if the base was built but its cluster formed in none of its runs. */
export function whyBaseNeverStarted({ base }: CaseSides): string | undefined {
  const runs = [...base.values()]
    .flat()
    .filter(({ judgement }) => judgement.reason !== 'interrupted')
  const neverStarted = ({ judgement, record }: Run): boolean =>
    judgement.reason === 'not-formed' ||
    (judgement.reason === 'incomplete' && record === undefined) ||
    record?.warnings.some(({ code }) => code === 'cluster-not-formed') === true
  return runs.every(neverStarted) ? runs[0]?.judgement.observed : undefined
}

/** The cases to repeat next, each with the runs that it needs per side. Failures come before possible fixes. */
export function nextRepeats(plan: CheckPlan, sides: CaseSides): (readonly [CaseName, number])[] {
  const cases = plan.cases.map((name) => ({ name, ...attributeCase(name, plan, sides) }))
  if (cases.some(({ attribution }) => attribution?.status === 'new')) return []
  return cases
    .toSorted((a, b) => Number(!a.attribution) - Number(!b.attribution))
    .flatMap(({ name, runsWanted }) =>
      runsWanted === undefined ? [] : [[name, runsWanted] as const],
    )
    .slice(0, CASES_AT_ONCE)
}
