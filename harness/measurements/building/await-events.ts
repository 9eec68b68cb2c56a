/** Settles whether quoted commands print events before they are measured, so that the wait is no part of a run or a budget. */
import { mustTakeTurns } from '../../cluster/choose-network.ts'
import { startCluster } from '../../cluster/start-cluster.ts'
import { interrupted } from '../../machine/errors.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'
import type { Context } from '../experiment/engine.ts'
import type { Build } from './side.ts'

type Request = Pick<Context, 'signal' | 'observer' | 'executor'> & {
  readonly runOptions?: Partial<Pick<RunOptions, 'hosts' | 'basePort'>>
}

/** On other hosts, the first run waits instead. */
export async function awaitEvents(builds: readonly Build[], request: Request): Promise<void> {
  const { signal, observer, executor, runOptions: { hosts, basePort } = {} } = request
  if (executor !== undefined || hosts !== undefined) return
  const notes = new Set<string>()
  const note = (text: string): void => {
    if (!notes.has(text)) observer.note(text)
    notes.add(text)
  }
  const startMember = async ({ program, subject }: Build): Promise<void> => {
    const eventWaitMs = EVENT_WAIT_MS.full
    const { observed } = program
    if (!subject || !observed || observed.hasEvents || observed.wasSilentFor(eventWaitMs)) return
    const { protocol } = subject
    try {
      const spec = { program, protocol, nodes: 1, seed: 0, signal, basePort, eventWaitMs }
      await using started = await startCluster(spec, { note })
      await started.cluster.processes[0]?.kill()
    } catch {
      // The runs report why a member does not start.
    }
  }
  if (basePort || (await mustTakeTurns(builds.map(({ program }) => program)))) {
    for (const build of builds) await startMember(build)
  } else await Promise.all(builds.map(startMember))
  if (signal.aborted) throw interrupted('interrupted before anything was measured')
}
