/** The newest state of each member across the cluster. Reports an update once, however often it is gossiped. */
import type { Decoder, MemberStatus, Update } from '../readers/decoders/decoder.ts'
import type { Sighting } from '../readers/packets/packet.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import { type EvidenceSink, MEMBERS_MAX } from './evidence.ts'

/** The packet that carried a message from one member to another. */
export type Delivery = {
  readonly from: string
  readonly to: string
  readonly decoder: Decoder
  /** When the packet was sent and arrived, and where it is in the capture. */
  readonly seen: Sighting
}

type Failure = {
  /** Maps each reporter to whether it only confirmed a suspicion that others had raised. */
  readonly reporters: Map<string, boolean>
  /**
   * Maps a member's address to the reporter named in the first report of this failure that the member sent or received.
   */
  readonly learnedFrom: Map<string, string>
}

class Member {
  /** Holds the member's name while its address is unknown. */
  address = ''
  status: MemberStatus = 'alive'
  /** -1 while unknown. */
  incarnation = -1
  changedNs: number
  seenNs = 0
  /** Set while the member is suspect or dead. */
  failure: Failure | undefined
  /** The sequence number and time of the member's last ping. */
  sequence = 0
  pingedNs: number
  /** Until this time, reported failures are stale gossip about the process that ran before a restart. */
  staleUntilNs = -Infinity

  constructor(nowNs: number) {
    this.changedNs = nowNs
    this.pingedNs = nowNs
  }
}

/** The longest delay by which the network is assumed to reorder pings. */
const REORDER_NS = 1e9
const STALE_GOSSIP_NS = 3e9

/** Members are keyed by name if the protocol has names, because an address can be reused. */
export class MemberTable {
  readonly #report: EvidenceSink
  readonly #members = new RecentMap<string, Member>(MEMBERS_MAX)
  /** By address: the member that was last declared dead there. */
  readonly #lastDeadByAddress = new RecentMap<string, Member>(MEMBERS_MAX)

  constructor(report: EvidenceSink) {
    this.#report = report
  }

  /** By address, the status of the members that were seen or mentioned since `sinceNs`. */
  statuses(sinceNs: number): Map<string, MemberStatus> {
    const members = this.#members.entries().map(([, member]) => member)
    const recent = members.filter(({ seenNs }) => seenNs >= sinceNs)
    recent.sort((one, other) => one.seenNs - other.seenNs)
    return new Map(recent.map(({ address, status }) => [address, status]))
  }

  addressOf(key: string): string {
    return this.#members.get(key)?.address ?? key
  }

  /** How many members have reported this member's current suspicion or death. */
  reporterCount(key: string): number {
    return this.#members.get(key)?.failure?.reporters.size ?? 0
  }

  see(key: string, address: string, nowNs: number): Member {
    const member = this.#members.get(key) ?? this.#members.set(key, new Member(nowNs))
    member.address = address
    member.seenNs = nowNs
    return member
  }

  /** Records the sequence number of a ping that the member sent. A number that does not grow reveals a restart. */
  countPing(key: string, address: string, sequence: number, timing: Sighting): void {
    const { sentNs } = timing
    const isSameAddress = this.#members.get(key)?.address === address
    const member = this.see(key, address, sentNs)
    if (sequence <= member.sequence) {
      if (sentNs - member.pingedNs < REORDER_NS) return
      if (isSameAddress || member.status !== 'alive') this.#restart(key, member, timing)
    }
    member.sequence = sequence
    member.pingedNs = sentNs
  }

  update(update: Update, delivery: Delivery): void {
    const { from: sender, decoder, seen: timing } = delivery
    const { status, incarnation } = update
    const subject = update.name ?? update.member
    const member = this.see(subject, update.member, timing.sentNs)
    const isFailure = status === 'suspect' || status === 'dead'
    if (isFailure && timing.sentNs < member.staleUntilNs) return
    const ageS = (timing.sentNs - member.changedNs) / 1e9
    if (member.incarnation < 0 || decoder.supersedes(update, member, ageS)) {
      const isRestart =
        status === 'alive' && (incarnation < member.incarnation || this.#isSuccessor(member))
      if (status === 'dead') this.#lastDeadByAddress.set(member.address, member)
      member.status = status
      member.incarnation = incarnation
      member.changedNs = timing.sentNs
      member.failure = isFailure ? { reporters: new Map(), learnedFrom: new Map() } : undefined
      if (isRestart) member.sequence = 0
      if (!isFailure) {
        this.#report(
          { kind: 'membership', observer: sender, subject, state: status, incarnation, isRestart },
          timing,
        )
      }
    }
    if (member.failure && status === member.status && incarnation === member.incarnation) {
      this.#reportFailure(member.failure, update, delivery)
    }
  }

  /**
   * Whether this is a restarted member under a new name. Alertmanager and dskit generate a name at each start, so a
   * restart appears as a new name at a dead member's address.
   */
  #isSuccessor({ address, incarnation }: Member): boolean {
    return incarnation < 0 && this.#lastDeadByAddress.get(address)?.status === 'dead'
  }

  #reportFailure(
    { reporters, learnedFrom }: Failure,
    update: Update,
    { from, to, seen: timing }: Delivery,
  ): void {
    if (reporters.size + learnedFrom.size >= MEMBERS_MAX) return
    const { status, incarnation } = update
    const subject = update.name ?? update.member
    const observer = update.byName || update.by || from
    if (status === 'dead') {
      if (reporters.has(observer)) return
      reporters.set(observer, false)
      this.#report(
        { kind: 'membership', observer, subject, state: status, incarnation, isTimeout: true },
        timing,
      )
      return
    }
    for (const address of [from, to])
      if (!learnedFrom.has(address)) learnedFrom.set(address, observer)
    const isConfirmation = learnedFrom.get(from) !== observer
    // A confirmation is reported again as a suspicion if it is the first report that some member receives.
    const wasConfirmation = reporters.get(observer)
    if (wasConfirmation === false || wasConfirmation === isConfirmation) return
    reporters.set(observer, isConfirmation)
    this.#report({ kind: 'suspicion', observer, subject, incarnation, isConfirmation }, timing)
  }

  #restart(subject: string, member: Member, timing: Sighting): void {
    if (member.status !== 'alive') {
      member.status = 'alive'
      member.incarnation = -1
      member.failure = undefined
      member.staleUntilNs = timing.sentNs + STALE_GOSSIP_NS
    }
    this.#report(
      { kind: 'membership', observer: member.address, subject, state: 'alive', isRestart: true },
      timing,
    )
  }
}
