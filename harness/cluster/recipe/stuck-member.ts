/**
 * Notices a member that will not bind its port, long before its deadline. One that is merely slow to start is busy, or has neither
 * opened another port nor called anybody in vain. The search goes back to its row if no other works, so a mistake costs only time.
 */
import { isRunnable, readText } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { waitFor } from '../../machine/wait.ts'
import {
  EPHEMERAL_PORT_MIN,
  type MemberSockets,
  readMemberSockets,
} from '../members/member-sockets.ts'
import { hasBoundPort } from '../members/network-diagnosis.ts'
import type { LaunchedProcess } from '../processes/launched-process.ts'

const POLL_MS = 100
/** The number of readings at which the member must be asleep. It may open a port for its API well before that for gossip. */
const ASLEEP_READINGS = { waits: 15, elsewhere: 30 }

/** Undefined once the member has bound its port, is ready or has ended. */
export async function watchStart(
  process: LaunchedProcess,
  signal: AbortSignal,
): Promise<'waits' | 'elsewhere' | undefined> {
  const members = process.addresses.map((address) => ({ address, process }))
  const hasRefusedCall = watchRefusals(process.pid)
  const asleep = { waits: 0, elsewhere: 0 }
  for (;;) {
    await waitFor(POLL_MS, signal)
    const [sockets] = await readMemberSockets(members, { hasHighPorts: true })
    if (signal.aborted || process.condition !== 'starting' || !sockets || hasBoundPort(sockets))
      return undefined
    if (pidsOfTree(process.pid).some(isRunnable)) continue
    // Only the first member's seed can be missing, and only its calls are the first in their namespace.
    if (process.number === 0 && hasRefusedCall()) asleep.waits++
    else if (sockets.listening.some(isForServer)) asleep.elsewhere++
    for (const kind of ['waits', 'elsewhere'] as const)
      if (asleep[kind] >= ASLEEP_READINGS[kind]) return kind
  }
}

function isForServer({ protocol, port }: MemberSockets['listening'][number]): boolean {
  return protocol === 'tcp' || port < EPHEMERAL_PORT_MIN
}

/** A network namespace that was made for the cluster starts with no refusals. Ours has those of other programs. */
function watchRefusals(pid: number): () => boolean {
  const oursBefore = refusalsIn('self')
  return () => {
    const count = refusalsIn(pid)
    return count > (count === refusalsIn('self') ? oursBefore : 0)
  }
}

/** The datagrams and connections that found no listener, in the network namespace of a process. */
function refusalsIn(pid: number | 'self'): number {
  const rows = readText(`/proc/${pid}/net/snmp`)
    .split('\n')
    .map((line) => line.split(' '))
  const counter = (protocol: string, name: string): number => {
    const [names = [], values = []] = rows.filter(([first]) => first === protocol)
    return Number(values[names.indexOf(name)] ?? 0)
  }
  return counter('Udp:', 'NoPorts') + counter('Tcp:', 'AttemptFails')
}
