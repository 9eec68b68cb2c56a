/**
 * The runs of `compare --all` last seconds, in which a cache that is filling looks like a leak. So each stage that shows one is
 * repeated as one long run of each side. These runs are not timed, and run at the same time.
 */
import { join } from 'node:path'
import { STAGES } from '../../analysis/compare/sections/checks.ts'
import { checkedIn, type Stages } from '../../analysis/compare/sections/judge-sections.ts'
import { withinDeadline } from '../measurements/experiment/deadline.ts'
import { runPlan } from '../measurements/experiment/engine.ts'
import { clusterExecutor } from '../measurements/experiment/executors.ts'
import { storedAttempts } from '../measurements/experiment/storage.ts'
import type { Trial } from '../measurements/experiment/trial.ts'
import { crashSameMember } from '../run/scenarios/crash.ts'
import { registerScenario } from '../run/scenarios/find-scenario.ts'
import { blockTrials } from './blocks/block-trials.ts'
import type { Plan } from './plan.ts'
import type { Stage, StagedSides } from './stage.ts'

const FOLDER = 'leaks'
/** Growth that ends in the first minute or so counts as none. */
const DURATION_MS = 90_000

export const followLeaks: Stage = {
  async measure(plan, sides) {
    await withinDeadline(plan, (limited) => measureLongRuns(limited, sides))
    return undefined
  },
  read: async ({ folder }, { workloads = {} }) => ({
    workloads: await withLongRuns(workloads, folder),
  }),
}

async function measureLongRuns(
  plan: Plan,
  { workloads = {}, pairings = {} }: StagedSides,
): Promise<void> {
  const leaking = checkedIn(workloads, plan.criteria.margin)
    .filter(({ leak, result }) => leak && result.verdict === 'regression')
    .map(({ stage }) => stage)
  // If every member restarted now and then, a cache would never be full.
  using crashes = registerScenario(crashSameMember, 'crash')
  const trials = [...new Set(leaking)].flatMap((stage): Trial[] => {
    const ofStage = pairings[stage]
    if (ofStage === undefined) return []
    const runOptions = {
      ...ofStage.runOptions,
      ...(stage === 'crash' && { scenario: crashes.key }),
      durationMs: DURATION_MS,
      bareRtt: false,
      isDuet: undefined,
      backgroundTraffic: undefined,
    }
    return blockTrials({ ...ofStage, runOptions }, 1, plan.seed)
      .flat()
      .map(({ arm, options }) => ({
        name: `${stage}-${arm}`,
        label: `long ${stage} run of the ${arm}`,
        options,
      }))
  })
  if (trials.length === 0 || plan.signal.aborted) return
  plan.observer.note('Running longer, to see whether the growth levels off.')
  await using executor = plan.executor ?? clusterExecutor(plan.isSerial ? 1 : trials.length)
  await runPlan(
    {
      groups: trials.map((trial) => [trial]),
      resultsDir: join(plan.folder, FOLDER),
      tracesDir: join(plan.runOptions.tracesDir, plan.id, FOLDER),
      reuses: true,
      // A member that leaks may well die in a long run. The stage's own verdict then stands.
      problemOf: () => undefined,
      finished: () => undefined,
    },
    { ...plan, executor },
  )
}

/** Adds the stored long runs to their stages. */
async function withLongRuns(stages: Stages, folder: string): Promise<Stages> {
  const attemptsOf = await storedAttempts(join(folder, FOLDER))
  const recordOf = async (name: string) => (await attemptsOf(name)).at(-1)
  const all = { ...stages }
  for (const stage of STAGES) {
    // Up to 0.9.0, the long steady runs stood in for long crash runs.
    const followed = stage === 'crash' && !(await recordOf('crash-base')) ? 'steady' : stage
    const runs = stages[stage]
    const base = await recordOf(`${followed}-base`)
    const candidate = await recordOf(`${followed}-candidate`)
    const isWhole = [base, candidate].every(
      (one) => one?.outcome === 'complete' && !one.exits?.length,
    )
    if (typeof runs === 'object' && base && candidate && isWhole)
      all[stage] = { ...runs, long: { base, candidate } }
  }
  return all
}
