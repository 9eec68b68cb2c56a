/** Measures the overhead of instruments: short runs of the same cluster with and without each, in shuffled rounds. */

import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { formatDuration, plural } from '../../analysis/formatting/format.ts'
import {
  countInvalid,
  invalidRunWarnings,
  isFailedRun,
} from '../../analysis/judgement/findings/invalid-runs.ts'
import { countedFailures, denyingIn } from '../../analysis/judgement/findings/use-of-run.ts'
import { type ArmRun, armCosts } from '../../analysis/overhead/arms.ts'
import type { Overhead } from '../../analysis/overhead/overhead-document.ts'
import { overheadWarnings } from '../../analysis/overhead/overhead-warnings.ts'
import type { Finding } from '../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { thisMachine } from '../machine/doctor/examine.ts'
import { interrupted, UserError } from '../machine/errors.ts'
import { userCache } from '../machine/files/user-cache.ts'
import { removeFolder } from '../machine/files/write.ts'
import { refuse } from '../machine/option.ts'
import { type Context, expectedMs, runPlan } from '../measurements/experiment/engine.ts'
import { clusterExecutor } from '../measurements/experiment/executors.ts'
import { type Position, roughly, timeLeft } from '../measurements/experiment/progress.ts'
import { MANIFEST_FILE, pinConditions } from '../measurements/experiment/storage.ts'
import {
  adviceFor,
  seedOf,
  shuffledRounds,
  type Trial,
  type TrialOptions,
  type TrialResult,
} from '../measurements/experiment/trial.ts'
import { type MeasuredProgram, soleAgent } from '../run/run-options.ts'
import { findMeasurement } from '../store/recorded-folders.ts'
import { newId } from '../store/run-id.ts'
import { openSubject } from '../subjects/subject.ts'
import { TOOLS } from '../syscalls/tracers/registry.ts'
import { ARMS, type Arm } from './overhead-arms.ts'

export type OverheadOptions = Pick<
  TrialOptions,
  'nodes' | 'durationMs' | 'warmupMs' | 'protocol' | 'transport' | 'seed'
> & {
  /** Measured besides the baseline. Default: all. */
  readonly arms: readonly string[] | undefined
  readonly rounds: number
  readonly preset: string
  /** Where to keep the runs. Without it, they are deleted when the measurement is complete. */
  readonly keepDir: string | undefined
  /** The folder from `findOverhead`. */
  readonly resumed?: string | undefined
}

type ArmTrial = Trial & { readonly round: number }

/** `overhead` writes nothing into the working directory, so unfinished measurements wait in the cache. */
function unfinishedDir(): string {
  return join(userCache(), 'overhead')
}

export function findOverhead(name: string): Promise<string> {
  return findMeasurement(name, unfinishedDir(), MANIFEST_FILE)
}

/** An interruption keeps the finished runs. A trial without a usable run is left out, with a warning. */
export async function measureOverhead(
  { resumed, ...options }: OverheadOptions,
  context: Context,
): Promise<Overhead> {
  const { signal, observer } = context
  const { keepDir, seed, rounds } = options
  const { arms, skipped } = await measurableArms(options.arms, observer)
  const subject = await openSubject()
  const program = soleAgent(subject.program.commit)
  const trials = shuffledRounds(arms, rounds, seed).map(({ item, round }) =>
    trialOf(item, round, options, program),
  )
  const folder = resumed ?? join(unfinishedDir(), newId('overhead'))
  const resultsDir = keepDir === undefined ? folder : join(keepDir, 'results')
  const tracesDir = join(keepDir ?? folder, 'traces')
  const existingTrial = trials.find(({ name }) => !resumed && existsSync(join(resultsDir, name)))
  if (existingTrial !== undefined) {
    const suggestion = 'Use another --seed or --keep folder, or continue with --resume latest.'
    refuse(`run ${existingTrial.name} already exists in ${resultsDir}`, suggestion)
  }
  const programs = { swimbench: await subject.fingerprint() }
  await pinConditions(folder, { programs, settings: options }, context)
  observer.note(
    `${plural(trials.length, 'run')}, about ${roughly(expectedMs(trials))}; seed ${seed}`,
  )
  const results: TrialResult<ArmTrial>[] = []
  const finished = async (group: readonly TrialResult<ArmTrial>[], position: Position) => {
    const [{ trial, record, problem, isStored }] = group as [TrialResult<ArmTrial>]
    results.push(...group)
    if (keepDir === undefined) await removeFolder(tracesDir)
    const resultText = problem
      ? `failed: ${problem.message}`
      : `RTT p50 ${formatDuration(record?.rtt?.p50)}`
    return isStored ? undefined : { line: `${trial.label}: ${resultText}${timeLeft(position)}` }
  }
  await using executor = context.executor ?? clusterExecutor()
  const groups = trials.map((trial) => [trial])
  await runPlan({ groups, resultsDir, tracesDir, reuses: true, finished }, { ...context, executor })
  // The result needs one record to describe the machine. An invalid run serves for that as well as a valid one.
  const sample = results.find(({ record, problem }) => record && !isFailedRun(problem))?.record
  const isComplete = results.length === trials.length
  if (isComplete || sample === undefined) await removeFolder(folder)
  else observer.note(`To continue: swimbench overhead --resume ${basename(folder)}`)
  if (sample === undefined) {
    if (signal.aborted) throw interrupted('interrupted before any run was finished')
    const [first] = results as [TrialResult<ArmTrial>]
    throw new UserError(first.problem?.message ?? '', { suggestion: adviceFor(first) })
  }
  const costs = armCosts(
    arms.map(({ name, baselines }) => {
      const runs = results.flatMap(({ trial, record, problem }) =>
        trial.arm === name && record && !problem ? [armRun(trial.round, record)] : [],
      )
      return { name, baselines, runs: runs.sort((a, b) => a.round - b.round) }
    }),
  )
  const invalidRuns = countInvalid(results.flatMap(({ rejected }) => rejected))
  const failures = results.flatMap((result): Finding[] => {
    const message = `${result.trial.label}: ${result.problem?.message}`
    const isAttempted = result.problem !== undefined && result.rejected.length > 0
    return isAttempted ? [{ code: 'run-failed', message, advice: adviceFor(result) ?? null }] : []
  })
  return {
    outcome: isComplete ? 'complete' : 'interrupted',
    seed,
    nodes: options.nodes,
    rounds,
    runDurationS: options.durationMs / 1000,
    preset: options.preset,
    probeIntervalS: options.protocol.probeIntervalMs / 1000,
    transport: sample.implementation.transport,
    commit: sample.commit,
    environment: sample.environment,
    arms: costs.map((cost, index) => ({ ...cost, label: arms[index]?.label ?? cost.name })),
    skipped,
    invalidRuns,
    warnings: [
      ...overheadWarnings(costs),
      ...invalidRunWarnings(invalidRuns),
      ...failures,
      ...results.flatMap(incidentWarnings),
    ],
  }
}

