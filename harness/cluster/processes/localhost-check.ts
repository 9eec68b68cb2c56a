/** Finds out from the first member of a quoted command whether its cluster has to start again on a loopback. */
import { waitFor } from '../../machine/wait.ts'
import { type MemberSockets, readMemberSockets } from '../members/member-sockets.ts'
import { hasBoundPort, isUnreachable, localhostBinding } from '../members/network-diagnosis.ts'
import type { ClusterOptions } from './cluster-options.ts'
import type { LaunchedProcess } from './launched-process.ts'

const POLL_MS = 100
/** A member may open a TCP port on localhost for its API before that for gossip. */
const FURTHER_SOCKETS_MS = 1000

/** Returns when the member has bound its port, or else when `ready` has settled. */
export async function checkLocalhost(
  process: LaunchedProcess,
  ready: Promise<void>,
  { program: { observed }, signal }: Pick<ClusterOptions, 'program' | 'signal'>,
): Promise<void> {
  if (!observed?.mayUseLoopback || !observed.canStartAgain) return
  const members = process.addresses.map((address) => ({ address, process }))
  const settled = new AbortController()
  const settle = (): void => settled.abort()
  ready.then(settle, settle)
  let sockets = await readMemberSockets(members)
  for (let isLast = false; !isLast && !sockets.some(hasBoundPort); ) {
    await waitFor(POLL_MS, settled.signal)
    isLast = settled.signal.aborted
    sockets = await readMemberSockets(members)
  }
  // It may have exited, and be tried again with another seed.
  if (!sockets.some(hasBoundPort)) return
  if (sockets.every(isUnreachable) && !sockets.some(hasBoundUdpPort)) {
    await waitFor(FURTHER_SOCKETS_MS, signal)
    sockets = await readMemberSockets(members)
    if (signal.aborted || !process.isRunning) return
  }
  observed.mayUseLoopback = false
  const binding = localhostBinding(sockets.filter(isUnreachable))
  if (binding !== undefined) observed.moveToLoopback(binding.cause, { bindsLocalhost: true })
}

function hasBoundUdpPort(member: MemberSockets): boolean {
  const listening = member.listening.filter(({ protocol }) => protocol === 'udp')
  return hasBoundPort({ ...member, listening })
}
