/** Turns the finished runs of a check into the value of `check.json`. */

import { basename, join } from 'node:path'
import { isUsable } from '../../analysis/check/decision.ts'
import { INTERRUPTED } from '../../analysis/check/judge.ts'
import type { CaseResult, CheckResult, Judgement } from '../../analysis/check/result.ts'
import { decisiveRun } from '../../analysis/check/seeds.ts'
import type { CaseName } from '../../analysis/conformance/guarantees.ts'
import type { RunFinding } from '../../analysis/judgement/findings/assess-run.ts'
import { commonFindings } from '../../analysis/judgement/findings/common-findings.ts'
import { countInvalid } from '../../analysis/judgement/findings/invalid-runs.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { attributeCase, nextRepeats, whyBaseNeverStarted } from './against.ts'
import { CASES } from './cases/registry.ts'
import type { CheckPlan } from './plan.ts'

/** The summary of one run. A simulated check has hundreds of runs, so their full timelines are not kept in memory. */
export type CaseRun = {
  readonly judgement: Judgement
  readonly seed: number
  readonly rejected: readonly Finding[]
  /** The run's findings that deny the check a ✓ without failing a case. */
  readonly denying?: readonly RunFinding[] | undefined
  readonly record: Pick<RunRecord, 'id' | 'durationS' | 'implementation' | 'warnings'> | undefined
}

/** The finished runs of each case. `base` is empty without `--against`. */
export type Finished = Readonly<Record<'commit' | 'base', Map<CaseName, readonly CaseRun[]>>>

/** The run whose judgement is the case's result; undefined while there is none. */
export function representativeRun(
  name: CaseName,
  plan: CheckPlan,
  finished: Finished,
): CaseRun | undefined {
  const runs = finished.commit.get(name) ?? []
  const attribution = plan.against?.base && attributeCase(name, plan, finished).attribution
  const failure = runs.find(
    ({ judgement: { result, shown = [] } }) =>
      attribution &&
      result === 'failed' &&
      shown.some(({ signature }) => (attribution.signature ?? signature) === signature),
  )
  return failure ?? (plan.simulation ? decisiveRun(runs, plan.simulation.runs) : runs[0])
}

/** Cases without a run count as interrupted, so that a check which is killed leaves a valid file. */
export function summarize(
  plan: CheckPlan,
  finished: Finished,
  folder: string,
  random?: CaseResult,
): Omit<CheckResult, 'startedAt' | 'durationS'> {
  const { command, limits, run, simulation, attempts, against } = plan
  const cases = plan.cases.map((name) => ({ ...caseResult(name, plan, finished, folder), name }))
  const allRuns = [...finished.commit.values()].flat()
  const [reportedImplementation] = allRuns.flatMap(({ record }) => record?.implementation ?? [])
  const plannedRuns = simulation?.runs ?? attempts
  const lacksBaseRuns = cases.some(
    ({ name, runs }) => (finished.base.get(name)?.length ?? 0) < Math.min(runs.length, plannedRuns),
  )
  const neverStarted = whyBaseNeverStarted(finished)
  const usableRuns = [...finished.base.values()]
    .flat()
    .filter(({ judgement }) => isUsable(judgement) && judgement.reason !== 'not-formed')
  const ofBase = {
    ...(neverStarted && { neverStarted }),
    ...(allRuns.length > 0 && { usableRuns: usableRuns.length }),
  }
  const isUnsettled =
    against?.base !== undefined && (lacksBaseRuns || nextRepeats(plan, finished).length > 0)
  const warnings = [
    ...commonFindings(allRuns.map(({ denying = [] }) => denying)),
    ...(against?.findings ?? []),
  ]
  return {
    schemaVersion: 1,
    id: basename(folder),
    interrupted:
      isUnsettled ||
      random?.reason === 'interrupted' ||
      cases.some(
        ({ result, reason, runs }) =>
          reason === 'interrupted' || (result === 'failed' && runs.length < plannedRuns),
      ),
    implementation: {
      name: reportedImplementation?.name ?? run.program.name,
      version: reportedImplementation?.version ?? run.program.version ?? null,
    },
    command,
    seed: run.seed,
    limits,
    cases: random ? [...cases, random] : cases,
    ...(simulation && {
      simulation: {
        runs: plannedRuns,
        isRepeatable: simulation.isRepeatable,
        notes: simulation.notes,
      },
    }),
    ...(plan.onLoopback && { loopback: plan.onLoopback.loopback }),
    ...(against && { against: { ...withoutPlan(against), ...ofBase } }),
    ...(warnings.length > 0 && { warnings }),
    invalidRuns: countInvalid(allRuns.flatMap(({ rejected }) => rejected)),
  }
}

function withoutPlan({
  base: _,
  findings: __,
  ...against
}: NonNullable<CheckPlan['against']>): NonNullable<CheckResult['against']> {
  return against
}

function caseResult(
  name: CaseName,
  plan: CheckPlan,
  finished: Finished,
  folder: string,
): CaseResult {
  const { command, simulation } = plan
  const representative = representativeRun(name, plan, finished)
  const judgement = withoutRun(name, plan) ?? representative?.judgement ?? INTERRUPTED
  const runs = finished.commit
    .get(name)
    ?.map(({ judgement: { result, reason, signature }, record, seed }) => ({
      result,
      reason,
      ...(signature !== undefined && { signature }),
      folder: record ? join(folder, record.id) : null,
      ...(simulation && { seed }),
    }))
  const { result, reason } = judgement
  const against = plan.against?.base && attributionOf(name, plan, finished, judgement)
  const repeat = `${command} --case ${name} --seed ${representative?.seed ?? plan.run.seed}`
  return {
    name,
    summary: CASES[name].summary,
    ...judgement,
    runs:
      runs ?? (simulation || reason === 'not-modelled' ? [] : [{ result, reason, folder: null }]),
    durationS: representative?.record?.durationS ?? 0,
    timeline: null,
    repeat,
    ...(against && { against }),
    ...(simulation && { approximations: approximationsIn(representative) }),
  }
}

/** The judgement of a case that the simulator or the network cannot run. */
function withoutRun(name: CaseName, { simulation, onLoopback }: CheckPlan): Judgement | undefined {
  const observed = simulation?.unmodelled[name] ?? onLoopback?.unrunnable[name]
  if (observed === undefined) return undefined
  const result = simulation ? 'not-simulated' : 'inconclusive'
  return { ...INTERRUPTED, result, reason: 'not-modelled', observed }
}

function attributionOf(
  name: CaseName,
  plan: CheckPlan,
  finished: Finished,
  { result, reason }: Judgement,
): CaseResult['against'] {
  const baseRuns = finished.base.get(name) ?? []
  // A fault that affects no packets of the base either does not apply to this implementation.
  if (
    result === 'inconclusive' &&
    reason === 'no-effect' &&
    baseRuns.length > 0 &&
    baseRuns.every(({ judgement }) => judgement.reason === reason)
  ) {
    const none = { runs: 0, failed: 0 }
    return { status: 'known', signature: reason, commit: none, base: none }
  }
  return attributeCase(name, plan, finished).attribution
}

function approximationsIn(run: CaseRun | undefined): string[] {
  const warnings = run?.record?.warnings ?? []
  return warnings.filter(({ code }) => code.startsWith('simulated-')).map(({ message }) => message)
}
