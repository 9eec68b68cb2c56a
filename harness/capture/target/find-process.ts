/**
 * Finds the process that is bound to an address. If several sockets have the port, an exact match takes precedence
 * over a wildcard, as it does when a datagram arrives. If this network namespace has no match, the others are
 * searched, such as those of containers. A host in one of swimbench's virtual networks is found only by its address.
 */

import { isWildcard } from '../../../analysis/readers/member-labels.ts'
import { endedMeanwhile } from '../../cluster/attach-instrument.ts'
import { UserError } from '../../machine/errors.ts'
import { refuse } from '../../machine/option.ts'
import {
  boundSockets,
  type Holder,
  hasAddress,
  heldBy,
  holdersOf,
  listenersOf,
  type OtherNetwork,
  otherNetworks,
} from '../../machine/port-owner.ts'
import { canInspectProcess, type ProcessInfo, readProcess } from '../../machine/process-info.ts'
import { rootAdvice } from '../../machine/rights/this-process.ts'
import { addressOf, type BoundSocket } from '../../machine/socket-table.ts'
import { isLoopback, type TargetAddress } from './target-address.ts'

export type FoundProcess = ProcessInfo & { readonly address: string | undefined }

const SHOWN_MAX = 5

/** The owner of `targetAddress`; undefined when nothing is bound there. */
export async function findByAddress(
  targetAddress: TargetAddress,
): Promise<FoundProcess | undefined> {
  const sockets = await findSockets(targetAddress)
  if (sockets.length === 0) return undefined
  const holders = await holdersOf(sockets)
  const ownedInodes = new Set(holders.flatMap((holder) => holder.sockets.map(({ inode }) => inode)))
  const ownerlessSocket = sockets.find(({ inode }) => !ownedInodes.has(inode))
  const [holder] = holders
  if (holder === undefined || ownerlessSocket !== undefined) {
    // A socket without a visible owner belongs to another user, or its process has just exited. If the socket is still
    // there on a second lookup, it belongs to another user.
    const remaining = ownerlessSocket === undefined ? [] : await findSockets(targetAddress)
    const foreign = remaining.find(({ inode }) => inode === ownerlessSocket?.inode)
    if (foreign !== undefined) throw otherUserError(foreign)
    if (holder === undefined) return undefined
  }
  if (holders.length > 1) refuseSeveralOwners(targetAddress, holders)
  const info = readProcess(holder.pid)
  if (info === undefined) return undefined
  requireInspectable(info)
  const { host, port } = targetAddress
  const isNamed = host !== undefined && !isLoopback(host)
  return { ...info, address: isNamed ? addressOf({ host, port }) : addressAmong(holder.sockets) }
}

/** The process `pid`. If an address is given too, the process has to be bound to it. */
export async function findByPid(
  pid: number,
  targetAddress: TargetAddress | undefined,
): Promise<FoundProcess> {
  const info = readProcess(pid)
  if (info === undefined || info.isZombie) {
    throw new UserError(
      info === undefined ? `there is no process ${pid}` : `process ${pid} has already exited`,
      { suggestion: 'List processes with ps -e, or pass an address such as :9000.' },
    )
  }
  requireInspectable(info)
  const listeningSockets = await heldBy(info.pid, await listenersOf(info.pid))
  if (targetAddress === undefined) return { ...info, address: addressAmong(listeningSockets) }
  const matchingSockets = socketsAt(listeningSockets, targetAddress)
  if (matchingSockets.length > 0) return { ...info, address: addressAmong(matchingSockets) }
  const bound = [...new Set(listeningSockets.map(addressOf))].slice(0, SHOWN_MAX).join(', ')
  refuse(
    `process ${pid} is not bound to ${describe(targetAddress)}`,
    bound === '' ? 'Omit the address.' : `It is bound to ${bound}. Use that address, or omit it.`,
  )
}

