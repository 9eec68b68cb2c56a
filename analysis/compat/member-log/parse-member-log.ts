/** Builds the released `MemberLog` from log records. */
import { matchMessage, mayBeGossip } from '../../explain/logs/match-message.ts'
import type { Fact } from '../../explain/logs/products/message-table.ts'
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { unwrap } from '../../readers/logs/unwrap.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { longestSuspicionS, Suspicions } from './suspicions.ts'

export type MemberLog = {
  /** The name of the member that wrote the log, if the log states it. */
  readonly name: string | undefined
  /** In time order. The log's own member is `OWN`. `by` is empty if the log does not name the reporter. */
  readonly changes: readonly ViewChange[]
  /** The Consul datacenter, if the log states it. */
  readonly datacenter: string | undefined
  /** The times at which the member refuted a suspicion about itself, in order. */
  readonly objectedS: readonly number[]
  /** Addresses by name, for programs whose members get a new name at every start. */
  readonly addresses: ReadonlyMap<string, string>
  /** The successive ids by which peers knew the log's own member, if they differ from its name. */
  readonly ids: ReadonlySet<string>
  /** The peers that were reachable over TCP while UDP failed. */
  readonly withoutUdp: ReadonlySet<string>
  /** Failed attempts to reach peers, in time order. A member that fails to reach many is probably at fault itself. */
  readonly unreached: readonly Unreached[]
  /** Whether older changes were dropped to bound memory. */
  readonly isShortened: boolean
  /** Whether the log has any line at info level, which is the level at which suspicions are logged. */
  readonly hasInfo: boolean
  /** The number of lines about members. */
  readonly told: number
  /** The number of those lines that have no readable timestamp. */
  readonly untimed: number
  /** The number of departures for which the log cannot distinguish a graceful leave from a death that peers detected. */
  readonly unclear: number
}

export type Unreached = { readonly atS: number; readonly member: string }

/** The placeholder name for the member that wrote the log. */
export const OWN = '(this log)'

/** The `why` of a change that is inferred and not logged: a member survived a suspicion. */
const ASSUMED = 'assumed'

/** In a very long log only the latest changes are kept, because they show what is wrong now. */
const CHANGES_MAX = 2 ** 18
/** Bounds memory use. No real cluster has this many members. */
const NAMES_MAX = 100_000
const INFO = /\binfo\b/i

