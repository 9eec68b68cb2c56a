/** Finds where members listen that choose their ports themselves, by starting them and reading their sockets. */
import { portOf } from '../../../analysis/readers/packets/address.ts'
import { waitFor } from '../../machine/wait.ts'
import { LOCALHOST } from '../../network/lan.ts'
import type { MemberProgram } from '../../subjects/implementation.ts'
import { commandsIn, membersMaxOf } from '../../subjects/typed-commands.ts'
import {
  EPHEMERAL_PORT_MIN,
  type MemberSockets,
  readMemberSockets,
} from '../members/member-sockets.ts'
import { READY_DEADLINE_MS } from '../processes/launched-process.ts'
import type { ProcessCluster } from '../processes/process-cluster.ts'
import type { Slot } from '../processes/slot.ts'
import type { Recipe } from './recipe.ts'

type Socket = MemberSockets['listening'][number]

const POLL_MS = 100
/** A member may open a port for its API before that for gossip. */
const FURTHER_PORTS_MS = 1000
/** A high port may be one that the kernel chose for a launcher or a client, so it counts only if no other follows. */
const HIGH_PORT_MS = 3000

/** The program with members that are ready as soon as they start, because an empty line precedes their output. */
export function readyAtOnce(program: MemberProgram): MemberProgram {
  const { adapted } = program
  if (adapted === undefined) return program
  return {
    ...program,
    observed: undefined,
    adapted: { ...adapted, adapter: { ...adapted.adapter, ready: /^/, patterns: {} } },
    start(member) {
      const { file, args, ...place } = program.start(member)
      return { ...place, file: '/bin/sh', args: ['-c', 'echo; exec "$@"', 'sh', file, ...args] }
    },
  }
}

/**
 * Adds members to a cluster that has one: a member for each command, and another if the last command's port may depend on the member.
 * Returns their addresses, or undefined if one has exited or opened no port.
 */
export async function findAddresses(
  cluster: ProcessCluster,
  text: string,
  { place, ports }: Recipe,
  signal: AbortSignal,
): Promise<string[] | undefined> {
  const mayDiffer = membersMaxOf(text) === undefined && ports?.step !== 0
  const count = commandsIn(text).length + Number(mayDiffer)
  const addressesOf = async (slots: readonly Slot[]): Promise<string[]> => {
    await waitFor(FURTHER_PORTS_MS, signal)
    const sockets = await Promise.all(slots.map(gossipSocketOf))
    return sockets.flatMap((socket) => (socket ? [`${hostOf(socket)}:${socket.port}`] : []))
  }
  let seeds: string[] = []
  for (let index = 0; index < count; index++) {
    if (index > 0) await cluster.join({ seeds })
    // After a member with only a high port, no other is expected.
    const highMs = seeds.some((one) => portOf(one) >= EPHEMERAL_PORT_MIN) ? 0 : HIGH_PORT_MS
    if (!(await untilListening(cluster, highMs, signal))) return undefined
    if (index > 0) continue
    const [first = ''] = await addressesOf(cluster.slots)
    if (count === 1) seeds = first === '' ? [] : [first]
    else if (place === 'one-host') seeds = [first]
    else seeds = cluster.addresses.map((one) => one.replace(/\d+$/, String(portOf(first))))
  }
  const addresses = count === 1 ? seeds : await addressesOf(cluster.slots)
  signal.throwIfAborted()
  return cluster.brokenBy === undefined && addresses.length === count ? addresses : undefined
}

/** Waits for the newest member. */
async function untilListening(
  cluster: ProcessCluster,
  highMsMin: number,
  signal: AbortSignal,
): Promise<boolean> {
  let highMs = 0
  for (let leftMs = READY_DEADLINE_MS; leftMs > 0; leftMs -= POLL_MS) {
    await waitFor(POLL_MS, signal)
    signal.throwIfAborted()
    if (cluster.brokenBy !== undefined) return false
    const socket = await gossipSocketOf(cluster.slots.at(-1) as Slot)
    if (socket === undefined) continue
    highMs += POLL_MS
    if (socket.port < EPHEMERAL_PORT_MIN || highMs >= highMsMin) return true
  }
  return false
}

/**
 * The lowest UDP port, or else the lowest TCP port. Among high ports TCP comes first, because there a UDP socket may be a client's.
 * It only names the member: all its ports are reachable and captured.
 */
async function gossipSocketOf(slot: Slot): Promise<Socket | undefined> {
  const [sockets] = await readMemberSockets([slot], { hasHighPorts: true })
  const rankOf = ({ port, protocol }: Socket): number =>
    port < EPHEMERAL_PORT_MIN ? Number(protocol === 'tcp') : 2 + Number(protocol === 'udp')
  return sockets?.listening.toSorted((a, b) => rankOf(a) - rankOf(b) || a.port - b.port)[0]
}

/** Members on one host may share a port if each has an address such as 127.0.0.2. */
function hostOf({ host }: Socket): string {
  return host.startsWith('127.0.0.') ? host : LOCALHOST
}
