/** Advice for a cluster that has not converged, from what its members sent. */

import { hostOf } from '../../../analysis/readers/packets/address.ts'
import type { Contacts } from '../../network/messages.ts'
import { formatMembers } from './describe-views.ts'
import { NO_GATEWAY } from './network-diagnosis.ts'
import type { MemberViews } from './views.ts'

/** Undefined if the packets show no more than the views do. */
export function trafficAdvice(
  contacts: readonly Contacts[],
  views: Pick<MemberViews, 'of'>,
  members: readonly string[],
): string | undefined {
  const peers = new Map(contacts.map(({ host, peers }) => [host, new Set(peers)]))
  const hasSent = (from: string, to: string): boolean =>
    peers.get(hostOf(from))?.has(hostOf(to)) === true
  const pairs = members.flatMap((from) =>
    members.filter((to) => to !== from).map((to) => [from, to] as const),
  )
  const unseen = pairs.filter(([from, to]) => views.of(from, to)?.state !== 'alive')
  const hasNoViews = unseen.length === pairs.length

  // A member's own port is also closed for a moment while it starts.
  const isOfMember = (port: string): boolean =>
    members.some((member) => port.endsWith(` ${member}`))
  const closed = contacts
    .flatMap(({ closed }) => closed)
    .filter((port) => hasNoViews || !isOfMember(port))
  const unknown = [...new Set(contacts.flatMap(({ unknown }) => unknown))]
  const misdirected = [
    closed.length > 0 && `${formatMembers(closed)}, where nothing was listening`,
    unknown.length > 0 && `${formatMembers(unknown)}, where there is no member`,
  ].filter((part) => part !== false)
  if (misdirected.length > 0) {
    const mayHaveBeenEarly = unknown.length === 0 && closed.every(isOfMember)
    const otherwise = mayHaveBeenEarly
      ? ' If that member was only still starting, check that all have the same cluster name and key.'
      : ''
    return `Members sent packets to ${misdirected.join(', and to ')}. Check that they listen on and advertise {address}, and that they use the address and port of their seeds.${otherwise}`
  }
  const silent = members.filter((from) => !members.some((to) => hasSent(from, to)))
  if (silent.length === members.length) {
    return `No member sent a packet to another. Check that the program joins through its seeds. ${NO_GATEWAY}`
  }
  const mute = silent.filter((to) => members.some((from) => hasSent(from, to)))
  if (mute.length > 0) {
    return `${formatMembers(mute)} received packets but sent none. Check the output for errors, and that all members have the same cluster name and key.`
  }
  if (silent.length > 0) {
    return `${formatMembers(silent)} sent no packet to another member. Check the output for a failed join. ${NO_GATEWAY}`
  }
  const unreported = unseen.filter(([from, to]) => hasSent(from, to) && hasSent(to, from))
  const [[from, to] = []] = unreported
  if (from === undefined || unreported.length < unseen.length / 2) return undefined
  return `${from} exchanged packets with ${to}, but does not report it as alive. Check that the member events, or the adapter's patterns or poll, name each peer by that address, and that the members accept each other's cluster name and key.`
}
