/** The plan of a check, and the trials that it needs. */

import type { Limits } from '../../analysis/check/limits.ts'
import type { CheckResult } from '../../analysis/check/result.ts'
import {
  CASE_MEMBERS,
  type CaseName,
  type Guarantees,
} from '../../analysis/conformance/guarantees.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import {
  clusterExecutor,
  type Executor,
  simulationExecutor,
} from '../measurements/experiment/executors.ts'
import { SCRIPTED, seedOf, type Trial } from '../measurements/experiment/trial.ts'
import type { Jobs } from '../run/options/common.ts'
import type { RunOptions } from '../run/run-options.ts'
import type { Fingerprint } from '../subjects/fingerprint.ts'
import type { LibrarySimulator } from '../subjects/simulator.ts'
import { CASES } from './cases/registry.ts'
import type { LoopbackPlan } from './loopback-cases.ts'

export type CheckPlan = {
  readonly cases: readonly CaseName[]
  readonly limits: Limits
  readonly notGuaranteed: Guarantees['notGuaranteed']
  /** The total number of runs of a failing case, on real processes. */
  readonly attempts: number
  readonly jobs: Jobs
  /** The longest time for the fixed cases. Without it they run until they are decided. */
  readonly budgetMs?: number | undefined
  readonly run: Pick<
    RunOptions,
    'preset' | 'protocol' | 'program' | 'seed' | 'warmupMs' | 'isSimulated' | 'simulator'
  >
  readonly simulation?: Simulation | undefined
  /** Undefined in the virtual network, and in a simulation. */
  readonly onLoopback?: LoopbackPlan | undefined
  readonly resultsDir: string
  readonly tracesDir: string
  /** The shell command for this plan on real processes, without its cases and seed. */
  readonly command: string
  /** The folder of the check to resume. */
  readonly resumed?: string | undefined
  /** The commit of `--against`. `base` is undefined if it cannot be run. */
  readonly against?: NonNullable<CheckResult['against']> & {
    readonly findings?: readonly Finding[]
    readonly base?: Pick<CasePlan, 'run' | 'limits'> & { readonly fingerprint: Fingerprint }
  }
}

/** The part of a plan that is needed to run a case. */
export type CasePlan = Omit<CheckPlan, 'cases' | 'attempts' | 'budgetMs' | 'command' | 'against'>

type Simulation = {
  /** Seeds per case. */
  readonly runs: number
  readonly isRepeatable: boolean
  readonly notes: readonly string[]
  /** The cases that are not run, and why. */
  readonly unmodelled: Partial<Record<CaseName, string>>
}

export type CaseTrial = Trial & { readonly label: CaseName; readonly isBase?: boolean }

const NO_TRAFFIC = "The built-in agent's simulation does not record traffic over time"

/**
 * Describes the simulation and lists the cases that it cannot run. Without a simulator, the subject is the built-in
 * agent.
 */
export function simulationOf(
  simulator: Pick<LibrarySimulator, 'isRepeatable' | 'notes'> | undefined,
  runs: number,
): Simulation {
  const unmodelled = Object.entries(CASES).flatMap(([name, { judgesTraffic }]) =>
    simulator === undefined && judgesTraffic ? [[name, NO_TRAFFIC]] : [],
  )
  const { isRepeatable = true, notes = [`${NO_TRAFFIC}, so no case can find a flood.`] } =
    simulator ?? {}
  return { runs, isRepeatable, notes, unmodelled: Object.fromEntries(unmodelled) }
}

/**
 * One trial for each of `runs` seeds. The default is one per simulated seed, or a single trial on real processes.
 * `scenario` is the case's registered key.
 */
export function trialsOf(
  name: CaseName,
  scenario: string,
  { run, simulation, onLoopback }: CasePlan,
  runs = simulation?.runs,
): CaseTrial[] {
  if (onLoopback?.unrunnable[name] !== undefined) return []
  // In the virtual network, all cases take the path that network faults need.
  const network = onLoopback
    ? ({ network: 'loopback' } as const)
    : ({ forwarding: 'switch' } as const)
  const options = {
    ...SCRIPTED,
    ...network,
    ...run,
    scenario,
    nodes: CASES[name].members ?? CASE_MEMBERS,
  }
  if (runs === undefined) return [{ name, label: name, options }]
  if (simulation?.unmodelled[name] !== undefined) return []
  return Array.from({ length: runs }, (_, index) => ({
    name: `${name}.run${index + 1}`,
    label: name,
    options: { ...options, seed: seedOf(run.seed, index) },
  }))
}

export async function executorFor({
  simulation,
  jobs,
}: Pick<CasePlan, 'simulation' | 'jobs'>): Promise<Executor> {
  return simulation ? await simulationExecutor() : clusterExecutor(jobs)
}
