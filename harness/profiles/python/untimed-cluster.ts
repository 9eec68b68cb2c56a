/**
 * A second cluster for the lead of a Python program, because its profiler must be inside the members from their start, and slows
 * them. It runs in a view, so the author's folder keeps only what the timed members wrote.
 */
import { join, relative, resolve } from 'node:path'
import type { Undivided } from '../../../analysis/records/round-trip-steps.ts'
import { memberPid } from '../../cluster/processes/member-pid.ts'
import { startTrialCluster, type TrialSpec } from '../../cluster/trial-cluster.ts'
import { UserError } from '../../machine/errors.ts'
import { checkoutAround, isWithin } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { makeFolder, writeNew } from '../../machine/files/write.ts'
import { filesWrittenBy, readText } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { NoViewError, openView } from '../../machine/views/open-view.ts'
import { waitFor } from '../../machine/wait.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { EVENT_WAIT_MS } from '../../subjects/observed-command.ts'
import type { TracedCluster } from '../round-trips/tracer.ts'
import { pythonLaunch, samplesFileOf } from './in-process.ts'

export interface UntimedPython extends AsyncDisposable {
  /** Call it when the timed members have stopped. Disposing of this object stops the new ones. */
  start(): Promise<TracedCluster>
  /** Set if a member was ended before it could change a file outside the view. */
  whyEnded(): Undivided | undefined
}

/** Joining, and the imports of the first messages, are no steady work. */
const WARM_UP_MS = 2000
/** Files of the system, and those in our own temporary folders, such as `{dataDir}`. */
const NOT_THE_AUTHORS = /^\/(?:dev|proc|sys)\/|\/swimbench-\w{6}\//

/** Throws `NoViewError` if further members could change the author's files. `pids` are the processes of the timed ones. */
export async function prepareUntimedPython(
  spec: TrialSpec,
  pids: readonly number[],
): Promise<UntimedPython> {
  const folder = checkoutAround(process.cwd()) ?? process.cwd()
  await using resources = new AsyncDisposableStack()
  const { path: scratch } = resources.use(await temporaryFolder())
  if (isWithin(folder, scratch)) throw new NoViewError('TMPDIR is inside this folder')
  const outside = pids
    .flatMap(filesWrittenBy)
    .find((path) => !isWithin(folder, path) && !NOT_THE_AUTHORS.test(path))
  if (outside !== undefined) throw new NoViewError(`they write ${outside}, outside this folder`)
  const [layer, hook] = [join(scratch, 'layer'), join(scratch, 'hook')]
  await Promise.all([layer, hook].map(makeFolder))
  await writeNew(join(hook, 'view'), folder)
  resources.use(await openView(folder, layer, []))
  const owned = resources.move()
  const program = movedToLayer(spec.program, folder, layer)
  return {
    start: () => start({ ...spec, program }, hook, owned),
    whyEnded() {
      const path = readText(join(hook, 'refused'))
      const reason = `a second cluster would have changed ${path}, outside this folder`
      return path === '' ? undefined : { reason, advice: 'Let the members write inside it.' }
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  }
}

function movedToLayer(program: MemberProgram, folder: string, layer: string): MemberProgram {
  return {
    ...program,
    start(member) {
      const command = program.start(member)
      const cwd = resolve(command.cwd ?? '.')
      if (!isWithin(folder, cwd))
        throw new UserError(`the members run in ${cwd}, outside this folder`)
      return { ...command, cwd: join(layer, relative(folder, cwd)) }
    },
  }
}

async function start(
  spec: TrialSpec,
  hook: string,
  resources: AsyncDisposableStack,
): Promise<TracedCluster> {
  const started = await startTrialCluster({
    ...spec,
    launch: await pythonLaunch(hook),
    packets: { ...spec.packets, skipsStartUp: true, isUnwatched: true, pairs: true },
    eventWaitMs: EVENT_WAIT_MS.short,
  })
  const { cluster, probes, formation } = resources.use(started)
  if (formation.kind === 'broken') throw new UserError('the members did not start a second time')
  resources.use(cluster.excuse())
  probes.isWarm = true
  started.startWorkload()
  await waitFor(WARM_UP_MS, spec.signal)
  // The first report marks the end of the warm-up for inferred cycles.
  await probes.flush()
  const members = cluster.slots.map(async (slot) => {
    // A forked helper holds the member's socket too.
    const tree = pidsOfTree(slot.process.pid)
    const pid = tree.find(samplesFileOf) ?? (await memberPid(slot)) ?? slot.process.pid
    return {
      address: slot.address,
      pid,
      pids: [...new Set([pid, ...tree])],
    }
  })
  return {
    members: await Promise.all(members),
    tripsIn: (window) => probes.flush().then(() => probes.exchanges.answersIn(window)),
  }
}
