/** Under sudo, finds out whether a program's members can run as the user, by starting one before the program's first cluster. */
import { withRootIfNeeded } from '../machine/sudo/root-if-needed.ts'
import { needsRoot } from '../machine/sudo/runs-as.ts'
import { sudoUser } from '../machine/sudo/sudo-user.ts'
import { waitFor } from '../machine/wait.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { readyAtOnce } from './find-port.ts'
import { readMemberSockets } from './members/member-sockets.ts'
import type { ProcessObserver } from './processes/launched-process.ts'
import type { ProcessCluster } from './processes/process-cluster.ts'

type StartOne = (
  program: MemberProgram,
  observer: ProcessObserver,
) => Promise<AsyncDisposable & { readonly cluster: ProcessCluster }>

type Trial = { readonly failure?: string }

const POLL_MS = 50
/** The cluster itself reports a member that opens no port. */
const START_MS_MAX = 10_000
/** A member may open its port before it needs root for something else. */
const AFTER_LISTENING_MS = 500
const OUTPUT_CHARS_MAX = 16 * 1024

/** By the program's `start`, which its copies share. */
const trials = new WeakMap<MemberProgram['start'], Promise<Trial>>()

export async function settleMemberRights(
  program: MemberProgram,
  signal: AbortSignal,
  startOne: StartOne,
): Promise<void> {
  if (sudoUser() === undefined || needsRoot('member')) return
  const trial =
    trials.get(program.start) ??
    withRootIfNeeded('member', () => tryMember(program, signal, startOne))
  trials.set(program.start, trial)
  // If not even a process could be launched, the cluster meets the same error, and reports it.
  const { failure } = await trial.catch(() => ({ failure: '' }))
  // The next cluster may start its first member differently, such as without a seed.
  if (failure !== undefined) trials.delete(program.start)
}

async function tryMember(
  program: MemberProgram,
  signal: AbortSignal,
  startOne: StartOne,
): Promise<Trial> {
  let output = ''
  const log = (_: unknown, text: string): void => {
    output = `${output}${text}\n`.slice(-OUTPUT_CHARS_MAX)
  }
  await using started = await startOne(readyAtOnce(program), { log })
  const { cluster } = started
  let endsAtMs = performance.now() + START_MS_MAX
  while (cluster.brokenBy === undefined && performance.now() < endsAtMs) {
    const [sockets] = await readMemberSockets(cluster.slots)
    if (sockets?.listening.length)
      endsAtMs = Math.min(endsAtMs, performance.now() + AFTER_LISTENING_MS)
    await waitFor(POLL_MS, signal)
    signal.throwIfAborted()
  }
  if (cluster.brokenBy === undefined) return {}
  await cluster.stop()
  return { failure: output }
}
