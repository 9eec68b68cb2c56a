/** Reads from /proc where a local member listens, and how many packets have crossed the loopback of its network. */
import { readlink } from 'node:fs/promises'
import { isLoopback } from '../../../analysis/diagnosis/history/labels.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { boundSockets, heldBy } from '../../machine/port-owner.ts'
import { readText } from '../../machine/process-info.ts'
import { pidsOfTree } from '../../machine/process-tree.ts'
import type { BoundSocket } from '../../machine/socket-table.ts'

export type MemberSockets = {
  readonly address: string
  /** Without the sockets on ephemeral ports, which belong to clients. */
  readonly listening: readonly Pick<BoundSocket, 'protocol' | 'host' | 'port'>[]
  /** Undefined if that is this machine's loopback, which other programs use too. */
  readonly loopbackPackets: number | undefined
}

type Member = { readonly address: string; readonly process: { readonly pid: number } }

const EPHEMERAL_PORT_MIN = 32_768
/** Socket tables are expensive to read, and all members except the seed are started in the same way. */
const MEMBERS_READ_MAX = 4

/** Leaves out the members that have exited. Without /proc, that is all of them. */
export async function readMemberSockets(members: readonly Member[]): Promise<MemberSockets[]> {
  const readings = await Promise.all(members.slice(0, MEMBERS_READ_MAX).map(readSockets))
  return readings.filter((one) => one !== undefined)
}

async function readSockets({ address, process }: Member): Promise<MemberSockets | undefined> {
  const [namespace, ownNamespace] = await Promise.all(
    [process.pid, 'self'].map((pid) => readlink(`/proc/${pid}/ns/net`).catch(() => undefined)),
  )
  if (namespace === undefined) return undefined
  const inNetwork = (await boundSockets(process.pid)).filter(
    ({ isListening, port }) =>
      isListening && (port < EPHEMERAL_PORT_MIN || port === portOf(address)),
  )
  const listening = isLoopback(hostOf(address))
    ? (await Promise.all(pidsOfTree(process.pid).map((pid) => heldBy(pid, inNetwork)))).flat()
    : inNetwork
  // The first two columns are the bytes and packets that the interface has received.
  const packets = /^\s*lo:\s*\d+\s+(\d+)/m.exec(readText(`/proc/${process.pid}/net/dev`))?.[1]
  const loopbackPackets = namespace === ownNamespace ? undefined : Number(packets ?? 0)
  return { address, listening, loopbackPackets }
}