export class MemberLogParser {
  readonly #log = {
    name: undefined as string | undefined,
    datacenter: undefined as string | undefined,
    changes: [] as ViewChange[],
    objectedS: [] as number[],
    addresses: new Map<string, string>(),
    ids: new Set<string>(),
    withoutUdp: new Set<string>(),
    unreached: [] as Unreached[],
    isShortened: false,
    hasInfo: false,
    told: 0,
    untimed: 0,
    unclear: 0,
  }
  /** Member names by host, because some lines contain only an address. */
  readonly #namesByHost = new Map<string, string>()
  /** Whether the next member to join is the log's own. Nomad and Alertmanager do not state their name in any other way. */
  #hasStarted = false
  readonly #joinedMembers = new Set<string>()
  readonly #suspicions = new Suspicions((member, atS) =>
    this.#add(atS, 'alive', member, '', OWN, ASSUMED),
  )
  /** The name that the log states explicitly, as opposed to one inferred from the first join. */
  #statedName: string | undefined
  #lastS = 0

  /** Consumes the next line. Returns false if it is the first line of another member's log. */
  take(text: string, record: LogRecord = unwrap(text)): boolean {
    const event = mayBeGossip(text) ? memberEventOf(record) : undefined
    if (event?.kind === 'name') {
      if (event.member !== (this.#statedName ?? event.member)) return false
      this.#statedName = event.member
    }
    this.#lastS = record.time?.atS ?? this.#lastS
    this.#log.hasInfo ||= INFO.test(text)
    if (event?.kind === 'started') this.#hasStarted = true
    else if (event !== undefined) this.#recordEvent(event, record.time?.atS)
    return true
  }

  #recordEvent(event: Exclude<MemberEvent, { kind: 'started' }>, atS: number | undefined): void {
    this.#log.told += 1
    switch (event.kind) {
      case 'name':
        this.#log.name ??= event.member
        if (event.id !== undefined && this.#log.ids.size < NAMES_MAX) this.#log.ids.add(event.id)
        return
      case 'datacenter':
        this.#log.datacenter = event.member
        return
      case 'address':
        this.#noteAddress(event)
        return
      case 'alive':
        this.#recordJoin(event)
    }

    if (atS === undefined) {
      this.#log.untimed += 1
      return
    }
    if (event.host !== undefined && this.#namesByHost.size < NAMES_MAX) {
      this.#namesByHost.set(event.host, event.member)
    }
    this.#applyTimed(event, atS)
  }

  end(): MemberLog {
    this.#suspicions.close(this.#lastS)
    this.#log.changes.sort((one, other) => one.atS - other.atS)
    this.#log.objectedS.sort((one, other) => one - other)
    return this.#log
  }

  #recordJoin(event: Timed): void {
    if (this.#hasStarted) this.#log.name ??= event.address ?? event.member
    this.#hasStarted = false
    if (this.#joinedMembers.size < NAMES_MAX) this.#joinedMembers.add(event.member)
    this.#noteAddress(event)
  }

  #noteAddress({ member, address }: Pick<Timed, 'member' | 'address'>): void {
    if (address === undefined || this.#log.addresses.size >= NAMES_MAX) return
    this.#log.addresses.set(member, address)
  }

  #applyTimed(event: Timed, atS: number): void {
    switch (event.kind) {
      case 'withoutUdp':
        this.#log.withoutUdp.add(event.member)
        return
      case 'unreached': {
        const host = event.member.slice(0, event.member.lastIndexOf(':'))
        const member = this.#namesByHost.get(host) ?? event.member
        this.#log.unreached = trimmedIfFull(this.#log.unreached)
        this.#log.unreached.push({ atS, member })
        return
      }
      case 'refuted':
        this.#log.objectedS = trimmedIfFull(this.#log.objectedS)
        this.#log.objectedS.push(atS)
        // The suspicion is recorded along with its refutation, because the reporter's log may be missing.
        if (event.member === '') return
        this.#add(atS, 'suspect', OWN, event.member, event.member)
        this.#add(atS, 'alive', OWN, '', event.member)
        return
      case 'suspect': {
        const longestS = longestSuspicionS(this.#joinedMembers.size, event.isWide === true)
        const isNew = this.#suspicions.suspect(event.member, atS, longestS)
        if (isNew) this.#add(atS, 'suspect', event.member, OWN)
        return
      }
      default: {
        const { member, kind } = event
        const inferredStatus = this.#suspicions.isSuspect(member, atS) ? 'dead' : 'left'
        if (kind === 'gone' && inferredStatus === 'left' && !this.#suspicions.isGone(member, atS)) {
          this.#log.unclear += 1
        }
        this.#suspicions.end(member, atS, kind !== 'alive')
        this.#add(atS, kind === 'gone' ? inferredStatus : kind, member, '')
      }
    }
  }

  #add(
    atS: number,
    status: ViewChange['status'],
    member: string,
    by: string,
    agent = OWN,
    why: string | null = null,
  ): void {
    if (this.#log.changes.length >= CHANGES_MAX) this.#log.isShortened = true
    this.#log.changes = trimmedIfFull(this.#log.changes)
    this.#log.changes.push({ atS, agent, member, status, incarnation: null, why, by })
  }
}

function trimmedIfFull<Item>(list: Item[]): Item[] {
  return list.length < CHANGES_MAX ? list : list.slice(CHANGES_MAX / 2)
}

export type Timed = {
  /** `gone`: dead or left. */
  readonly kind: ViewChange['status'] | 'gone' | 'refuted' | 'withoutUdp' | 'unreached'
  readonly member: string
  readonly host?: string | undefined
  /** Set in place of `host` for members whose name changes at every start. */
  readonly address?: string | undefined
  readonly isWide?: boolean
}

export type MemberEvent =
  | Timed
  | { readonly kind: 'name'; readonly member: string; readonly id?: string | undefined }
  | { readonly kind: 'address'; readonly member: string; readonly address: string }
  | { readonly kind: 'datacenter'; readonly member: string }
  | { readonly kind: 'started' }

/** A `MemberLog` lists changes; these messages repeat a state that Serf has already logged. */
const REPEATED_STATE = /attempting reconnect|marking health|deregistering/

/** Reduces the facts of a log record to the one event that a released `MemberLog` takes from it. */
function memberEventOf(record: LogRecord): MemberEvent | undefined {
  const { facts = [], product, isWan = false } = matchMessage(record) ?? {}
  const fact = facts.find((one) => one.kind !== 'started' && !('version' in one)) ?? facts[0]
  if (fact === undefined || REPEATED_STATE.test(record.message)) return undefined
  if (fact.kind === 'identity') {
    return /^Node /.test(record.message)
      ? { kind: 'address', member: fact.subject, address: fact.address }
      : undefined
  }
  return convert(fact, product === 'docker' || product === 'alertmanager', isWan)
}

function convert(fact: Fact, hasRandomNames: boolean, isWide: boolean): MemberEvent | undefined {
  const member = fact.subject
  switch (fact.kind) {
    case 'started':
      return { kind: 'started' }
    case 'self':
      if (fact.datacenter) return { kind: 'datacenter', member: fact.datacenter }
      return member === '' ? undefined : { kind: 'name', member, id: fact.id }
    case 'suspicion':
      return { kind: 'suspect', member, isWide }
    case 'refutation':
      return fact.of === 'alive' ? undefined : { kind: 'refuted', member }
    case 'membership':
      return { kind: fact.state, member, [hasRandomNames ? 'address' : 'host']: fact.address }
    case 'probe':
      return { kind: fact.outcome === 'tcp-only' ? 'withoutUdp' : 'unreached', member }
    case 'stream':
      return member !== '' && ['ping', 'sync'].includes(fact.purpose)
        ? { kind: 'unreached', member }
        : undefined
    default:
      return undefined
  }
}
