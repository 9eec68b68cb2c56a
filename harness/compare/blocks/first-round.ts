/**
 * The first round of a steady-state measurement is also its trial. Its first block starts alone, and shows how many others fit beside
 * it. The round is kept, unless `refit.ts` finds that its options were wrong. It is then set aside, and measured again with others.
 */
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { FIRST_LOOK } from '../../../analysis/compare/metrics/sequential.ts'
import type { Text } from '../../../analysis/documents/document.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import type { FailedRun } from '../../../analysis/records/failures.ts'
import { removeFolder } from '../../machine/files/write.ts'
import { Shield } from '../../machine/realtime/shield.ts'
import { storedOptions } from '../../measurements/block-run-options.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { clusterExecutor } from '../../measurements/experiment/executors.ts'
import { SIDES, type SideName } from '../../measurements/side-names.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import { runFolders } from '../../store/store.ts'
import { blocksAtOnceFor, hasRoomForUntimed, type Load, loadOf, ROUND_SIZES } from './capacity.ts'
import { levelCaches } from './level-caches.ts'
import { type Choice, firstChoice, refit, type Tried } from './refit.ts'
import { type MeasuredRound, measureRound, type Pairing, recordsOf } from './round.ts'
import { Shortages } from './shortage.ts'
import {
  asksForTail,
  chooseSurroundings,
  type Fitting,
  isIdleDuet,
  nextDurationMs,
  wantsShield,
} from './sizing.ts'
import { type StartLoad, watchLoad } from './watch-load.ts'

export type FirstRoundRequest = Fitting & {
  /** The most blocks that the round may have. */
  readonly blocksMax: number
  /** Called when it is known how many blocks the first try has, and about how long they will take. */
  readonly announce?: ((pairing: Pairing, blocks: number, roundMs: number) => void) | undefined
  /** Starts the untimed trials, if there is room for them. They are dropped if the round is set aside. */
  readonly startBeside?: ((pairing: Pairing) => Promise<AsyncDisposable | undefined>) | undefined
}

/** `pairing` has the options of the round that was kept, and of all later ones, which take about `roundMs`. */
export type FirstRound = MeasuredRound & { readonly pairing: Pairing; readonly roundMs: number }

/** Forming a cluster, and storing its run; and our own CPU time for each member. To check: `npm run bench -- compare --subject fixed`. */
const OVERHEAD = { ms: 2000, cpuMsPerMember: 90 }

/** More blocks than the first look needs pay only if each has few probes, and if they start within half of a run. */
const BEYOND_FIRST_LOOK = { packetsPerS: 80, startS: 5 }

/** Updates `set` with the options and the size of later rounds. It does not add the round's blocks. */
export async function measureFirstRound(
  draft: Pairing,
  request: FirstRoundRequest,
  context: Context,
): Promise<FirstRound> {
  const { set, builds } = draft
  await levelCaches(builds.base, builds.candidate)
  // Runs that an interruption has left behind could not show their load.
  await setAside(draft, false)
  let choice = firstChoice(draft, request)
  for (let { announce } = request; ; announce = undefined) {
    const { tried, beside } = await tryRound(draft, choice, { ...request, announce }, context)
    const { pairing, attempts } = tried
    const next = context.signal.aborted ? undefined : refit(tried, request)
    const hasFailed = tried.round.blocks.flat().some(({ rejected }) => rejected.some(isFailedRun))
    if (choice.suspectsConflict && !hasFailed) clearOfConflict(pairing, context)
    if (next === undefined) return kept(tried, request)
    await beside?.[Symbol.asyncDispose]()
    // The failures of a round that is set aside still count.
    if (next.hasEvidence && attempts.some(({ failure }) => failure))
      set.warmUps = [...(set.warmUps ?? []), ...attempts]
    await setAside(pairing, hasFailed)
    if (next.reason !== undefined) context.observer.note(next.reason)
    choice = next
  }
}

function kept({ choice, pairing, round, records, load }: Tried, fitting: Fitting): FirstRound {
  const { runOptions, set } = pairing
  const blocksMax = Math.min(choice.blocksMax, Math.max(FIRST_LOOK, round.blocks.length))
  const blocks =
    load && mayOverlap(pairing, fitting) ? Math.min(blocksMax, blocksAtOnceFor(pairing, load)) : 1
  if (blocks > 1) set.blocksAtOnce = blocks
  const durationMs = nextDurationMs(runOptions, records, round.overheadMs, fitting)
  const runsMs = (runOptions.isDuet ? 1 : SIDES.length) * durationMs
  // A start that had to wait for gossip or for a CPU would overrate the later ones many times.
  const overheadMs = Math.min(round.overheadMs, runOptions.warmupMs + runsMs)
  return { ...round, pairing, roundMs: runsMs + overheadMs }
}

function mayOverlap({ runOptions }: Pairing, { metrics }: Fitting): boolean {
  return isIdleDuet(runOptions) && !asksForTail(metrics)
}

