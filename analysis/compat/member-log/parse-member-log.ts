/** Builds the released `MemberLog` from log records. */
import { mayBeGossip } from '../../diagnosis/logs/match-message.ts'
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { unwrap } from '../../readers/logs/unwrap.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { type MemberEvent, memberEventOf, type Timed } from './member-event.ts'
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
  #changes: ViewChange[] = []
  #isShortened = false
  readonly #withoutUdp = new Set<string>()
  #unreached: Unreached[] = []
  /** Member names by host, because some lines contain only an address. */
  readonly #namesByHost = new Map<string, string>()
  #objectedS: number[] = []
  readonly #addresses = new Map<string, string>()
  readonly #ids = new Set<string>()
  /** Whether the next member to join is the log's own. Nomad and Alertmanager do not state their name in any other way. */
  #hasStarted = false
  #hasInfo = false
  readonly #joinedMembers = new Set<string>()
  readonly #suspicions = new Suspicions((member, atS) =>
    this.#add(atS, 'alive', member, '', OWN, ASSUMED),
  )
  #name: string | undefined
  /** The name that the log states explicitly, as opposed to one inferred from the first join. */
  #statedName: string | undefined
  #datacenter: string | undefined
  #memberLines = 0
  #untimed = 0
  #unclear = 0
  #lastS = 0

  /** Consumes the next line. Returns false if it is the first line of another member's log. */
  take(text: string, record: LogRecord = unwrap(text)): boolean {
    const event = mayBeGossip(text) ? memberEventOf(record) : undefined
    if (event?.kind === 'name') {
      if (event.member !== (this.#statedName ?? event.member)) return false
      this.#statedName = event.member
    }
    this.#lastS = record.time?.atS ?? this.#lastS
    this.#hasInfo ||= INFO.test(text)
    if (event?.kind === 'started') this.#hasStarted = true
    else if (event !== undefined) this.#recordEvent(event, record.time?.atS)
    return true
  }

  #recordEvent(event: Exclude<MemberEvent, { kind: 'started' }>, atS: number | undefined): void {
    this.#memberLines += 1
    switch (event.kind) {
      case 'name':
        this.#name ??= event.member
        if (event.id !== undefined && this.#ids.size < NAMES_MAX) this.#ids.add(event.id)
        return
      case 'datacenter':
        this.#datacenter = event.member
        return
      case 'address':
        this.#noteAddress(event)
        return
      case 'alive':
        this.#recordJoin(event)
    }

    if (atS === undefined) {
      this.#untimed += 1
      return
    }
    if (event.host !== undefined && this.#namesByHost.size < NAMES_MAX) {
      this.#namesByHost.set(event.host, event.member)
    }
    this.#applyTimed(event, atS)
  }

  end(): MemberLog {
    this.#suspicions.close(this.#lastS)
    return {
      name: this.#name,
      datacenter: this.#datacenter,
      changes: this.#changes.sort((one, other) => one.atS - other.atS),
      objectedS: this.#objectedS.sort((one, other) => one - other),
      addresses: this.#addresses,
      ids: this.#ids,
      withoutUdp: this.#withoutUdp,
      unreached: this.#unreached,
      isShortened: this.#isShortened,
      hasInfo: this.#hasInfo,
      told: this.#memberLines,
      untimed: this.#untimed,
      unclear: this.#unclear,
    }
  }

  #recordJoin(event: Timed): void {
    if (this.#hasStarted) this.#name ??= event.address ?? event.member
    this.#hasStarted = false
    if (this.#joinedMembers.size < NAMES_MAX) this.#joinedMembers.add(event.member)
    this.#noteAddress(event)
  }

  #noteAddress({ member, address }: Pick<Timed, 'member' | 'address'>): void {
    if (address === undefined || this.#addresses.size >= NAMES_MAX) return
    this.#addresses.set(member, address)
  }

  #applyTimed(event: Timed, atS: number): void {
    switch (event.kind) {
      case 'withoutUdp':
        this.#withoutUdp.add(event.member)
        return
      case 'unreached': {
        const host = event.member.slice(0, event.member.lastIndexOf(':'))
        const member = this.#namesByHost.get(host) ?? event.member
        this.#unreached = trimmedIfFull(this.#unreached)
        this.#unreached.push({ atS, member })
        return
      }
      case 'refuted':
        this.#objectedS = trimmedIfFull(this.#objectedS)
        this.#objectedS.push(atS)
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
          this.#unclear += 1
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
    if (this.#changes.length >= CHANGES_MAX) this.#isShortened = true
    this.#changes = trimmedIfFull(this.#changes)
    this.#changes.push({ atS, agent, member, status, incarnation: null, why, by })
  }
}

function trimmedIfFull<Item>(list: Item[]): Item[] {
  return list.length < CHANGES_MAX ? list : list.slice(CHANGES_MAX / 2)
}
