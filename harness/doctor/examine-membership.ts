/** Checks what the members of a program with events or an adapter report when one leaves, crashes or restarts. */
import type { ProcessCluster } from '../cluster/processes/process-cluster.ts'
import {
  type DoctorCheck,
  doctorCheck,
  requiredCheck,
  warnUnless,
} from '../machine/doctor/doctor-check.ts'
import type { Adapter } from '../subjects/adapter.ts'
import { leaveSignalOf } from '../subjects/from-adapter.ts'
import type { MemberProgram } from '../subjects/implementation.ts'
import { unreportedBy } from '../subjects/membership-reports.ts'
import { type Restart, takesSeedList, tryRestart } from './command-forms.ts'

const NO_LEAVE = doctorCheck(
  'left',
  'warn',
  'the adapter has no graceful leave, so check does not require one',
  "If the program leaves on a signal, name it, as in leave: 'SIGINT', and report the peer's state as left.",
)

/** Checks that the members of a converged cluster obey a leave command, and report a leave and a crash. */
export async function examineLeaveAndCrash(
  cluster: ProcessCluster,
  program: MemberProgram,
  serverAdapter: Adapter | undefined,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<DoctorCheck[]> {
  const adviceFor = (state: string) => cluster.brokenBy ?? howToReport(state, serverAdapter)
  const unreported = unreportedBy(program)
  const alive = unreported.includes('joins')
    ? doctorCheck(
        'alive',
        'warn',
        'convergence is unknown: the adapter reads no joins',
        adviceFor('alive'),
      )
    : requiredCheck('alive', true, 'every member sees every other', '')
  if (unreported.includes('deaths')) {
    const detail = 'failure detection is unknown: the adapter reads no deaths'
    return [alive, doctorCheck('dead', 'warn', detail, adviceFor('dead'))]
  }
  const waitUntil = async (condition: () => boolean) => {
    await cluster.until(() => condition() || cluster.brokenBy !== undefined, timeoutMs, signal)
    return condition()
  }
  const { views, addresses } = cluster
  const [observer = '', crashing = '', leaving = ''] = addresses
  const isInState = (peer: string, ...states: string[]) =>
    states.includes(views.of(observer, peer)?.state ?? '')
  await cluster.leave(leaving)
  const exit = cluster.slots.find(({ address }) => address === leaving)?.process.exit
  const hasLeftOnRequest = serverAdapter ? exit?.signal !== 'SIGKILL' : exit?.code === 0
  const isGone = await waitUntil(() => isInState(leaving, 'left', 'dead'))
  await cluster.kill(crashing)
  const isDead = await waitUntil(() => isInState(crashing, 'dead'))
  const left =
    isGone && isInState(leaving, 'left')
      ? doctorCheck('left', 'ok', 'a graceful leave is reported as left')
      : doctorCheck('left', 'warn', 'a graceful leave is not reported as left', adviceFor('left'))
  const hasNoLeave = serverAdapter !== undefined && leaveSignalOf(serverAdapter) === 'none'
  const obeyed = hasNoLeave ? 'a member exits on SIGTERM' : 'a member leaves when it is told to'
  return [
    alive,
    requiredCheck('dead', isDead, 'a member that is killed is declared dead', adviceFor('dead')),
    hasNoLeave ? NO_LEAVE : left,
    warnUnless(
      hasLeftOnRequest,
      'commands',
      hasLeftOnRequest ? obeyed : 'a member does not leave when it is told to, and is killed',
      serverAdapter
        ? "Set the adapter's leave to the signal that makes the program exit."
        : 'Read stdin: on {"command": "leave"} or end of input, leave gracefully and exit.',
    ),
  ]
}

export function howToReport(state: string, serverAdapter: Adapter | undefined): string {
  if (serverAdapter === undefined)
    return `{"event": "member", "peer": "10.77.0.2:9000", "state": "${state}"}`
  return serverAdapter.poll
    ? `If the program lists such peers, return them from poll.members with state '${state}'.`
    : `If the program logs this, make patterns.${state} match the line. swimbench run saves the output in events.jsonl.`
}

/** Restarts the member that `examineLeaveAndCrash` has killed. Undefined if the cluster is already broken. */
export async function restartVictim(
  cluster: ProcessCluster,
  command: string | undefined,
  signal: AbortSignal,
): Promise<Restart | undefined> {
  if (cluster.brokenBy !== undefined) return undefined
  const [observer = '', victim = ''] = cluster.addresses
  return await tryRestart(cluster, victim, {
    signal,
    patienceMs: 0,
    takesSeveralSeeds: takesSeedList(command),
    hasRejoined: () => cluster.views.of(observer, victim)?.state === 'alive',
  })
}