/** What went wrong in a trial that still gave values: in an attempt that was repeated, in a member, or in the tool. */
function incidentWarnings({ trial, record, problem, rejected }: TrialResult): Finding[] {
  if (record === undefined || problem !== undefined) return []
  const failed = [
    ...rejected.filter(isFailedRun).map(({ message }) => message),
    ...countedFailures(record, 'compare').map(({ signature }) => signature),
  ]
  return [
    ...failed.map((message): Finding => ({ code: 'run-failed', message, advice: null })),
    ...denyingIn(record, 'sweep').map(({ code, message, advice }) => ({ code, message, advice })),
  ].map((warning) => ({ ...warning, message: `${trial.label}: ${warning.message}` }))
}

async function measurableArms(
  requestedArms: OverheadOptions['arms'],
  observer: Context['observer'],
): Promise<Pick<Overhead, 'skipped'> & { readonly arms: readonly Arm[] }> {
  const arms: Arm[] = []
  const skipped: Overhead['skipped'][number][] = []
  for (const arm of ARMS) {
    const { name, label, tool, baselines } = arm
    if (baselines.length > 0 && requestedArms?.includes(name) === false) continue
    const availability = tool && (await TOOLS[tool].availability(thisMachine()))
    if (availability === undefined || availability.ok) arms.push(arm)
    else {
      skipped.push({ name, label, reason: availability.reason, advice: availability.advice })
      observer.note(`Skipping ${label}: ${availability.reason}. ${availability.advice}`)
    }
  }
  if (arms.length >= 2) return { arms, skipped }
  throw new UserError('there is nothing to compare with the baseline', {
    suggestion: skipped[0]?.advice ?? 'Name another arm with --arm.',
  })
}

function trialOf(
  arm: Arm,
  round: number,
  options: OverheadOptions,
  program: MeasuredProgram,
): ArmTrial {
  const { nodes, durationMs, warmupMs, preset, protocol, transport, seed, rounds } = options
  return {
    name: `overhead-${seed}-${round}-${arm.name}`,
    label: `round ${round} of ${rounds}, ${arm.label}`,
    arm: arm.name,
    round,
    options: {
      program,
      nodes,
      durationMs,
      warmupMs,
      preset,
      transport,
      seed: seedOf(seed, round),
      scenario: 'steady',
      scenarioOptions: {},
      agentsPerProcess: 1,
      basePort: 0,
      protocol: { ...protocol, contextOnWire: arm.name === 'context-on-wire' },
      spans: arm.name !== 'spans-off',
      bareRtt: false,
      report: options.keepDir !== undefined,
      ...(arm.tool !== undefined && { tool: arm.tool }),
    },
  }
}

function armRun(round: number, { rtt, cpu, probes }: RunRecord): ArmRun {
  // The built-in agent always reports `sent` and `timedOut`, so the fallbacks to 0 are never used.
  return {
    round,
    rttP50S: rtt?.p50 ?? null,
    rttP99S: rtt?.p99 ?? null,
    cpuCores: cpu.perAgent,
    probes: probes.sent ?? 0,
    timedOut: probes.timedOut ?? 0,
  }
}
