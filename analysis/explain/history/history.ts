/** The normalized input: all observations in time order, with one name per member, aligned clocks and no duplicates. */

import { isGeneratedId } from '../../readers/member-labels.ts'
import type { Product } from '../../records/observation.ts'
import { UNKNOWN_WRITER } from '../../records/observation.ts'
import type { SourceCoverage } from '../model/coverage.ts'
import type { Event, Signal, Span } from '../model/event.ts'
import type { Place } from '../model/problem.ts'
import type { Snapshot } from '../observation-store.ts'
import type { Profile } from '../products/profile.ts'
import { profileOf } from '../products/registry.ts'
import { matchWriters } from './anonymous-writers.ts'
import { type Clocks, clocksOf } from './clock-offsets.ts'
import { Configuration } from './configuration.ts'
import { probedAddresses, socketAddresses } from './dskit-addresses.ts'
import { byMember, compareText, during, overlaps, spanOf } from './events.ts'
import { Identities } from './identities.ts'
import { placesOf } from './places.ts'

type MutableEvent = { -readonly [Key in keyof Event]: Event[Key] }

/** Event kinds whose subject is a cluster member, and not just an address that was contacted. */
const MEMBER_KINDS = new Set([
  'membership',
  'suspicion',
  'refutation',
  'probe',
  'name-conflict',
  'listed',
  'terminated',
])
/** Sort order for events with the same timestamp, so that a cause comes before its effect. */
const ORDER: Partial<Record<Signal, number>> = {
  suspicion: 1,
  'membership:suspect': 2,
  'membership:dead': 3,
  'membership:gone': 4,
  'membership:left': 4,
  refutation: 5,
  'membership:alive': 6,
}

/** The longest that a probe can take. It takes several intervals when the member's local health is poor. */
export const PROBE_S_MAX = 10
const WAN_PROBE_S = 5

export class History {
  readonly events: readonly Event[]
  readonly identities: Identities
  readonly members = new Set<string>()
  /** Members whose own log is in the input. */
  readonly writers = new Set<string>()
  readonly products: ReadonlySet<Product>
  readonly profile: Profile
  /** By member: how many seconds its log's clock was ahead. Event times are already corrected for this. */
  readonly clockOffsets: ReadonlyMap<string, number>
  /** Members whose logs seem to use another clock, by an unknown amount. */
  readonly unalignedClocks: readonly string[]
  readonly span: Span
  /** False if no event has a timestamp. Times then only reflect the order of lines. */
  readonly isTimed: boolean
  /** Whether the input lists healthy members too, so that the size of the cluster is known. */
  readonly hasRoster: boolean
  /** Whether the probes of every member are known, as in a recorded run. */
  readonly hasAllProbes: boolean
  /** Whether a snap length cut packets short, so that suspicions and leaves may be missing. */
  readonly hasTruncatedPackets: boolean
  /** Looks up an event as it was read, before names and times were normalized. */
  readonly original: Snapshot['original']
  /** How many successful probes or connections each stored one represents. Above 1 if only a sample was kept. */
  readonly successWeight: number
  #configuration: Configuration | undefined
  #places: readonly Place[] | undefined
  #lifetimes: ReadonlyMap<string, Span> | undefined
  readonly #sources: readonly SourceCoverage[]
  readonly #byMember: ReadonlyMap<string, readonly Event[]>

