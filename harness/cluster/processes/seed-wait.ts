/**
 * Notices a first member that waits for its seed, which is itself, before it binds its port. A member that is merely slow to start
 * is busy, or has called nobody in vain. One that waits for its seed is asleep, and the kernel has refused its calls.
 */
import { isRunnable, readText } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import { waitFor } from '../../machine/wait.ts'
import { readMemberSockets } from '../members/member-sockets.ts'
import { hasBoundPort } from '../members/network-diagnosis.ts'
import type { ClusterOptions } from './cluster-options.ts'
import type { LaunchedProcess } from './launched-process.ts'

const POLL_MS = 100
/** The number of readings, after a refused call, at which the member must be asleep. */
const ASLEEP_READINGS = 15

/** Returns when the member has bound its port, `ready` has settled, or the cluster has to start again. */
export async function watchSeedWait(
  process: LaunchedProcess,
  ready: Promise<void>,
  { program: { observed }, isRemote }: Pick<ClusterOptions, 'program' | 'isRemote'>,
): Promise<void> {
  if (isRemote || !observed?.canStartAgain || !observed.seeds.mayGiveUpWait) return
  const members = process.addresses.map((address) => ({ address, process }))
  const settled = new AbortController()
  const settle = (): void => settled.abort()
  ready.then(settle, settle)
  const hasRefusedCall = watchRefusals(process.pid)
  for (let asleep = 0; asleep < ASLEEP_READINGS; ) {
    await waitFor(POLL_MS, settled.signal)
    const isBound = (await readMemberSockets(members)).some(hasBoundPort)
    if (isBound || settled.signal.aborted || observed.hasEvents) return
    if (hasRefusedCall() && !pidsOfTree(process.pid).some(isRunnable)) asleep++
  }
  observed.noteRefusal({ kind: 'waited' })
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