async function findSockets(targetAddress: TargetAddress): Promise<BoundSocket[]> {
  const { host } = targetAddress
  const localSockets = socketsAt(await boundSockets(), targetAddress)
  const isLocal =
    host === undefined
      ? localSockets.length > 0
      : isLoopback(host) || (await hasAddress('self', host))
  if (isLocal) return localSockets
  const networks = await otherNetworks()
  const socketsOf = async (some: readonly OtherNetwork[]): Promise<BoundSocket[]> => {
    const tables = await Promise.all(some.map(({ pid }) => boundSockets(pid)))
    return tables.flatMap((table) => socketsAt(table, targetAddress))
  }
  const owns = await Promise.all(
    networks.map(({ pid }) => host !== undefined && hasAddress(pid, host)),
  )
  if (owns.includes(true)) return socketsOf(networks.filter((_, index) => owns[index]))
  // An IPv6 address, or one that is translated on its way here, may still reach any wildcard socket.
  return localSockets.length > 0
    ? localSockets
    : socketsOf(networks.filter(({ isVirtual }) => !isVirtual))
}

/** Sockets that a datagram or a connection to `targetAddress` could reach. */
function socketsAt(sockets: readonly BoundSocket[], targetAddress: TargetAddress): BoundSocket[] {
  const socketsOnPort = sockets.filter(
    ({ port, isListening }) => port === targetAddress.port && isListening,
  )
  const { host } = targetAddress
  if (host === undefined) return socketsOnPort
  // An IPv6 wildcard accepts IPv4 too, unless IPV6_V6ONLY is set, which the socket tables do not show.
  const byPrecedence = host.includes(':') ? [host, '::'] : [host, '0.0.0.0', '::']
  const best = byPrecedence.find((bound) => socketsOnPort.some((one) => one.host === bound))
  return socketsOnPort.filter((one) => one.host === best)
}

/** The address to show for the process: that of a datagram socket if it has one, and never a wildcard. */
function addressAmong(sockets: readonly BoundSocket[]): string | undefined {
  const datagrams = sockets.filter(({ protocol }) => protocol === 'udp')
  const candidates = datagrams.length > 0 ? datagrams : sockets
  const addresses = new Set(
    candidates.map(({ host, port }) => {
      const reachable = isWildcard(host) ? (host === '::' ? '::1' : '127.0.0.1') : host
      return addressOf({ host: reachable, port })
    }),
  )
  const [only] = addresses
  return addresses.size === 1 ? only : undefined
}

function requireInspectable({ pid, uid }: ProcessInfo): void {
  if (canInspectProcess(pid)) return
  // The process may have exited since it was found.
  if (readProcess(pid) === undefined) throw endedMeanwhile(pid)
  throw new UserError(`no permission to inspect process ${pid}, which belongs to user ${uid}`, {
    suggestion: rootAdvice(),
  })
}

function otherUserError(socket: BoundSocket): UserError {
  const what = `${addressOf(socket)} (${socket.protocol})`
  return new UserError(
    `${what} is bound by a process of user ${socket.uid}, which you lack permission to inspect`,
    { suggestion: rootAdvice() },
  )
}

function refuseSeveralOwners(targetAddress: TargetAddress, holders: readonly Holder[]): never {
  const descriptions = holders.slice(0, SHOWN_MAX).map(({ pid, command, sockets }) => {
    const bound = sockets.map((one) => `${one.protocol} ${addressOf(one)}`)
    return `pid ${pid} (${[...new Set(bound)].join(', ')}: ${command})`
  })
  const more = holders.length > SHOWN_MAX ? ` and ${holders.length - SHOWN_MAX} more` : ''
  refuse(
    `${describe(targetAddress)} is bound by ${holders.length} processes: ${descriptions.join('; ')}${more}`,
    `Select one, for example: --pid ${holders[0]?.pid}`,
  )
}

function describe({ host, port }: TargetAddress): string {
  return host === undefined ? `port ${port}` : addressOf({ host, port })
}
