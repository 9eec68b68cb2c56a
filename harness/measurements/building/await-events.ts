/**
 * Settles whether quoted commands print events before they are measured, so that the wait is no part of a run or a budget.
 * The same start shows whether they need a loopback, and which seed their first member accepts there.
 */
import { asSentence } from '../../../analysis/documents/document.ts'
import { mustTakeTurns } from '../../cluster/choose-network.ts'
import { awaitRefusal, firstSeedFindings } from '../../cluster/first-seed.ts'
import { startCluster } from '../../cluster/start-cluster.ts'
import { interrupted } from '../../machine/errors.ts'
import { leavesNetworkOpen } from '../../run/scenarios/planned-scenario.ts'
import { allowLoopback, EVENT_WAIT_MS, repeatIfMisjudged } from '../../subjects/observed-command.ts'
import type { BlockRunOptions } from '../block-run-options.ts'
import type { Context } from '../experiment/engine.ts'
import type { Build } from './side.ts'

type Request = Pick<Context, 'signal' | 'observer' | 'executor'> & {
  readonly runOptions: BlockRunOptions
}

/** On other hosts, the first run waits instead. */
export async function awaitEvents(builds: readonly Build[], request: Request): Promise<void> {
  const { signal, observer, executor, runOptions } = request
  const { hosts, basePort } = runOptions
  if (executor !== undefined || hosts !== undefined) return
  // Only the first decides, because a commit that begins to bind localhost has broken its cluster.
  const first = builds.find(({ program }) => program.observed !== undefined)
  if (first !== undefined && (await leavesNetworkOpen(runOptions))) allowLoopback(first.program)
  const notes = new Set<string>()
  const note = (text: string): void => {
    if (!notes.has(text)) observer.note(text)
    notes.add(text)
  }
  const startMember = async ({ program, subject }: Build): Promise<void> => {
    const eventWaitMs = EVENT_WAIT_MS.full
    const { observed } = program
    if (!subject || !observed) return
    const { protocol } = subject
    const hadLoopback = observed.needsLoopback
    const attempt = async (misjudged: AbortSignal): Promise<void> => {
      // A member that listens on localhost recognizes its seed as itself only on a loopback.
      const hasMoved = observed.needsLoopback && !hadLoopback
      if (hasMoved) observed.seeds.isSettled = false
      const areEventsKnown = observed.hasEvents || observed.wasSilentFor(eventWaitMs)
      if (areEventsKnown && !observed.mayUseLoopback && !hasMoved) return
      const spec = { program, protocol, nodes: 1, seed: 0, basePort, eventWaitMs }
      const stop = AbortSignal.any([signal, misjudged])
      await using started = await startCluster({ ...spec, signal: stop }, { note })
      if (hasMoved) await awaitRefusal(started.cluster, program, stop)
      await started.cluster.processes[0]?.kill()
      misjudged.throwIfAborted()
    }
    // The runs report why a member does not start.
    await repeatIfMisjudged(program, attempt, note).catch(() => {})
    // A later move would leave the other side behind.
    observed.mayUseLoopback = false
  }
  if (basePort || (await mustTakeTurns(builds.map(({ program }) => program)))) {
    for (const build of builds) await startMember(build)
  } else await Promise.all(builds.map(startMember))
  if (signal.aborted) throw interrupted('interrupted before anything was measured')
  if (first !== undefined) shareSeed(first, builds, note)
}

/** Has every build of the same command start like `first`, and says how, unless an earlier command has. */
function shareSeed(
  { program }: Build,
  builds: readonly Build[],
  note: (text: string) => void,
): void {
  const seeds = program.observed?.seeds
  if (seeds?.changed === undefined) return
  for (const { program: other } of builds)
    if (other.typedCommand === program.typedCommand) other.observed?.seeds.settleLike(seeds)
  if (seeds.isRecalled) return
  for (const { message } of firstSeedFindings(program)) note(`${asSentence(message)}.`)
}
