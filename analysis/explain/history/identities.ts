/** Decides which names, ids, addresses and log labels belong to the same member. */

import {
  hostOf,
  isGeneratedId,
  isWildcard,
  parseAddress,
  phrasesIn,
  withoutRandomSuffix,
} from '../../readers/member-labels.ts'
import { UNKNOWN_WRITER } from '../../records/observation.ts'
import type { Event, Signal } from '../model/event.ts'
import { ownJoinsIn } from './anonymous-writers.ts'
import { append, compareText, hasPurpose } from './events.ts'

const TIMEOUTS: readonly Signal[] = ['stream:stalled', 'stream:connect-timeout']
/**
 * Two lines this close together are about the same probe. This is less than the shortest default probe interval, after
 * which the next probe could fail.
 */
const SAME_PROBE_S = 0.5

export class Identities {
  /** A union-find forest over all labels. */
  readonly #parents = new Map<string, string>()
  /** By address: the names that used it, and since when. */
  readonly #namesByAddress = new Map<string, Map<string, number>>()
  /** By log label: the name that its writer gives itself. A label may equal another member's name. */
  readonly #writers = new Map<string, string>()
  readonly #datacenters = new Set<string>()
  readonly #wanNames = new Set<string>()
  readonly #subjects = new Set<string>()
  /** By log label: the members that its writer failed to reach, which therefore cannot be the writer. */
  readonly #probed = new Map<string, Set<string>>()
  readonly #members = new Map<string, string>()
  readonly #aliases = new Map<string, string[]>()
  /** Addresses that passed from one member to another: the owners, oldest first. */
  readonly #reusedAddresses = new Map<string, [name: string, sinceS: number][]>()

  /** `hasRandomSuffixes`: the product names each process after its pod, plus a new random suffix at each start. */
  constructor(events: readonly Event[], hasRandomSuffixes: boolean) {
    for (const event of events) if (event.signal === 'self') this.#learnSelf(event)
    for (const [label, name] of ownJoinsIn(events))
      if (!this.#writers.has(label)) this.#writers.set(label, name)
    for (const event of events) this.#learn(event)
    this.#learnFromProbes(events)
    this.#mergeWanNames()
    if (hasRandomSuffixes) this.#mergeRestarts()
    this.#mergeLogLabels()
    this.#mergeNamesWithAddresses()
    this.#mergeByHost()
    this.#chooseNames(events.some(({ traits }) => traits.isLogged))
  }

  /** Returns the member that a name or address referred to at the given time. */
  memberOf(label: string, atS = Number.POSITIVE_INFINITY): string {
    const owners = this.#reusedAddresses.get(label)
    const [owner = label] = owners?.findLast(([, sinceS]) => sinceS <= atS) ?? owners?.[0] ?? []
    return this.#members.get(owner) ?? this.#members.get(this.#writers.get(owner) ?? '') ?? owner
  }

  /** Returns the member that wrote the log with this label. */
  writerOf(label: string, atS?: number): string {
    return this.memberOf(this.#writers.get(label) ?? label, atS)
  }

  aliasesOf(member: string): readonly string[] {
    return this.#aliases.get(member) ?? []
  }

  /** The member's name, followed by its aliases. */
  labelsOf(member: string): string[] {
    return [member, ...this.aliasesOf(member)]
  }

  /** Records a log's writer that was inferred from the events. */
  assign(label: string, member: string): void {
    this.#members.set(label, member)
    append(this.#aliases, member, label)
  }

  #learnSelf({ observer, subject, traits, atS }: Event): void {
    if (traits.kind !== 'self') return
    if (traits.datacenter !== undefined) this.#datacenters.add(traits.datacenter)
    for (const name of [subject, traits.id]) {
      if (!name) continue
      this.#union(this.#writers.get(observer) ?? name, name)
      this.#writers.set(observer, name)
      this.#recordAddress(name, traits.address, atS)
    }
  }

  #learn({ observer, subject, traits, atS }: Event): void {
    const self = this.#writers.get(observer) ?? observer
    this.#root(self)
    this.#root(subject)
    this.#subjects.add(subject)
    const isNamesake = self.includes(subject) || subject.startsWith(`${self}.`)
    if ((traits.kind === 'suspicion' || traits.kind === 'probe') && isNamesake) {
      this.#probed.set(self, (this.#probed.get(self) ?? new Set<string>()).add(subject))
    }
    if (traits.isWan) this.#wanNames.add(subject)
    if (traits.kind === 'self') {
      for (const address of [traits.address, traits.bindAddress])
        this.#recordAddress(self, address, atS)
    } else if (traits.kind === 'name-conflict') {
      for (const address of traits.addresses) this.#recordAddress(subject || self, address, atS)
    } else if (traits.kind === 'advertises') this.#union(observer, subject)
    else if ('address' in traits) this.#recordAddress(subject, traits.address, atS)
  }

  /**
   * Links names to addresses in an excerpt without joins: a fallback ping, logged by address, times out just before its
   * probe's failure is logged by name.
   */
  #learnFromProbes(events: readonly Event[]): void {
    const hosts = new Set([...this.#namesByAddress.keys()].map(hostOf))
    const pings = new Map<string, Event>()
    for (const event of events) {
      const { signal, traits, observer, subject, atS } = event
      if (!traits.isLogged || observer === UNKNOWN_WRITER) continue
      if (TIMEOUTS.includes(signal) && hasPurpose(event, 'ping')) pings.set(observer, event)
      const ping = signal === 'suspicion' ? pings.get(observer) : undefined
      if (ping === undefined || !pings.delete(observer)) continue
      const isSameProbe =
        Math.abs(atS - ping.atS) <= SAME_PROBE_S && ping.traits.isWan === traits.isWan
      if (isSameProbe && parseAddress(ping.subject) && !hosts.has(hostOf(ping.subject)))
        this.#recordAddress(subject, ping.subject, atS)
    }
  }

  #recordAddress(name: string, address: string | undefined, atS: number): void {
    if (name === '' || name === UNKNOWN_WRITER || !address) return
    const sinceByName = this.#namesByAddress.get(address) ?? new Map<string, number>()
    if (sinceByName.size === 0 && isWildcard(hostOf(address))) return
    this.#root(address)
    this.#namesByAddress.set(
      address,
      sinceByName.set(name, Math.min(atS, sinceByName.get(name) ?? atS)),
    )
  }

