/** Tracks which name is at which address, and finds duplicate names and reused addresses. */
import type { MemberState } from '../readers/memberlist/stream.ts'
import { hostOf } from '../readers/packets/address.ts'
import type { Sighting } from '../readers/packets/packet.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import { type EvidenceSink, MEMBERS_MAX } from './evidence.ts'
import type { Ping } from './ping.ts'

type Name = {
  address: string
  reportedNs: number
  /** The last two addresses whose own packets used the name. */
  user?: string | undefined
  previousUser?: string | undefined
}
/** The name that an address currently uses in its own packets, and when it first and last did so. */
type Occupant = { readonly name: string; readonly sinceNs: number; lastNs: number }

/** Identities are reported again at this interval, because a live diagnosis keeps only recent observations. */
const REPEAT_NS = 120e9
/**
 * A name that returns to its previous address within this time is a conflict. A later return counts as a second move.
 */
const CONFLICT_NS = 30e9

export class NameTracker {
  readonly #report: EvidenceSink
  readonly #names = new RecentMap<string, Name>(MEMBERS_MAX)
  readonly #occupants = new RecentMap<string, Occupant>(MEMBERS_MAX)

  constructor(report: EvidenceSink) {
    this.#report = report
  }

  /** `observer` states that the name is at this address. */
  mention(observer: string, name: string, address: string, timing: Sighting): Name {
    const entry = this.#names.get(name) ?? this.#names.set(name, { address, reportedNs: -Infinity })
    if (entry.address !== address || timing.sentNs - entry.reportedNs > REPEAT_NS) {
      entry.address = address
      entry.reportedNs = timing.sentNs
      this.#report({ kind: 'identity', observer, subject: name, address }, timing)
    }
    return entry
  }

  /**
   * Records that the member at `address` calls itself `name`. One change of address is a move; alternating between two
   * addresses is a name conflict.
   */
  use(name: string, address: string, timing: Sighting): void {
    const { sentNs } = timing
    const entry = this.mention(address, name, address, timing)
    const occupant = this.#occupants.get(address)
    if (entry.user !== address) {
      const isRecent = sentNs - (occupant?.lastNs ?? -Infinity) < CONFLICT_NS
      // A host may be in several clusters under its host name, on different ports.
      const isBack = entry.previousUser === address && isRecent
      if (isBack && entry.user && hostOf(entry.user) !== hostOf(address))
        this.#conflict(address, name, [address, entry.user], timing)
      entry.previousUser = entry.user
      entry.user = address
    }
    if (occupant?.name === name) occupant.lastNs = sentNs
    else this.#occupants.set(address, { name, sinceNs: sentNs, lastNs: sentNs })
  }

  /** Compares the two member lists of a state sync. */
  compare(
    server: string,
    serverList: readonly MemberState[],
    clientList: readonly MemberState[],
    timing: Sighting,
  ): void {
    const serverEntries = new Map(serverList.map((member) => [member.name, member]))
    for (const { name, address, status } of clientList) {
      const other = serverEntries.get(name)
      if (status === 'alive' && other?.status === 'alive' && other.address !== address)
        this.#conflict(server, name, [other.address, address], timing)
    }
  }

  /**
   * Reports an unanswered ping as misdirected if the target address used a different name both before and after the
   * ping.
   */
  checkTarget({ target, targetName, transit, ack }: Ping): void {
    if (ack !== undefined || !targetName) return
    const occupant = this.#occupants.get(target)
    if (occupant === undefined || occupant.name === targetName) return
    if (occupant.sinceNs < transit.sentNs && transit.sentNs < occupant.lastNs) {
      this.#report({ kind: 'misdirected', observer: target, subject: targetName }, transit)
    }
  }

  #conflict(observer: string, name: string, addresses: string[], timing: Sighting): void {
    this.#report({ kind: 'name-conflict', observer, subject: name, addresses }, timing)
  }
}
