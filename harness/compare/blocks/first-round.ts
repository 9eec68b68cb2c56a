/**
 * The first round of a steady-state measurement is also its trial. `admission.ts` decides how many blocks it has. The round is kept,
 * unless `refit.ts` finds that its options were wrong. It is then set aside, and measured again with others.
 */
import { join } from 'node:path'
import { FIRST_LOOK } from '../../../analysis/compare/metrics/sequential.ts'
import { describeFailure } from '../../../analysis/judgement/failures/run-failures.ts'
import { isFailedRun } from '../../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import type { RunFootprint } from '../../../analysis/records/run-footprint.ts'
import { removeFolder } from '../../machine/files/write.ts'
import { Shield } from '../../machine/realtime/shield.ts'
import { storedOptions } from '../../measurements/block-run-options.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { clusterExecutor } from '../../measurements/experiment/executors.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { writeStored } from '../../store/json-files.ts'
import { BLOCKS_FILE } from '../../store/recorded-folders.ts'
import { runFolders } from '../../store/store.ts'
import { admitting, type Listeners } from './admission.ts'
import type { WarmUpRun } from './block-set.ts'
import { blocksAtOnceFor, isOverloaded, loadOf, ROUND_SIZES } from './capacity.ts'
import { levelCaches } from './level-caches.ts'
import { type Choice, refit, type Tried } from './refit.ts'
import { type MeasuredRound, measureRound, type Pairing, type Round, recordsOf } from './round.ts'
import { Shortages } from './shortage.ts'
import {
  chooseSurroundings,
  type Fitting,
  goalOf,
  mayOverlap,
  wantsShield,
  withFirstDuration,
} from './sizing.ts'

/** A cluster that uses more has a member that spins, or would soon lose its real-time priority anyway. */
const SHIELDED_CORES_MAX = 0.9

/** `blocksMax` is the most blocks that the round may have. */
export type FirstRoundRequest = Fitting &
  Listeners & {
    readonly blocksMax: number
    readonly footprint?: RunFootprint | undefined
    /** Whether a verdict may end the measurement before its planned blocks. */
    readonly mayStop: boolean
  }

/** `pairing` has the options of the round that was kept, and of all later ones. */
export type FirstRound = MeasuredRound & { readonly pairing: Pairing }

/** `attempts` includes those that were repeated. */
type Try = Tried & { readonly attempts: WarmUpRun[]; readonly isStarved: boolean }

/**
 * Updates `set` with the options and the size of later rounds, but does not add the round's blocks. An interrupted round has none
 * if it would have been set aside. A resumed measurement then begins again.
 */
export async function measureFirstRound(
  draft: Pairing,
  request: FirstRoundRequest,
  context: Context,
): Promise<FirstRound> {
  const { set, folder, builds } = draft
  await writeStored(folder, BLOCKS_FILE, set)
  await levelCaches(builds.base, builds.candidate)
  await setAside(draft, false)
  let choice = firstChoice(draft, request)
  /** The attempts of failed rounds that were set aside. */
  let suspects: WarmUpRun[] = []
  for (let isSuspected = false; ;) {
    const tried = await tryRound(draft, choice, request, context)
    const { pairing, round, attempts } = tried
    const next = refit(tried)
    if (context.signal.aborted && (next || round.blocks.length === 0))
      return { ...round, blocks: [], pairing: draft }
    const hasFailed = round.blocks.flat().some(({ rejected }) => rejected.some(isFailedRun))
    if (isSuspected && !hasFailed) {
      suspects = suspects.map((run) => ({ ...run, isConflict: true }))
      const remedy = pairing.runOptions.isDuet ? 'one block runs at a time' : 'they take turns'
      context.observer.note(`The clusters failed when they ran at once, so ${remedy}.`)
    }
    if (next === undefined) {
      if (suspects.length > 0) set.warmUps = suspects
      return kept(tried, request, hasFailed)
    }
    await request.bystander?.dismiss()
    await setAside(pairing, hasFailed)
    if (hasFailed) suspects.push(...attempts)
    context.observer.note(next.reason ?? 'Trying again with fewer clusters at once.')
    isSuspected = next.reason === undefined
    choice = next.choice
  }
}

