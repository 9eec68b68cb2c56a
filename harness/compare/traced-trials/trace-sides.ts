/** Starts the untimed clusters of both sides, and has them read once their question is known. */
import type { Explanation } from '../../../analysis/records/explanation.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { waitFor } from '../../machine/wait.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import { SERIAL_ADVICE } from '../../measurements/experiment/untimed.ts'
import { SIDES } from '../../measurements/side-names.ts'
import { runtimeOf } from '../../profiles/process-runtime.ts'
import { CPU_READING_MS } from '../../profiles/sampling-plan.ts'
import type { StartedMembers } from '../../run/run-options.ts'
import { openLaunches, SMALL_HEAPS } from './launches.ts'
import type { MemoryWatch } from './memory-watch.ts'
import { notComparedWarning, type Question, REPEAT_ADVICE } from './read-clusters.ts'
import { ALL_INSTRUMENTS, BLOCKS_NEEDED, Tracing } from './tracing.ts'
import { runUntimedRound, type TracedSides, type UntimedRound } from './untimed-round.ts'

type Surroundings = Pick<Context, 'signal' | 'observer'>

export type Trace = Pick<UntimedRound, 'isSerial' | 'trials'> & {
  readonly question: Promise<Question>
  /** Set if the clusters start beside timed ones. It is called when all of them listen, or one has ended. */
  readonly onListening?: () => void
}

/** `lacksClusters`: too few ran to their end. */
export type Traced = { readonly explanation: Explanation; readonly lacksClusters: boolean }

const TOO_FEW = 'too few untimed trials ran to their end'

export async function traceSides(
  sides: TracedSides,
  { question, onListening, ...trace }: Trace,
  { signal, observer }: Surroundings,
): Promise<Traced> {
  await using resources = new AsyncDisposableStack()
  const tracing = resources.use(new Tracing(sides, question, (text) => observer.note(text)))
  const launches = await openLaunches(sides, resources)
  const round = { ...trace, warnings: tracing.warnings }
  const unwanted = new AbortController()
  let earlyHeaps: Promise<void> | undefined
  resources.defer(async () => {
    unwanted.abort()
    await earlyHeaps
  })
  let listening = 0
  const watch = (members?: StartedMembers): void => {
    if (onListening === undefined) return
    if (members === undefined || ++listening === BLOCKS_NEEDED * SIDES.length) onListening()
    if (!members?.pids.flatMap(pidsOfTree).some((pid) => runtimeOf(pid) === 'go')) return
    // They may fail only because they run beside the others, so they are then started again later.
    const beside = { isSerial: false, trials: [], warnings: [] }
    const context = { observer, signal: AbortSignal.any([signal, unwanted.signal]) }
    earlyHeaps ??= readSmallHeaps(tracing, sides, beside, context).catch(() => {})
  }
  const use: UntimedRound['use'] = async (trial, window, partner) => {
    const lent = tracing.open(trial, window)
    await Promise.all([waitFor(CPU_READING_MS, window.signal), question])
    if (!window.signal.aborted) await window.catchUp()
    await tracing.read(lent, partner)
  }
  await runUntimedRound(sides, { ...round, launches, watch, use }, { signal, observer })
  signal.throwIfAborted()

  const { tail, ignoresGrowth } = await question
  if (tracing.needsClusters) {
    const advice = trace.isSerial ? REPEAT_ADVICE : `${REPEAT_ADVICE} ${SERIAL_ADVICE}`
    tracing.warnings.push(notComparedWarning(ALL_INSTRUMENTS, TOO_FEW, advice))
  } else if (!tail && !ignoresGrowth) {
    await earlyHeaps
    if (tracing.needsSmallHeaps) await readSmallHeaps(tracing, sides, round, { signal, observer })
    signal.throwIfAborted()
    if (tracing.needsSmallHeaps)
      tracing.warnings.push(
        notComparedWarning('the rates of memory growth', TOO_FEW, REPEAT_ADVICE),
      )
  }
  return { explanation: tracing.explanation(), lacksClusters: tracing.needsClusters }
}

/** Reads the memory of a Go program, in clusters that collect their garbage often. They do not stop while others are timed. */
async function readSmallHeaps(
  tracing: Tracing,
  sides: TracedSides,
  round: Pick<UntimedRound, 'isSerial' | 'trials' | 'warnings'>,
  context: Surroundings,
): Promise<void> {
  const watches: MemoryWatch[] = []
  let reading: Promise<void> = Promise.resolve()
  const use: UntimedRound['use'] = async (trial, window, partner) => {
    watches.push(tracing.open(trial, window).memory)
    await partner?.meet('held')
    await tracing.question
    if (watches.length > 0) reading = tracing.keepMemory(watches.splice(0), window.signal)
    await reading
  }
  await runUntimedRound(sides, { ...round, suffix: '-memory', launches: SMALL_HEAPS, use }, context)
}
