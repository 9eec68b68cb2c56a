/**
 * Under sudo, finds out whether a program's members can run as the user. One is started before the program's first cluster,
 * and the clusters are watched for a need that shows only later, or only in another member.
 */
import { isStopping } from '../machine/interruption.ts'
import { rootMembersAdvice } from '../machine/rights/this-process.ts'
import { mentionsRefusal, restartAsRoot, withRootIfNeeded } from '../machine/sudo/root-if-needed.ts'
import { needsRoot } from '../machine/sudo/runs-as.ts'
import { sudoUser } from '../machine/sudo/sudo-user.ts'
import { waitFor } from '../machine/wait.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { readyAtOnce } from './find-port.ts'
import { readMemberSockets } from './members/member-sockets.ts'
import type { LaunchedProcess, ProcessObserver } from './processes/launched-process.ts'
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

/** Undefined unless the members will run as the user, and root might yet help them. */
export async function settleMemberRights(
  program: MemberProgram,
  signal: AbortSignal,
  startOne: StartOne,
): Promise<RightsWatch | undefined> {
  if (sudoUser() === undefined || needsRoot('member')) return undefined
  const trial =
    trials.get(program.start) ??
    withRootIfNeeded('member', () => tryMember(program, signal, startOne))
  trials.set(program.start, trial)
  // If not even a process could be launched, the cluster meets the same error, and reports it.
  const { failure } = await trial.catch(() => ({ failure: '' }))
  // The next cluster may start its first member differently, such as without a seed.
  if (failure !== undefined) trials.delete(program.start)
  return failure !== undefined || program.isOurs ? undefined : new RightsWatch(signal)
}

/**
 * Has a cluster start again as root if a member's last lines speak of a refusal, or if an exit keeps the cluster from forming.
 * Any other exit is a result, which a second attempt might hide, so it gets only advice.
 */
export class RightsWatch implements ProcessObserver {
  readonly #signal: AbortSignal
  #isForming = true
  /** The last lines of the first member that exited. */
  #output: string | undefined

  constructor(signal: AbortSignal) {
    this.#signal = signal
  }

  ended({ unexpectedExit }: LaunchedProcess): void {
    if (unexpectedExit === undefined || unexpectedExit.memory || this.#isOver) return
    const output = unexpectedExit.lastLines.join('\n')
    this.#output ??= output
    const isRestarted = mentionsRefusal(output) && restartAsRoot(output)
    if (!isRestarted && !this.#isForming) adviseRoot()
  }

  /** By now, the cluster has been abandoned if there is another seed to try. That comes first, because it needs no privileges. */
  formed({ isBroken }: { readonly isBroken: boolean }): void {
    this.#isForming = false
    if (this.#isOver || (!isBroken && this.#output === undefined)) return
    const isRestarted = isBroken && this.#output !== undefined && restartAsRoot(this.#output)
    if (!isRestarted) adviseRoot()
  }

  get #isOver(): boolean {
    return this.#signal.aborted || isStopping() || needsRoot('member')
  }
}

/** The advice is the last thing that the command prints, whichever way it reports the failure. */
function adviseRoot(): void {
  process.off('exit', printAdvice).once('exit', printAdvice)
}

function printAdvice(): void {
  if (needsRoot('member')) return
  const failure = `A member failed, and the members ran as ${sudoUser()?.name}.`
  process.stderr.write(`${failure} ${rootMembersAdvice()}\n`)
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