/** What `run` has measured saves the rounds that would otherwise show it. */
function firstChoice(draft: Pairing, { sizing, footprint }: FirstRoundRequest): Choice {
  const clusterCores = draft.runOptions.nodes * (footprint?.perMember.cores ?? 0)
  const options = {
    ...draft.runOptions,
    ...(footprint?.timed && { timedChoice: footprint.timed }),
    ...(isOverloaded(draft, { cores: clusterCores }, SIDES.length) && { isDuet: undefined }),
  }
  return {
    runOptions: withFirstDuration({ ...draft, runOptions: options }, sizing),
    blocksMax: ROUND_SIZES[0],
    mayShield: clusterCores < SHIELDED_CORES_MAX,
  }
}

/** After a failure, which a neighbour may have caused, and on a full machine, later rounds are no larger. */
function kept(tried: Try, { metrics }: Fitting, hasFailed: boolean): FirstRound {
  const { choice, pairing, round, load, isStarved } = tried
  const { set } = pairing
  // Rare probes have made the window longer, and the budget must allow for that.
  const durationMs = Math.max(
    pairing.runOptions.durationMs,
    1000 * Math.floor(round.windowMs / 1000),
  )
  const runOptions = { ...pairing.runOptions, durationMs }
  const blocks = Math.min(
    choice.blocksMax,
    Math.max(hasFailed || isStarved ? 1 : FIRST_LOOK, round.blocks.length),
    load && mayOverlap(runOptions, metrics) ? blocksAtOnceFor(pairing, load) : 1,
  )
  if (blocks > 1) set.blocksAtOnce = blocks
  set.options = storedOptions(runOptions)
  return { ...round, pairing: { ...pairing, runOptions } }
}

async function tryRound(
  draft: Pairing,
  choice: Choice,
  request: FirstRoundRequest,
  context: Context,
): Promise<Try> {
  const { metrics, mayStop } = request
  await using resources = new AsyncDisposableStack()
  // A caller's own executor starts no processes, so nothing refuses their priority and they have no load to watch.
  const isReal = context.executor === undefined
  const isWanted = choice.mayShield && wantsShield(choice.runOptions)
  const shield = isWanted && isReal ? resources.use(await Shield.open()) : undefined
  const isShielded = isWanted && shield?.loss === undefined
  const runOptions = await chooseSurroundings({ ...draft, ...choice }, metrics, isShielded)
  const pairing = { ...draft, runOptions }
  const overlaps = isReal && mayOverlap(runOptions, metrics)
  const to = overlaps ? Math.min(choice.blocksMax, request.blocksMax) : 1
  const { watch, admits, admitted } = admitting(pairing, to, request, context.signal)
  const attempts: WarmUpRun[] = []
  const attempted: Round['attempted'] = (ofBlock) => {
    for (const { trial, record } of ofBlock) {
      const failure = (record && useOfRun(record, 'compare').failure) ?? null
      if (failure && !attempts.some((one) => one.failure)) {
        const text = `First round: ${describeFailure(failure, `the ${trial.arm}`)}. Its output is in ${join(pairing.tracesDir, failure.run)}`
        const advice = failure.isAtStart || failure.advice === null ? '' : `. ${failure.advice}`
        context.observer.note({ text: text + advice, tone: 'attention' })
      }
      attempts.push({ side: trial.arm, failure })
    }
  }
  const shortages = new Shortages(draft.set)
  const goal = goalOf(runOptions, request, mayStop ? 'undecided' : 'fixed-count')
  const round = await measureRound(
    pairing,
    { from: 0, to, goal, shortages, watch, admits, attempted },
    { ...context, executor: context.executor ?? resources.use(clusterExecutor()) },
  )
  // After an early interruption, no run has begun or ended.
  watch()
  const { blocks, isStarved } = await admitted
  const load = loadOf(recordsOf(round))
  return { choice, pairing, round, load, attempts, admitted: blocks, isStarved }
}

/** Removes the runs that the folder has so far. With `keepsOutput`, what their members printed stays. */
async function setAside({ folder, tracesDir }: Pairing, keepsOutput: boolean): Promise<void> {
  for (const name of await runFolders(folder)) {
    if (!name.startsWith('block-')) continue
    await removeFolder(join(folder, name))
    if (!keepsOutput) await removeFolder(join(tracesDir, name))
  }
}