  constructor(snapshot: Snapshot, sources: readonly SourceCoverage[]) {
    const { events, original, successWeight } = snapshot
    this.#sources = sources
    this.original = original
    this.successWeight = successWeight
    this.products = new Set(sources.flatMap(({ products }) => products))
    const profile = profileOf(this.products, writerNames(events))
    const isTcpOnly = events.some(({ traits }) => traits.kind === 'self' && traits.isTcpOnly)
    this.profile = isTcpOnly ? { ...profile, transport: 'tcp' } : profile
    const inferredIdentities =
      this.profile.transport === 'tcp'
        ? [...probedAddresses(events), ...socketAddresses(snapshot)]
        : []
    const labelled = inferredIdentities.length === 0 ? events : [...events, ...inferredIdentities]
    this.identities = new Identities(labelled, this.profile.hasRandomSuffix)
    this.isTimed = events.some(({ atS }) => !Number.isNaN(atS))
    this.#resolve(events)
    const unmatched = this.#matchWriters(events)
    const clocks = this.isTimed ? alignClocks(events) : undefined
    this.clockOffsets = clocks?.offsets ?? new Map()
    this.unalignedClocks = clocks?.unaligned ?? []
    this.events = dropDuplicates(events)
    this.#byMember = byMember(this.events)
    this.span = spanOfInput(this.events, this.clockOffsets.size === 0 ? sources : [])
    this.hasAllProbes =
      sources.some(({ unit }) => unit === 'rows') &&
      events.some(({ signal }) => signal === 'probe:acked')
    this.hasTruncatedPackets = sources.some(
      ({ unit, skipped }) => unit === 'packets' && (skipped['truncated'] ?? 0) > 0,
    )
    this.hasRoster = events.some(
      ({ signal, observer, subject }) =>
        signal === 'probe:acked' || (signal === 'membership:alive' && observer === subject),
    )
    for (const { observer, subject, traits } of this.events) {
      if (traits.isLogged && observer !== '') this.writers.add(observer)
      if (traits.isLogged) this.members.add(observer)
      if (MEMBER_KINDS.has(traits.kind)) this.members.add(observer).add(subject)
    }
    for (const label of ['', UNKNOWN_WRITER, ...unmatched]) this.members.delete(label)
  }

  /** Whether the only known member lists just itself. Any successful join then only reached its own address. */
  get isAlone(): boolean {
    return this.hasRoster && this.members.size === 1
  }

  get configuration(): Configuration {
    this.#configuration ??= new Configuration(this.events, this.profile)
    return this.#configuration
  }

  get places(): readonly Place[] {
    this.#places ??= placesOf(this.members, this.identities, this.events)
    return this.#places
  }

  /**
   * The members that were in the cluster during the span. Omits those that joined later or had left permanently, which
   * with autoscaling are most of the members in a long log.
   */
  membersDuring(span: Span): Set<string> {
    this.#lifetimes ??= new Map(
      [...this.members].map((member) => [member, this.lifetimeOf(member)]),
    )
    return new Set(
      [...this.#lifetimes].flatMap(([member, lifetime]) =>
        overlaps(lifetime, span) ? member : [],
      ),
    )
  }

  /** The span from a member's join to its last departure, as far as the input shows them. */
  lifetimeOf(member: string): Span {
    const events = this.of(member)
    const [first] = events
    const last = events.findLast(
      ({ subject, traits }) => subject === member && traits.kind === 'membership',
    )
    const hasJoined =
      first?.traits.isLogged && ['membership:alive', 'self', 'started'].includes(first.signal)
    const hasDeparted =
      last !== undefined && !['membership:alive', 'membership:suspect'].includes(last.signal)
    return {
      fromS: hasJoined && this.hasRoster ? first.atS : Number.NEGATIVE_INFINITY,
      toS: hasDeparted ? spanOf(events).toS : Number.POSITIVE_INFINITY,
    }
  }

  /** Events in which the member is the observer or the subject. */
  of(member: string, span?: Span): readonly Event[] {
    const events = this.#byMember.get(member) ?? []
    return span === undefined ? events : during(events, span)
  }

  /** Events in which the member is the subject. */
  about(member: string, span?: Span): Event[] {
    return this.of(member, span).filter(({ subject }) => subject === member)
  }

  /** Events that the member logged or sent. */
  by(member: string, span?: Span): Event[] {
    return this.of(member, span).filter(({ observer }) => observer === member)
  }

  /** The last time that the log of the event's writer covers. Other members' logs may end later. */
  endOfLog(event: Event): number {
    const { source } = this.original(event).ref
    const coverage = this.#sources.find((one) => one.source === source)
    const offsetS = this.clockOffsets.get(event.observer) ?? 0
    const last = this.of(event.observer).findLast(({ observer }) => observer === event.observer)
    return Math.max((coverage?.toS ?? Number.NEGATIVE_INFINITY) - offsetS, (last ?? event).atS)
  }

  /** Returns the log file from whose name the member's name was guessed, if no log line confirms the guess. */
  namesakeFile(member: string | undefined): string | undefined {
    if (member === undefined || !this.identities.aliasesOf(member).every(isGeneratedId))
      return undefined
    if (this.of(member).some(({ subject }) => subject === member)) return undefined
    return this.#sources.find(({ assumedWriter }) => assumedWriter === member)?.source
  }

  /**
   * Whether a suspicion is known to come from the observer's own failed probe. In a state sync, members also adopt the
   * suspicions of others as their own.
   */
  isFirstHand({ traits, observer, subject, atS }: Event): boolean {
    if (traits.isLogged) return traits.kind === 'suspicion'
    return this.of(observer, { fromS: atS - PROBE_S_MAX, toS: atS }).some(
      (event) =>
        event.subject === subject &&
        (event.signal === 'probe:failed' || event.signal === 'ping-req'),
    )
  }

  /** The default probe interval of the pool that the event belongs to. */
  probeIntervalS({ traits }: Event): number {
    return traits.isWan ? WAN_PROBE_S : this.profile.probeIntervalS
  }

  /**
   * Attributes logs to the members inferred as their writers. Returns the labels that remain unmatched and must not
   * count as additional members.
   */
  #matchWriters(events: MutableEvent[]): readonly string[] {
    const { members, unmatched } = matchWriters(events)
    if (members.size === 0) return unmatched
    for (const [label, member] of members) this.identities.assign(label, member)
    for (const event of events) event.observer = members.get(event.observer) ?? event.observer
    events.sort(compareEvents)
    return unmatched
  }

  #resolve(events: MutableEvent[]): void {
    const lastS = events.reduce((latest, { atS }) => (atS > latest ? atS : latest), 0)
    for (const event of events) {
      if (Number.isNaN(event.atS)) event.atS = lastS + (this.original(event).ref.line ?? 0)
      event.observer = this.identities.writerOf(event.observer, event.atS)
      event.subject = this.identities.memberOf(event.subject, event.atS)
    }
    events.sort(compareEvents)
  }
}

