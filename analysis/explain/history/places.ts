/** Finds the failure domains ("places") that members share: nodes, zones, datacenters and subnets. */

import ipaddr from 'ipaddr.js'
import { parseAddress } from '../../readers/member-labels.ts'
import type { Event } from '../model/event.ts'
import type { Place } from '../model/problem.ts'
import { append } from './events.ts'
import type { Identities } from './identities.ts'

/** Common prefix lengths come first: if several prefixes cover the same members, the first is the one reported. */
const IPV4_PREFIXES = [24, 16, 20, 22, 19, 18, 21, 23]
const IPV6_PREFIXES = [64, 48]
/** Matches the zone in a name such as `ingester-zone-a-0` or `web-eu-west-1b-3`. */
const ZONE_IN_NAME = /(?:^|[-.])(zone-[a-z\d]|[a-z]{2}-[a-z]+-\d[a-z])(?=$|[-.])/

/** Returns the failure domains that contain at least two members, but not the whole cluster. */
export function placesOf(
  members: ReadonlySet<string>,
  identities: Identities,
  events: readonly Event[],
): Place[] {
  const membersByPlace = new Map<string, string[]>()
  const add = (kind: Place['kind'], name: string | undefined, member: string): void => {
    if (name && members.has(member)) append(membersByPlace, `${kind} ${name}`, member)
  }
  const inWanPool = new Set<string>()
  for (const { traits, observer, subject } of events) {
    if (traits.kind === 'self') add('datacenter', traits.datacenter, observer)
    if (traits.isWan && traits.kind === 'membership') inWanPool.add(subject)
    if (traits.kind !== 'identity') continue
    for (const kind of ['node', 'zone', 'datacenter'] as const) add(kind, traits[kind], subject)
  }
  const hosts = [...members].flatMap((member) => {
    const labels = identities.labelsOf(member)
    for (const label of labels) add('zone', ZONE_IN_NAME.exec(label)?.[1], member)
    // In Consul's WAN pool and in Nomad, a name ends with the datacenter or region.
    if (inWanPool.has(member))
      for (const label of labels) add('datacenter', /\.([a-z][\w-]*)$/i.exec(label)?.[1], member)
    const memberHosts = new Set(labels.flatMap((label) => parseAddress(label)?.host ?? []))
    return [...memberHosts].map((host) => ({ member, host }))
  })
  for (const { member, host } of hosts) add('node', host, member)
  for (const [family, prefixes] of [
    [ipaddr.IPv4, IPV4_PREFIXES],
    [ipaddr.IPv6, IPV6_PREFIXES],
  ] as const) {
    // An address with a masked part is invalid, and its subnet unknown.
    const known = hosts.filter(({ host }) => family.isValid(host))
    for (const prefix of prefixes) {
      for (const { member, host } of known)
        add('subnet', `${family.networkAddressFromCIDR(`${host}/${prefix}`)}/${prefix}`, member)
    }
  }
  const kindOf = (key: string): Place['kind'] => key.slice(0, key.indexOf(' ')) as Place['kind']
  const placesByKind = Map.groupBy(membersByPlace.keys(), kindOf)
  const distinctPlaces = new Map<string, Place>()
  for (const [key, list] of membersByPlace) {
    const kind = kindOf(key)
    // If only one datacenter or zone is known, it probably also contains the members whose location is unknown.
    const isOnlyOfKind =
      kind !== 'node' && kind !== 'subnet' && placesByKind.get(kind)?.length === 1
    const placeMembers = new Set(isOnlyOfKind ? [] : list.sort())
    const signature = [kind, ...placeMembers].join('\n')
    const isDomain = placeMembers.size >= 2 && placeMembers.size < members.size
    if (!isDomain || distinctPlaces.has(signature)) continue
    distinctPlaces.set(signature, { kind, name: key.slice(kind.length + 1), members: placeMembers })
  }
  return [...distinctPlaces.values()]
}