async function tryRound(
  draft: Pairing,
  choice: Choice,
  request: FirstRoundRequest,
  context: Context,
): Promise<{ readonly tried: Tried; readonly beside: AsyncDisposable | undefined }> {
  const { set, folder, builds } = draft
  await using resources = new AsyncDisposableStack()
  const isWanted = choice.mayShield && wantsShield(choice.runOptions)
  // A caller's own executor starts no processes, so nothing refuses their priority and they have no load to watch.
  const isReal = context.executor === undefined
  const shield = isWanted && isReal ? resources.use(await Shield.open()) : undefined
  const mayShield = isWanted && shield?.loss === undefined
  const runOptions = await chooseSurroundings({ builds, ...choice }, request.metrics, mayShield)
  const pairing = { ...draft, runOptions }
  set.options = storedOptions(runOptions)
  await writeStored(folder, BLOCKS_FILE, set)

  const executor = context.executor ?? resources.use(clusterExecutor())
  const blocksMax =
    isReal && mayOverlap(pairing, request) ? Math.min(choice.blocksMax, request.blocksMax) : 1
  const first = firstBlock()
  const admitted = admit(
    pairing,
    blocksMax > 1 ? first.clusters : undefined,
    blocksMax,
    request,
    context,
  )
  const attempts: Tried['attempts'][number][] = []
  const round = await measureRound(
    pairing,
    {
      from: 0,
      to: Math.min(blocksMax, ROUND_SIZES[0]),
      durationMs: runOptions.durationMs,
      shortages: new Shortages(set),
      watch: first.watch,
      admits: async ({ block }) => block === 1 || block <= (await admitted).blocks,
      attempted(ofBlock) {
        for (const { trial, record } of ofBlock) {
          const failure = record && useOfRun(record, 'compare').failure
          if (failure && !attempts.some((one) => one.failure))
            context.observer.note(failureNote(pairing, trial.arm, failure))
          attempts.push({ side: trial.arm, failure: failure ?? null })
        }
      },
    },
    { ...context, executor },
  )
  const { beside, machineShare } = await admitted
  const records = recordsOf(round)
  const load = loadOf(records, machineShare)
  return { tried: { choice, pairing, round, attempts, records, load }, beside }
}

type FirstBlock = {
  readonly watch: (members?: StartedMembers) => void
  /** Its clusters when their members listen, or none if one of its runs ends before that. */
  readonly clusters: Promise<readonly StartedMembers[]>
}

function firstBlock(): FirstBlock {
  const listening = Promise.withResolvers<readonly StartedMembers[]>()
  const clusters: StartedMembers[] = []
  const watch: FirstBlock['watch'] = (members) => {
    if (members === undefined) listening.resolve([])
    else if (clusters.push(members) === SIDES.length) listening.resolve([...clusters])
  }
  return { watch, clusters: listening.promise }
}

type Admitted = Pick<Load, 'machineShare'> & {
  readonly blocks: number
  readonly beside: AsyncDisposable | undefined
}

/** Decides how many blocks the round has. */
async function admit(
  pairing: Pairing,
  clusters: FirstBlock['clusters'] | undefined,
  blocksMax: number,
  { announce, startBeside }: FirstRoundRequest,
  { signal }: Context,
): Promise<Admitted> {
  const { nodes, warmupMs, durationMs, isDuet } = pairing.runOptions
  const isLight = (load: Load): boolean =>
    blocksAtOnceFor(pairing, load) >= Math.min(blocksMax, FIRST_LOOK)
  const load = clusters && (await watchLoad(await clusters, isLight, signal))
  const blocks = load ? Math.min(blocksMax, firstBlocksFor(pairing, load)) : 1
  const blockCpuMs = 1000 * (load?.startCpuS ?? 0) + SIDES.length * nodes * OVERHEAD.cpuMsPerMember
  const runsMs = (isDuet ? 1 : SIDES.length) * (OVERHEAD.ms + warmupMs + durationMs)
  announce?.(pairing, blocks, runsMs + (blocks * blockCpuMs) / availableParallelism())
  const hasRoom = load !== undefined && blocks > 1 && hasRoomForUntimed(pairing, load, blocks)
  return {
    blocks,
    machineShare: load?.machineShare ?? 0,
    beside: hasRoom ? await startBeside?.(pairing) : undefined,
  }
}

function firstBlocksFor(pairing: Pairing, load: StartLoad): number {
  const programs = Object.values(pairing.builds).map(({ program }) => program)
  const startS = (ROUND_SIZES[0] * load.startCpuS) / availableParallelism()
  const isCheap =
    load.packetsPerS < BEYOND_FIRST_LOOK.packetsPerS && startS < BEYOND_FIRST_LOOK.startS
  const blocks = Math.min(blocksAtOnceFor(pairing, load), isCheap ? ROUND_SIZES[0] : FIRST_LOOK)
  if (programs.every(({ isOurs, isBuiltIn }) => isOurs || isBuiltIn)) return blocks
  // Later rounds may overlap once the members have calmed down. A second block shows whether a side's clusters can share a checkout.
  return Math.max(blocks, Math.min(2, blocksAtOnceFor(pairing, { ...load, cores: 0 })))
}

function failureNote({ tracesDir }: Pairing, side: SideName, failure: FailedRun): Text {
  const text = `First round: ${describeFailure(failure, `the ${side}`)}. Its output is in ${join(tracesDir, failure.run)}`
  const advice = failure.isAtStart || failure.advice === null ? '' : `. ${failure.advice}`
  return { text: text + advice, tone: 'attention' }
}

/** With fewer clusters at once nothing has failed, so the earlier failures say nothing against a side. */
function clearOfConflict({ set, runOptions }: Pairing, { observer }: Context): void {
  set.warmUps = set.warmUps?.map((run) => ({ ...run, isConflict: true }))
  const remedy = runOptions.isDuet ? 'one block runs at a time' : 'they take turns'
  observer.note(`The clusters failed when they ran at once, so ${remedy}.`)
}

/** Removes the runs that the folder has so far. With `keepsOutput`, what their members printed stays. */
async function setAside({ folder, tracesDir }: Pairing, keepsOutput: boolean): Promise<void> {
  for (const name of await runFolders(folder)) {
    if (!name.startsWith('block-')) continue
    await removeFolder(join(folder, name))
    if (!keepsOutput) await removeFolder(join(tracesDir, name))
  }
}
