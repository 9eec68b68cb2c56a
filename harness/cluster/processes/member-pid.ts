/** Finds the process that is the member, which may be a descendant of the command that started it. */
import { plural } from '../../../analysis/formatting/format.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { heldBy, listenersOf } from '../../machine/port-owner.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'

/** A member that runs on this machine and is already listening. */
type Listening = { readonly address: string; readonly process: { readonly pid: number } }

/**
 * Returns the process that holds the gossip port. If several do, it is the youngest, because a wrapper that opened the
 * port has passed it on. Undefined if the holder is outside the process tree that swimbench signals and samples.
 */
export async function memberPid({ address, process }: Listening): Promise<number | undefined> {
  const port = Number(address.split(':').at(-1))
  const bound = await listenersOf(process.pid)
  const sockets = bound.filter((one) => one.port === port)
  for (const pid of pidsOfTree(process.pid).toReversed()) {
    // A program may choose its port itself.
    if ((await heldBy(pid, sockets.length > 0 ? sockets : bound)).length > 0) return pid
  }
  return sockets.length === 0 ? process.pid : undefined
}

/** Warns of members whose gossip port is held outside their process tree. */
export async function unreachedMembers(members: readonly Listening[]): Promise<Finding[]> {
  // Socket tables are expensive to read, and all members except the seed are started in the same way.
  if ((await countUnreached([...members.slice(0, 1), ...members.slice(-1)])) === 0) return []
  return [unreachedWarning(await countUnreached(members))]
}

export function unreachedWarning(count: number): Finding {
  return {
    code: 'members-unreached',
    message: `the gossip port of ${plural(count, 'member')} belongs to a process that swimbench did not start or cannot inspect`,
    advice:
      'Start the program directly or from a wrapper script, not through a daemon (docker run) or as another user.',
  }
}

async function countUnreached(members: readonly Listening[]): Promise<number> {
  let count = 0
  for (const member of members) if ((await memberPid(member)) === undefined) count++
  return count
}
