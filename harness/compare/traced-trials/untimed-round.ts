/** A round whose window belongs to the tools. */
import { basename, join } from 'node:path'
import { failedRunOf, whyVoid, wrongViewIn } from '../../../analysis/judgement/failures/conduct.ts'
import { describeExits, lastLinesOf } from '../../../analysis/judgement/failures/member-exits.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import type { Conduct } from '../../../analysis/records/conduct.ts'
import type { UntimedTrial } from '../../../analysis/records/explanation.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { clamp } from '../../../analysis/statistics/clamp.ts'
import { OUTPUT_FILE } from '../../cluster/processes/member-output.ts'
import type { ToolLaunch } from '../../cluster/processes/tool-launch.ts'
import { type Context, type Plan, runPlan } from '../../measurements/experiment/engine.ts'
import { clusterExecutor } from '../../measurements/experiment/executors.ts'
import { formingAsCpuAllows } from '../../measurements/experiment/forming.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import type { Partner } from '../../run/rendezvous.ts'
import type { OpenWindow } from '../../run/run-options.ts'
import { roomFor } from '../../subjects/cluster-size.ts'
import { type BlockTrial, blockTrials, type Sides } from '../blocks/block-trials.ts'
import { MEMBERS_MAX } from './held-cluster.ts'
import { BLOCKS_NEEDED } from './tracing.ts'

/** `folder` is that of the measurement. */
export type TracedSides = Sides & {
  readonly folder: string
  readonly set: { readonly seed: number }
}

export type UntimedRound = Pick<Plan<BlockTrial>, 'watch'> & {
  /** Ends the names of its runs. */
  readonly suffix?: string
  readonly launches: Readonly<Record<SideName, ToolLaunch>>
  readonly isSerial: boolean
  /** Resolves when the cluster is no longer needed. */
  use(trial: BlockTrial, window: OpenWindow, partner: Partner | undefined): Promise<void>
  /** They receive the conduct of each cluster, and a warning for each that failed. */
  readonly trials: UntimedTrial[]
  readonly warnings: Finding[]
}

/** Fewer members give too few samples. Subjects that need a warm-up, such as JVMs, use more resources, and get no more. */
const NODES_MIN = 4
const WARM_UP_MS = { min: 1000, max: 5000 }
const STEADY = {
  scenario: 'steady',
  scenarioOptions: {},
  isUntimed: true,
  bareRtt: false,
  spans: false,
  jobs: 1,
  weather: undefined,
  peers: undefined,
  realtime: false,
  shield: undefined,
  backgroundTraffic: undefined,
  defersTelemetry: undefined,
} as const

export async function runUntimedRound(
  { builds, runOptions, folder, set }: TracedSides,
  round: UntimedRound,
  { signal, observer }: Pick<Context, 'signal' | 'observer'>,
): Promise<void> {
  const programs = SIDES.map((side) => builds[side].program)
  const nodesMax = programs.some(({ warmupMs }) => warmupMs) ? NODES_MIN : MEMBERS_MAX
  const rooms = programs.map((program) => roomFor(program, runOptions))
  const nodes = Math.min(nodesMax, ...rooms, Math.max(NODES_MIN, runOptions.nodes))
  const warmupMs = clamp(runOptions.warmupMs, WARM_UP_MS)
  const sides = { builds, runOptions: { ...runOptions, ...STEADY, nodes, warmupMs } }
  const named = (trial: BlockTrial): BlockTrial => ({
    ...trial,
    name: `untimed-${trial.arm}-${trial.block}${round.suffix ?? ''}`,
    label: `untimed trial ${trial.block} of the ${trial.arm}`,
  })
  const tracesDir = join(runOptions.tracesDir, basename(folder))
  const windows = new Map<BlockTrial, OpenWindow>()
  await using executor = clusterExecutor()
  await runPlan<BlockTrial>(
    {
      groups: blockTrials(sides, BLOCKS_NEEDED, set.seed, round.launches).map((one) =>
        one.map(named),
      ),
      isTogether: !round.isSerial,
      overlapsGroups: !round.isSerial,
      // Records that were made under a tool must not be found among the results.
      resultsDir: join(tracesDir, 'untimed-records'),
      tracesDir,
      reuses: false,
      neverGivesUp: true,
      watch: round.watch,
      observe: (trial, { partner }) => ({
        async timing(window) {
          windows.set(trial, window)
          if (!window.members.formation.problem) await round.use(trial, window, partner)
        },
      }),
      problemOf({ record, error }, trial) {
        // The cluster's own conduct lacks the record's findings about timing, which a tool makes meaningless.
        const { members } = windows.get(trial) ?? {}
        const conduct = members?.conduct() ?? record
        windows.delete(trial)
        const problem =
          conduct &&
          record &&
          takeConduct(round, trialOf(record.id, trial, conduct), conduct, tracesDir)
        const message = problem ?? members?.formation.problem?.message ?? error?.message
        return message === undefined ? undefined : { code: 'unfinished', message, advice: null }
      },
      finished: () => undefined,
    },
    {
      signal,
      observer: { ...observer, note: (text) => observer.note(text), progress() {}, busy() {} },
      executor: round.isSerial ? executor : formingAsCpuAllows(executor, SIDES.length),
    },
  )
}

/** What counts against a cluster that was under the tools. */
function trialOf(name: string, { arm, options }: BlockTrial, conduct: Conduct): UntimedTrial {
  const failure = failedRunOf(name, conduct)
  const { exits = [] } = failure ?? {}
  const dropped = wrongViewIn(conduct)?.message
  const { nodes } = options
  return { side: arm, name, nodes, exits, ...(failure && { failure }), ...(dropped && { dropped }) }
}

/** Records a cluster's conduct, with a warning if it failed. Returns why its readings cannot be used. */
function takeConduct(
  { trials, warnings }: UntimedRound,
  trial: UntimedTrial,
  conduct: Conduct,
  tracesDir: string,
): string | undefined {
  const { side, name, nodes, exits, failure } = trial
  trials.push(trial)
  const problem = exits.some(({ isOnStop }) => !isOnStop)
    ? [describeExits(exits, nodes), ...lastLinesOf(exits).slice(0, 1)].join(': ')
    : whyVoid(conduct)
  const reason = problem ?? (failure && describeFailure(failure, 'it'))
  if (reason === undefined) return undefined
  warnings.push({
    code: 'trial-failed',
    message: `an untimed trial of the ${side} failed${problem ? ' and was left out' : ''}: ${reason}`,
    advice: `The members' output is in ${join(tracesDir, name, OUTPUT_FILE)}`,
  })
  return problem
}
