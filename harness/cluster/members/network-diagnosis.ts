/** Explains from their sockets and packets why members do not reach each other. `doctor` and every cluster use it. */
import { isLoopback } from '../../../analysis/readers/member-labels.ts'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import { UNKNOWN_MEMBER } from '../../../analysis/records/traffic.ts'
import type { Contacts } from '../../network/messages.ts'
import type { MemberSockets } from './member-sockets.ts'

export type NetworkProblem = {
  readonly kind: 'binds-localhost' | 'dials-localhost' | 'other-port' | 'silent'
  /** A sentence without its full stop. */
  readonly cause: string
  readonly remedy: string
}

export type NetworkEvidence = {
  readonly sockets: readonly MemberSockets[]
  /** Empty if the packets are not captured. */
  readonly contacts: readonly Contacts[]
  /** The adapter polls the members or tells them to join, and does so over their loopback. */
  readonly isCalledLocally: boolean
}

const USE_LOOPBACK =
  "Run them on one loopback, with a port each: pass --network loopback, or set network: 'loopback' in the adapter."
export const NO_GATEWAY =
  'The virtual network has no DNS and no gateway, so host names and outside addresses fail at once.'

/** Undefined if all members send, or if the evidence does not show why one does not. */
export function diagnoseNetwork(evidence: NetworkEvidence): NetworkProblem | undefined {
  if (doAllSend(evidence)) return undefined
  return (
    localhostBinding(evidence.sockets) ??
    localhostDialling(evidence) ??
    otherPort(evidence.sockets) ??
    silence(evidence)
  )
}

/** Whether every member has sent a packet to another. Undefined if the packets are not captured. */
export function doAllSend(evidence: NetworkEvidence): boolean | undefined {
  const { sockets, contacts } = evidence
  if (contacts.length === 0 || sockets.length === 0) return undefined
  return sockets.length > 1 && silentMembers(evidence).length === 0
}

/** Those that have sent no packet to another member. On one host, a packet whose sender is unknown may be anybody's. */
export function silentMembers({ sockets, contacts }: NetworkEvidence): string[] {
  const sendersTo = contacts.filter(({ peers }) => peers.some((peer) => peer !== UNKNOWN_MEMBER))
  const senders = new Set(sendersTo.map(({ host }) => host))
  if (senders.has(UNKNOWN_MEMBER)) return []
  return sockets
    .map(({ address }) => address)
    .filter((address) => !senders.has(address) && !senders.has(hostOf(address)))
}

/** The members have a host each, but listen where only that host can reach them. */
export function localhostBinding(sockets: readonly MemberSockets[]): NetworkProblem | undefined {
  const gossipSockets = sockets.filter(hasOwnHost).flatMap((member) => {
    const atOwnPort = member.listening.filter(({ port }) => port === portOf(member.address))
    return atOwnPort.length > 0 ? atOwnPort : member.listening
  })
  const [first] = gossipSockets
  if (first === undefined || !gossipSockets.every(({ host }) => isLoopback(host))) return undefined
  return {
    kind: 'binds-localhost',
    cause: `The members listen on ${first.host}`,
    remedy: USE_LOOPBACK,
  }
}

/** Like `localhostBinding`, but only if waiting cannot help. */
export function unreachableBinding(sockets: readonly MemberSockets[]): NetworkProblem | undefined {
  return sockets.length > 1 && sockets.every(isUnreachable) ? localhostBinding(sockets) : undefined
}

/**
 * The member has bound its port, and no other host can reach any of its sockets. Without that port, a socket may be for
 * administration, and the one for gossip still to come.
 */
function isUnreachable(member: MemberSockets): boolean {
  const isLocal = member.listening.every(({ host }) => isLoopback(host))
  return hasOwnHost(member) && hasBoundPort(member) && isLocal
}

export function hasBoundPort({ address, listening }: MemberSockets): boolean {
  return listening.some(({ port }) => port === portOf(address))
}

/** The members have a host each, and one sends packets, but none leaves its host. */
function localhostDialling(evidence: NetworkEvidence): NetworkProblem | undefined {
  const { sockets, contacts, isCalledLocally } = evidence
  const sendsOnlyToItself = (member: MemberSockets): boolean =>
    (member.loopbackPackets ?? 0) > 0 && !hasReachedPeer(member, contacts)
  if (isCalledLocally || sockets.length < 2 || !sockets.some(sendsOnlyToItself)) return undefined
  const cause = 'The members send to localhost instead of to their peers'
  return { kind: 'dials-localhost', cause, remedy: USE_LOOPBACK }
}

export function otherPort(sockets: readonly MemberSockets[]): NetworkProblem | undefined {
  const [first] = sockets
  const ports = [...new Set(first?.listening.map(({ port }) => port))].sort((a, b) => a - b)
  if (first === undefined || ports.length === 0 || ports.includes(portOf(first.address)))
    return undefined
  return {
    kind: 'other-port',
    cause: `${first.address} listens on port ${ports.join(' and ')} instead of ${portOf(first.address)}`,
    remedy: `Pass it {port} or {address}. If it chooses its ports itself, set the adapter's port or ports, or give the first one as --base-port ${ports[0]}.`,
  }
}

function silence(evidence: NetworkEvidence): NetworkProblem | undefined {
  const { sockets, contacts } = evidence
  const hasSent = contacts.some(({ peers, unknown }) => peers.length + unknown.length > 0)
  if (hasSent || sockets.length < 2 || doAllSend(evidence) === undefined) return undefined
  const otherCauses = sockets.some(hasOwnHost)
    ? ` ${NO_GATEWAY} If the program tells its peers apart by their ports alone, pass --network loopback.`
    : " If its seed is fixed in the program, name it in the command, as in 'env SEED=127.0.0.1:3000 ./mine {port}', or set the adapter's ports."
  return {
    kind: 'silent',
    cause: 'No member sent a packet to another',
    remedy: `Check that the program joins through its seeds.${otherCauses}`,
  }
}

function hasReachedPeer({ address }: MemberSockets, contacts: readonly Contacts[]): boolean {
  return contacts.some(({ host, peers }) => host === hostOf(address) && peers.length > 0)
}

function hasOwnHost({ address }: MemberSockets): boolean {
  return !isLoopback(hostOf(address))
}
