/** Tells when a member that announces nothing has bound its port. */
import { canSeeSockets, listenersOf } from '../../machine/port-owner.ts'
import { type BoundSocket, socketsIn } from '../../machine/socket-table.ts'
import { waitFor } from '../../machine/wait.ts'
import { LOCALHOST } from '../../network/lan.ts'
import type { RunningMember } from '../../subjects/adapter.ts'
import { EPHEMERAL_PORT_MIN, readMemberSockets } from '../members/member-sockets.ts'

/** Each look at another host starts a process there. */
const POLL_MS = { local: 50, remote: 500 }
/** Where sockets cannot be seen, a member is given a fixed time. */
const UNOBSERVED_START_MS = 1000
const PRINT_TABLES = 'cd /proc/net; cat udp udp6; echo TCP; cat tcp tcp6; true'

/**
 * Also resolves when `signal` is aborted. `pid` is undefined for a member on another host. If the member `choosesPort`, a high one
 * may be the kernel's choice, which differs at each start.
 */
export async function untilListening(
  member: RunningMember,
  pid: number | undefined,
  choosesPort: boolean,
  signal: AbortSignal,
): Promise<void> {
  if (pid !== undefined && !canSeeSockets()) return waitFor(UNOBSERVED_START_MS, signal)
  while (!signal.aborted) {
    const sockets = await (pid === undefined ? remoteSockets(member) : listenersOf(pid))
    // Members on one host may share a port if each has an address such as 127.0.0.2.
    const isOthers = (host: string): boolean =>
      [host, member.host].every((one) => one.startsWith('127.0.0.')) &&
      host !== member.host &&
      member.host !== LOCALHOST
    if (
      sockets.some(
        ({ isListening, host, port }) => isListening && port === member.port && !isOthers(host),
      )
    )
      return
    if (pid !== undefined && choosesPort && member.port >= EPHEMERAL_PORT_MIN) {
      const members = [{ address: member.address, process: { pid } }]
      const [own] = await readMemberSockets(members, { hasHighPorts: true })
      if (own?.listening.some(({ port }) => port >= EPHEMERAL_PORT_MIN)) return
    }
    await waitFor(pid === undefined ? POLL_MS.remote : POLL_MS.local, signal)
  }
}

async function remoteSockets({ exec }: RunningMember): Promise<BoundSocket[]> {
  // The member's own exit reports a host that is lost.
  const tables = await exec(['/bin/sh', '-c', PRINT_TABLES]).catch(() => '')
  const [udp = '', tcp = ''] = tables.split('TCP\n')
  return [...socketsIn(udp, 'udp'), ...socketsIn(tcp, 'tcp')]
}