  /** Merges a member's WAN name with its LAN name, such as `web1.dc1` with `web1`. */
  #mergeWanNames(): void {
    const names = [...this.#parents.keys()].filter((label) => parseAddress(label) === undefined)
    const hosts = new Map<string, string[]>()
    for (const [address, sinceByName] of this.#namesByAddress) {
      for (const name of sinceByName.keys()) append(hosts, name, hostOf(address))
    }
    const dottedNames = names.filter((name) => name.lastIndexOf('.') > 0)
    for (const [base, variants] of Map.groupBy(dottedNames, (name) =>
      name.replace(/\.[^.]*$/, ''),
    )) {
      if (!this.#parents.has(base)) continue
      for (const name of variants) {
        if (this.#probed.get(base)?.has(name)) continue
        const [variantHosts, baseHosts] = [hosts.get(name), hosts.get(base)]
        const suffix = name.slice(base.length + 1)
        const isLocal = this.#datacenters.size === 1 && this.#datacenters.has(suffix)
        const isOnlyVariant = variants.length === 1 && this.#datacenters.size === 0
        const isSame =
          variantHosts && baseHosts
            ? variantHosts.some((host) => baseHosts.includes(host))
            : isOnlyVariant
        if (isLocal || isSame) this.#union(name, base)
      }
    }
  }

  /** Merges names that differ only in their random suffix, unless they are the writers of different logs. */
  #mergeRestarts(): void {
    const logs = new Map([...this.#writers].map(([label, name]) => [this.#root(name), label]))
    const suffixedNames = [...this.#subjects].filter((name) => withoutRandomSuffix(name) !== name)
    for (const [pod, names] of Map.groupBy(suffixedNames, withoutRandomSuffix)) {
      const labels = new Set(names.flatMap((name) => logs.get(this.#root(name)) ?? []))
      if (names.length < 2 || labels.size > 1) continue
      this.#subjects.add(pod)
      for (const name of names) this.#union(name, pod)
    }
  }

  /**
   * Merges a log's label with a member name that it contains, for logs that never state their writer's name. Examples:
   * `consul-ash` or `ash.example.org` for the member `ash`, or the pod name `loki-2`.
   */
  #mergeLogLabels(): void {
    const namesByPod = Map.groupBy(this.#subjects, withoutRandomSuffix)
    for (const label of [...this.#parents.keys()]) {
      if (this.#subjects.has(label) || parseAddress(label) !== undefined) continue
      const name = phrasesIn(label).find(
        (phrase) => namesByPod.has(phrase) || this.#namesByAddress.has(phrase),
      )
      if (name === undefined || this.#probed.get(label)?.has(name)) continue
      for (const one of namesByPod.get(name) ?? [name]) this.#union(label, one)
    }
  }

  #mergeNamesWithAddresses(): void {
    for (const [address, sinceByName] of this.#namesByAddress) {
      const names = [...sinceByName.keys()]
      const stableNames = names.filter((name) => this.#subjects.has(name) && !isGeneratedId(name))
      const isOneMember =
        new Set(stableNames.map((name) => this.#root(name))).size <= 1 ||
        new Set(stableNames.map(withoutRandomSuffix)).size === 1
      if (isOneMember) for (const name of names) this.#union(name, address)
      else if (parseAddress(address)?.port !== undefined) {
        this.#reusedAddresses.set(
          address,
          [...sinceByName].sort(([, oneS], [, otherS]) => oneS - otherS),
        )
      }
    }
  }

  /** Merges the addresses on a host, with or without a port, if only one member runs on that host. */
  #mergeByHost(): void {
    const addresses = [...this.#parents.keys()].filter((label) => parseAddress(label))
    for (const [host, labels] of Map.groupBy(addresses, hostOf)) {
      const owners = labels.flatMap((label) => [...(this.#namesByAddress.get(label)?.keys() ?? [])])
      const namedOwners = owners.filter((name) => this.#subjects.has(name))
      const lanAddresses = labels.filter((label) => label !== host && !this.#isWanAddress(label))
      const count = (group: readonly string[]): number =>
        new Set(group.map((label) => this.#root(label))).size
      if (count(namedOwners) > 1 || count(lanAddresses) > 1) continue
      for (const label of labels) this.#union(label, labels[0] as string)
    }
  }

  #isWanAddress(label: string): boolean {
    return label.endsWith(':8302') || (this.#wanNames.has(label) && !label.endsWith(':4648'))
  }

  /** Chooses each member's display name: its address for captures and recorded runs, and its name for logs. */
  #chooseNames(prefersNames: boolean): void {
    for (const labels of Map.groupBy(this.#parents.keys(), (one) => this.#root(one)).values()) {
      const hosts = new Set(labels.flatMap((label) => parseAddress(label)?.host ?? []))
      const rank = (label: string): number => {
        const address = parseAddress(label)
        if (address !== undefined) return address.port === undefined ? 2 : 1
        if (isGeneratedId(label)) return 5
        if (!this.#subjects.has(label)) return 4
        return prefersNames || hosts.size > 1 ? 0 : 3
      }
      const [member = '', ...aliases] = labels.sort(
        (one, other) => rank(one) - rank(other) || compareText(one, other),
      )
      for (const label of labels) this.#members.set(label, member)
      this.#aliases.set(member, aliases)
    }
    // If a member has only an address and an id, list its log's label as the first alias: users recognize that label.
    for (const [label, id] of this.#writers) {
      if (isGeneratedId(id) && !this.#parents.has(label) && parseAddress(this.memberOf(id)))
        this.#aliases.get(this.memberOf(id))?.unshift(label)
    }
    for (const [address, sinceByName] of this.#namesByAddress) {
      for (const member of new Set([...sinceByName.keys()].map((name) => this.memberOf(name)))) {
        if (this.#members.get(address) !== member) append(this.#aliases, member, address)
      }
    }
  }

  #root(label: string): string {
    if (!this.#parents.has(label)) this.#parents.set(label, label)
    let current = label
    for (;;) {
      const parent = this.#parents.get(current) as string
      if (parent === current) return current
      this.#parents.set(current, this.#parents.get(parent) as string)
      current = parent
    }
  }

  #union(one: string, other: string): void {
    if (one !== '' && other !== '') this.#parents.set(this.#root(one), this.#root(other))
  }
}
