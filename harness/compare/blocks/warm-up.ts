/** One discarded run of each build, so that the first block is like the others. */

import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { sum } from 'simple-statistics'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { FULL_RUN_FAILURES, useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { UserError } from '../../machine/errors.ts'
import { removeFolder } from '../../machine/files/write.ts'
import { readFamilyCpuMs } from '../../machine/process-info.ts'
import { UnmeasurableError } from '../../measurements/building/build-checkout.ts'
import { describeRevision } from '../../measurements/building/revision.ts'
import { type Context, runPlan, usualProblem } from '../../measurements/experiment/engine.ts'
import { clusterExecutor } from '../../measurements/experiment/executors.ts'
import { newId } from '../../store/run-id.ts'
import { activityOf } from './activity.ts'
import type { WarmUpRun } from './block-set.ts'
import { blockTrials, type Sides } from './block-trials.ts'
import { levelCaches } from './level-caches.ts'

export type WarmUpResult = {
  readonly records: readonly RunRecord[]
  /** The time that the block spent on starting and stopping. */
  readonly setupMs: number
  /** The part of that which overlapping blocks cannot share: one block's CPU time, spread over all cores. */
  readonly setupCpuMs: number
  /** Both warm-up runs if either of them failed. Empty if both succeeded. */
  readonly warmUps: readonly WarmUpRun[]
}

/** Long enough for files to be cached and the CPU to reach its speed. */
const WARM_UP_RUN_MS = 2000
/** Twenty probes of each member show the pace and the CPU use of a built-in library. Our agent is still compiling by then. */
const QUICK_RUN = { probeIntervalMsMax: 50, warmupMs: 500, durationMs: 1000 }
export const WARMING_UP = 'Warming up with one discarded run of each build.'

/** A subject's failure is returned as evidence, and its record and output stay in the traces folder. Other errors throw. Several `blocks` overlap. */
export async function warmUp(sides: Sides, context: Context, blocks = 1): Promise<WarmUpResult> {
  const { builds, runOptions } = sides
  const folder = join(runOptions.tracesDir, newId('warm-up'))
  const records: RunRecord[] = []
  const runs: WarmUpRun[] = []
  const hasFailed = (): boolean => runs.some(({ failure }) => failure !== null)
  await using resources = new AsyncDisposableStack()
  resources.defer(async () => void (hasFailed() || (await removeFolder(folder))))
  const executor = context.executor ?? resources.use(clusterExecutor())
  const { warmupMs, durationMs } = lengthOf(sides)
  await levelCaches(builds.base, builds.candidate)
  const startedAtMs = performance.now()
  const cpuBeforeMs = readFamilyCpuMs()
  const trials = blockTrials(sides, blocks, 0)
    .flat()
    .map(({ options, ...trial }) => ({
      ...trial,
      name: `warm-up-${trial.arm}${trial.block === 1 ? '' : `-${trial.block}`}`,
      label: `warm-up, ${trial.arm}`,
      options: { ...options, warmupMs, durationMs, bareRtt: false },
    }))
  await runPlan(
    {
      groups: [trials],
      isTogether: runOptions.isDuet,
      resultsDir: join(folder, 'results'),
      tracesDir: folder,
      reuses: false,
      status: (running) => `Trial run: ${activityOf(running)}.`,
      problemOf(attempt, { arm, name }) {
        const failure =
          (attempt.record && useOfRun(attempt.record, 'compare', FULL_RUN_FAILURES).failure) ?? null
        runs.push({ side: arm, failure })
        if (failure !== null) {
          const text = `Warm-up: ${describeFailure(failure, `the ${arm}`)}. Its output is in ${join(folder, name)}`
          const advice = failure.isAtStart || failure.advice === null ? '' : `. ${failure.advice}`
          return void context.observer.note({ text: text + advice, tone: 'attention' })
        }
        const problem = usualProblem(attempt, 'compare')
        // A busy machine is not a failure of the build. The measured blocks handle that case themselves.
        if (problem === undefined || !isFailedRun(problem)) return
        const unsaved = whyUnsaved(attempt.record)
        if (unsaved)
          throw new UserError(unsaved.message, { suggestion: unsaved.advice ?? undefined })
        const message = `${describeRevision(builds[arm].revision)} cannot be measured: ${problem.message}`
        const ErrorClass = arm === 'base' ? UserError : UnmeasurableError
        throw new ErrorClass(message, { suggestion: attempt.error?.suggestion })
      },
      finished: (results) => void records.push(...results.flatMap(({ record }) => record ?? [])),
    },
    { ...context, executor },
  )
  const measuredMs = (runOptions.isDuet ? 1 : 2) * (warmupMs + durationMs)
  const setupMs = Math.max(0, performance.now() - startedAtMs - measuredMs)
  const cpuMs = readFamilyCpuMs() - cpuBeforeMs - coresOf(records) * (warmupMs + durationMs)
  const setupCpuMs = Math.min(setupMs, Math.max(0, cpuMs) / blocks / availableParallelism())
  return { records, setupMs, setupCpuMs, warmUps: hasFailed() ? runs : [] }
}

/** The CPU use of these runs' members together. */
export function coresOf(records: readonly RunRecord[]): number {
  return sum(records.map(({ cpu, config }) => (cpu.perAgent ?? 0) * config.nodes))
}

function lengthOf({ builds, runOptions }: Sides): Record<'warmupMs' | 'durationMs', number> {
  const isQuick = Object.values(builds).every(
    ({ program, settings = runOptions }) =>
      program.isBuiltIn &&
      !program.warmupMs &&
      settings.protocol.probeIntervalMs <= QUICK_RUN.probeIntervalMsMax,
  )
  const { warmupMs, durationMs, isDefaultWarmup } = runOptions
  return isQuick && isDefaultWarmup
    ? { warmupMs: QUICK_RUN.warmupMs, durationMs: Math.min(QUICK_RUN.durationMs, durationMs) }
    : { warmupMs, durationMs: Math.min(WARM_UP_RUN_MS, durationMs) }
}

/** A run that could not be written, as on a full disk, says nothing against its commit. */
export function whyUnsaved(record: RunRecord | undefined): Finding | undefined {
  return record?.warnings.find(({ code }) => code === 'not-saved')
}

/** Whether two clusters failed when run at the same time, but not when run one after the other. */
export function hadConflict(warmUps: readonly WarmUpRun[] = []): boolean {
  return warmUps.some(({ isConflict }) => isConflict)
}
