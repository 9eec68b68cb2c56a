/** Runs cases side by side, judges their records, and repeats those that fail. */

import { join } from 'node:path'
import {
  CASE_MEMBERS,
  type CaseName,
  type Guarantees,
} from '../../analysis/conformance/guarantees.ts'
import { INTERRUPTED, inconclusive, judgeCase } from '../../analysis/conformance/judge.ts'
import type { Limits } from '../../analysis/conformance/limits.ts'
import type { Judgement } from '../../analysis/conformance/result.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { UserError } from '../machine/errors.ts'
import { resolveRun } from '../records/store/store.ts'
import { type Jobs, RunPool } from '../run/pool/run-pool.ts'
import type { RunOptions } from '../run/run-options.ts'
import { registerScenario } from '../run/scenarios/find-scenario.ts'
import { caseScenario } from './case-scenario.ts'
import { CASES } from './cases/registry.ts'

export type CheckPlan = {
  readonly cases: readonly CaseName[]
  readonly limits: Limits
  readonly notGuaranteed: Guarantees['notGuaranteed']
  /** The total number of runs of a failing case. */
  readonly attempts: number
  readonly jobs: Jobs
  readonly run: Pick<
    RunOptions,
    'preset' | 'protocol' | 'program' | 'seed' | 'warmupMs' | 'resultsDir' | 'tracesDir' | 'signal'
  >
}

type Attempt = Judgement & { readonly record?: RunRecord }
export type CaseRuns = { readonly name: CaseName; readonly runs: readonly [Attempt, ...Attempt[]] }

export interface CheckObserver {
  /** Called repeatedly while a cluster of the case is running. */
  running(name: CaseName): void
  repeating(name: CaseName, reason: string): void
  finished(result: CaseRuns): void
}

const FIXED_OPTIONS = {
  scenarioOptions: {},
  network: 'virtual',
  agentsPerProcess: 1,
  basePort: undefined,
  // A run lasts until its scenario ends.
  durationMs: 1,
  spans: false,
  transport: 'auto',
  bareRtt: false,
  report: false,
} as const satisfies Partial<RunOptions>

/** Throws if the program or the virtual network cannot be started at all. */
export async function runCases(plan: CheckPlan, observer: CheckObserver): Promise<CaseRuns[]> {
  await using pool = new RunPool(plan.jobs)
  let hasAnyFormed = false

  async function attempt(name: CaseName, runName: string): Promise<Attempt> {
    const exemption = plan.notGuaranteed?.[name]
    using scenario = registerScenario(
      caseScenario(CASES[name], plan.limits, exemption),
      `check-${name}`,
    )
    const nodes = CASES[name].members ?? CASE_MEMBERS
    const options = { ...FIXED_OPTIONS, ...plan.run, name: runName, scenario: scenario.key, nodes }
    const judged = (record: RunRecord) => ({ ...judgeCase(record, plan.limits, exemption), record })
    try {
      const record = await pool.run(options, {
        progress({ phase }) {
          hasAnyFormed ||= phase === 'measuring'
          observer.running(name)
        },
        note() {},
        repeating: () => observer.repeating(name, 'the machine was short of CPU'),
      })
      return judged(record)
    } catch (error) {
      if (plan.run.signal.aborted) return INTERRUPTED
      if (!(error instanceof UserError)) throw error
      // A cluster that broke while forming leaves a record.
      const stored = await resolveRun(join(options.resultsDir, runName), options.resultsDir).catch(
        () => undefined,
      )
      if (stored !== undefined) return judged(stored.record)
      if (hasAnyFormed) return inconclusive('incomplete', error.message)
      throw error
    }
  }

  async function runCase(name: CaseName): Promise<CaseRuns> {
    const first = await attempt(name, name)
    const length = first.result === 'failed' ? plan.attempts - 1 : 0
    if (length > 0) observer.repeating(name, first.observed)
    const repeats = Array.from({ length }, (_, index) =>
      attempt(name, `${name}.repeat${index + 1}`),
    )
    const result: CaseRuns = { name, runs: [first, ...(await Promise.all(repeats))] }
    observer.finished(result)
    return result
  }

  const rank = (name: CaseName) => (CASES[name].isSlow ? 0 : 1)
  const results = await Promise.all(plan.cases.toSorted((a, b) => rank(a) - rank(b)).map(runCase))
  return results.sort((a, b) => plan.cases.indexOf(a.name) - plan.cases.indexOf(b.name))
}
