/** Reads where a local member listens, and how many packets it has sent to its own host. */
import { isLoopback } from '../../../analysis/readers/member-labels.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { heldBy, listenersOf } from '../../machine/port-owner.ts'
import { readText } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import type { BoundSocket } from '../../machine/socket-table.ts'

export type MemberSockets = {
  readonly address: string
  /** The member's bound sockets, without those on ephemeral ports, which belong to clients. */
  readonly listening: readonly Pick<BoundSocket, 'protocol' | 'host' | 'port'>[]
  /** Undefined if the member shares its host with others. */
  readonly loopbackPackets: number | undefined
}

type Member = { readonly address: string; readonly process: { readonly pid: number } }

export const EPHEMERAL_PORT_MIN = 32_768
/** Socket tables are expensive to read, and all members except the seed are started in the same way. */
const MEMBERS_READ_MAX = 4

/** `hasHighPorts` adds the sockets on ephemeral ports that are not connected. */
export function readMemberSockets(
  members: readonly Member[],
  { hasHighPorts = false } = {},
): Promise<MemberSockets[]> {
  const read = members.slice(0, MEMBERS_READ_MAX).map((one) => readSockets(one, hasHighPorts))
  return Promise.all(read)
}

async function readSockets(
  { address, process }: Member,
  hasHighPorts: boolean,
): Promise<MemberSockets> {
  const inNetwork = (await listenersOf(process.pid)).filter(
    ({ port, peer }) =>
      port < EPHEMERAL_PORT_MIN || port === portOf(address) || (hasHighPorts && !peer),
  )
  if (isLoopback(hostOf(address))) {
    const held = await Promise.all(pidsOfTree(process.pid).map((pid) => heldBy(pid, inNetwork)))
    return { address, listening: held.flat(), loopbackPackets: undefined }
  }
  // The first two columns are the bytes and packets that the interface has received.
  const packets = /^\s*lo:\s*\d+\s+(\d+)/m.exec(readText(`/proc/${process.pid}/net/dev`))?.[1]
  return { address, listening: inNetwork, loopbackPackets: Number(packets ?? 0) }
}
