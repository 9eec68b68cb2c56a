/** Builds the released `MemberLog` from log records. */
import { mayBeGossip } from '../../diagnosis/logs/match-message.ts'
import type { LogRecord } from '../../readers/logs/log-record.ts'
import { unwrap } from '../../readers/logs/unwrap.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { type MemberEvent, memberEventOf, type Timed } from './member-event.ts'
import { longestSuspicionS, Suspicions } from './suspicions.ts'

export type MemberLog = {
  /** What its member calls itself, where it says so. */
  readonly name: string | undefined
  /** In the order of time. The log's own member is `OWN`; who accused is empty where the log does not name them. */
  readonly changes: readonly ViewChange[]
  /** Consul's, where the log tells it. */
  readonly datacenter: string | undefined
  /** When it objected to accusations of itself, in the order of time. */
  readonly objectedS: readonly number[]
  /** By name, where members have a new one for each start. */
  readonly addresses: ReadonlyMap<string, string>
  /** What others called the log's own member, one after the other, where that is not its name. */
  readonly ids: ReadonlySet<string>
  /** Who could be reached through TCP while UDP failed. */
  readonly withoutUdp: ReadonlySet<string>
  /** Attempts to reach others that failed, in the order of time: whoever fails with many is in trouble itself. */
  readonly unreached: readonly Unreached[]
  /** There were more changes, and before these. */
  readonly isShortened: boolean
  /** Who suspects whom is told at that level; false where there is no line of it. */
  readonly hasInfo: boolean
  /** Lines that are about members. */
  readonly told: number
  /** Those of them without a time that can be read. */
  readonly untimed: number
  /** How often somebody was gone, and the log does not tell a goodbye from a death that others found. */
  readonly unclear: number
}

export type Unreached = { readonly atS: number; readonly member: string }

/** Whoever wrote the log. */
export const OWN = '(this log)'

/** Marks what a log does not say: that somebody outlived a suspicion. */
const ASSUMED = 'assumed'

/** Of a log that never ends, the last ones tell what is wrong now. */
const CHANGES_MAX = 2 ** 18
/** More than any cluster has. */
const NAMES_MAX = 100_000
const INFO = /\binfo\b/i

export class MemberLogParser {
  #changes: ViewChange[] = []
  #isShortened = false
  readonly #withoutUdp = new Set<string>()
  #unreached: Unreached[] = []
  /** By host: some lines have addresses only. */
  readonly #names = new Map<string, string>()
  #objectedS: number[] = []
  readonly #addresses = new Map<string, string>()
  readonly #ids = new Set<string>()
  /** The next that joins is the log's own member, whose name Nomad and Alertmanager do not tell otherwise. */
  #hasStarted = false
  #hasInfo = false
  readonly #joinedMembers = new Set<string>()
  readonly #suspicions = new Suspicions((member, atS) =>
    this.#add(atS, 'alive', member, '', OWN, ASSUMED),
  )
  #name: string | undefined
  /** Its name in its own words, and not by who joined first. */
  #ownWord: string | undefined
  #datacenter: string | undefined
  #told = 0
  #untimed = 0
  #unclear = 0
  #lastS = 0

  /** The next line; false when it is the first of another member's log. */
  take(text: string, record: LogRecord = unwrap(text)): boolean {
    const event = mayBeGossip(text) ? memberEventOf(record) : undefined
    if (event?.kind === 'name') {
      if (event.member !== (this.#ownWord ?? event.member)) return false
      this.#ownWord = event.member
    }
    this.#lastS = record.time?.atS ?? this.#lastS
    this.#hasInfo ||= INFO.test(text)
    if (event?.kind === 'started') this.#hasStarted = true
    else if (event !== undefined) this.#learn(event, record.time?.atS)
    return true
  }

  #learn(event: Exclude<MemberEvent, { kind: 'started' }>, atS: number | undefined): void {
    this.#told += 1
    switch (event.kind) {
      case 'name':
        this.#name ??= event.member
        if (event.id !== undefined && this.#ids.size < NAMES_MAX) this.#ids.add(event.id)
        return
      case 'datacenter':
        this.#datacenter = event.member
        return
      case 'address':
        this.#place(event)
        return
      case 'alive':
        this.#joined(event)
    }

    if (atS === undefined) {
      this.#untimed += 1
      return
    }
    if (event.host !== undefined && this.#names.size < NAMES_MAX) {
      this.#names.set(event.host, event.member)
    }
    this.#hear(event, atS)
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
      told: this.#told,
      untimed: this.#untimed,
      unclear: this.#unclear,
    }
  }

  #joined(event: Timed): void {
    if (this.#hasStarted) this.#name ??= event.address ?? event.member
    this.#hasStarted = false
    if (this.#joinedMembers.size < NAMES_MAX) this.#joinedMembers.add(event.member)
    this.#place(event)
  }

  #place({ member, address }: Pick<Timed, 'member' | 'address'>): void {
    if (address === undefined || this.#addresses.size >= NAMES_MAX) return
    this.#addresses.set(member, address)
  }

  #hear(event: Timed, atS: number): void {
    switch (event.kind) {
      case 'withoutUdp':
        this.#withoutUdp.add(event.member)
        return
      case 'unreached': {
        const host = event.member.slice(0, event.member.lastIndexOf(':'))
        const member = this.#names.get(host) ?? event.member
        this.#unreached = withRoom(this.#unreached)
        this.#unreached.push({ atS, member })
        return
      }
      case 'refuted':
        this.#objectedS = withRoom(this.#objectedS)
        this.#objectedS.push(atS)
        // Both of it: who accused may have left no log.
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
        const left = this.#suspicions.isSuspect(member, atS) ? 'dead' : 'left'
        if (kind === 'gone' && left === 'left' && !this.#suspicions.isGone(member, atS)) {
          this.#unclear += 1
        }
        this.#suspicions.end(member, atS, kind !== 'alive')
        this.#add(atS, kind === 'gone' ? left : kind, member, '')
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
    this.#changes = withRoom(this.#changes)
    this.#changes.push({ atS, agent, member, status, incarnation: null, why, by })
  }
}

function withRoom<One>(list: One[]): One[] {
  return list.length < CHANGES_MAX ? list : list.slice(CHANGES_MAX / 2)
}