/** The labels of the logs, and the names that their writers state. */
function writerNames(events: readonly Event[]): string[] {
  const names = new Set<string>()
  for (const { signal, observer, subject } of events)
    names.add(signal === 'self' ? subject : observer)
  return [...names]
}

function alignClocks(events: MutableEvent[]): Clocks {
  const clocks = clocksOf(events)
  const { offsets } = clocks
  if (offsets.size === 0) return clocks
  for (const event of events) {
    if (event.traits.isLogged) event.atS -= offsets.get(event.observer) ?? 0
  }
  events.sort(compareEvents)
  return clocks
}

/** Works in place, to avoid copying a long list. */
function dropDuplicates(sorted: Event[]): Event[] {
  let keptCount = 0
  for (const event of sorted) {
    if (keptCount === 0 || compareEvents(sorted[keptCount - 1] as Event, event) !== 0)
      sorted[keptCount++] = event
  }
  sorted.length = keptCount
  return sorted
}

function compareEvents(one: Event, other: Event): number {
  return (
    one.atS - other.atS ||
    (ORDER[one.signal] ?? 0) - (ORDER[other.signal] ?? 0) ||
    compareText(one.signal, other.signal) ||
    compareText(one.observer, other.observer) ||
    compareText(one.subject, other.subject) ||
    (one.value ?? 0) - (other.value ?? 0) ||
    (one.traits === other.traits
      ? 0
      : compareText(JSON.stringify(one.traits), JSON.stringify(other.traits)))
  )
}

function spanOfInput(events: readonly Event[], sources: readonly SourceCoverage[]): Span {
  const isDated = ({ signal }: Event): boolean => signal !== 'self' && signal !== 'started'
  const timesS = [events.find(isDated)?.atS, events.findLast(isDated)?.atS]
    .concat(sources.flatMap(({ fromS, toS }) => [fromS, toS]))
    .filter((atS): atS is number => Number.isFinite(atS))
    .sort((one, other) => one - other)
  return { fromS: timesS[0] ?? 0, toS: timesS.at(-1) ?? 0 }
}
