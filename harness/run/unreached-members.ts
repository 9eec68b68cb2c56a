/** Detects members that gossip from a process outside the tree that swimbench signals and samples. */
import { plural } from '../../analysis/formatting/format.ts'
import { MEMBERS_UNREACHED } from '../../analysis/metrics/record-warnings.ts'
import type { Warning } from '../../analysis/records/run-record.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import { boundSockets, heldBy } from '../machine/port-owner.ts'
import { pidsOfTree } from '../machine/process-tree.ts'

/** For members that run on this machine and are already listening. */
export async function unreachedMembers({
  pids,
  addresses,
}: Pick<Cluster, 'pids' | 'addresses'>): Promise<Warning[]> {
  const ports = new Set(addresses.map((address) => Number(address.split(':').at(-1))))
  let count = 0
  for (const pid of pids) if (await isPortHeldOutside(pid, ports)) count++
  if (count === 0) return []
  return [
    {
      code: MEMBERS_UNREACHED,
      message: `the gossip port of ${plural(count, 'member')} belongs to a process that swimbench did not start or cannot inspect`,
      advice:
        'Start the program directly or from a wrapper script, not through a daemon (docker run) or as another user.',
    },
  ]
}

async function isPortHeldOutside(rootPid: number, ports: ReadonlySet<number>): Promise<boolean> {
  const sockets = (await boundSockets(rootPid)).filter(({ port }) => ports.has(port))
  for (const pid of pidsOfTree(rootPid)) {
    if ((await heldBy(pid, sockets)).length > 0) return false
  }
  return sockets.length > 0
}
