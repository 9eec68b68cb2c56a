/**
 * Decides what news about members means: who is alive, suspect, dead or has
 * left, and when a suspicion ends. What others say comes in through `hearsay.ts`.
 */
import type { Core } from './core.ts'
import type { Accusation, MemberReason, SuspicionEvent } from './event.ts'
import { asUpdate, isActive, type Member } from './member.ts'
import { MemberList } from './member-list.ts'
import type { Address, MemberUpdate } from './message.ts'
import { OwnStatus } from './own-status.ts'
import { areFarApart, supersedes } from './precedence.ts'
import type { Roster, Told } from './roster.ts'
import { RosterMemberList } from './roster-member-list.ts'
import { type PortState, Suspicion } from './suspicion.ts'
import { secondHandDelayMs, suspicionTimeoutMs } from './suspicion-timeout.ts'

/**
 * How news reached this agent. `join` is the first answer of a seed, with which it has joined; `answer` is what
 * a member says of itself when this agent has asked it.
 */
export type NewsSource = 'gossip' | 'exchange' | 'join' | 'answer'

/** One about the same life of a member. */
function isSameSuspicion(update: MemberUpdate, known: Member): boolean {
  return (
    update.status === 'suspect' &&
    known.status === 'suspect' &&
    known.incarnation === update.incarnation
  )
}

/** Whether whoever accuses a member has missed something. */
function isKnownBetter({ status }: Member): boolean {
  return status === 'alive' || status === 'left'
}

export class Membership {
  readonly list: MemberList
  readonly own: OwnStatus
  readonly #core: Core

  constructor(core: Core, metadata: string | undefined, roster: Roster | undefined) {
    this.#core = core
    this.list =
      roster === undefined
        ? new MemberList(core.random)
        : new RosterMemberList(roster, core.self, core.random)
    this.own = new OwnStatus(core, metadata, roster !== undefined)
  }

  /** Everything this agent knows, itself first: what an exchange tells. */
  state(): Told {
    const told = this.list.told()
    return { ...told, members: [this.own.update, ...told.members] }
  }

  /** True when `newsFor` returns nothing, whoever is asked for. */
  get hasNothingToTell(): boolean {
    const { suspect, dead, left } = this.list.counts
    return dead === 0 && left === 0 && (suspect === 0 || !this.#core.config.buddy)
  }

  /** What a message to a member tells it first: that it is suspect or dead, so that it can refute that. */
  newsFor(member: Member | undefined): MemberUpdate | undefined {
    if (member === undefined || member.status === 'alive') return undefined
    if (member.status === 'suspect' && !this.#core.config.buddy) return undefined
    return asUpdate(member)
  }

  /** What `hearsay.ts` has let through. */
  hear(update: MemberUpdate, source: NewsSource, from: Address, nowMs: number): void {
    if (update.member === this.#core.self) {
      this.own.hear(update, source === 'join', nowMs)
      return
    }
    const member = this.list.get(update.member)
    if (member === undefined) this.#meet(update, source, nowMs)
    else if (source === 'answer' && areFarApart(update, member)) {
      // Its own word ends the matter, whatever the numbers say.
      if (update.status === 'alive') this.#revive(update, member, 'exchange', nowMs)
      else this.#declareGone(update, member, 'left', nowMs)
    }
    // Another member's list may be out of date: whoever is dead there is only suspect here, and can refute.
    else if (source !== 'gossip' && update.status === 'dead') {
      this.#apply({ ...update, status: 'suspect', by: from }, member, source, from, nowMs)
    } else this.#apply(update, member, source, from, nowMs)
  }

  /** Whether to hear that once more changes nothing. */
  isOld(update: MemberUpdate, known: Member): boolean {
    if (supersedes(update, known)) return false
    if (update.status === 'alive' || update.status === 'left') return true
    return isSameSuspicion(update, known)
      ? this.#isConfirmed(known, update.by)
      : !isKnownBetter(known)
  }

  /** Somebody has sent something. Returns whether it is a member of whom others had only talked. */
  spoke(from: Address): boolean {
    const member = this.list.get(from)
    if (member?.hasSpoken !== false) return false
    this.list.setSpoken(member)
    return true
  }

  /**
   * This agent's own probe cycle failed. `incarnation` is the one that the member had when it was pinged: if
   * it has come back since, its silence then says nothing about it now.
   */
  accuse(
    member: Address,
    incarnation: number,
    evidence: Omit<Accusation, 'by' | 'evidence'>,
    port?: PortState,
  ): void {
    const known = this.list.get(member)
    if (known?.incarnation !== incarnation || known.reapTimer !== undefined) return
    const { self } = this.#core
    const update = {
      member,
      status: 'suspect',
      incarnation,
      by: self,
    } as const
    const accusation: Accusation = { ...evidence, by: self, evidence: 'probe' }
    if (known.status === 'suspect') this.#confirm(known, update, accusation)
    else this.#suspect(known, update, accusation, 'probe-failed')
    const suspect = this.list.get(member)
    if (suspect?.suspicion === undefined) return
    const { suspicion } = suspect
    suspicion.cycle ??= evidence.cycle
    suspicion.port = port ?? suspicion.port
    const isWeighed = port !== undefined || 0 < secondHandDelayMs(this.#core.config)
    if (isWeighed) this.#scheduleSuspicion(suspect, evidence.atMs)
  }

  /** A suspect's port has accepted a connection. */
  portOpen(address: Address, incarnation: number, nowMs: number): void {
    const member = this.list.get(address)
    if (member?.suspicion === undefined || member.incarnation !== incarnation) return
    member.suspicion.port = 'open'
    this.#scheduleSuspicion(member, nowMs)
  }

  /** `locally`: this agent may be the one that is cut off, so it does not gossip the death. */
  suspicionExpired(address: Address, incarnation: number, nowMs: number, scope?: 'locally'): void {
    const member = this.list.get(address)
    if (member?.status !== 'suspect' || member.incarnation !== incarnation) return
    const by = this.#core.self
    this.#declareGone(
      { member: address, status: 'dead', incarnation, by },
      member,
      'suspicion-expired',
      nowMs,
      scope,
    )
  }

  reap(address: Address, incarnation: number, nowMs: number): void {
    const member = this.list.get(address)
    if (member?.reapTimer === undefined || member.incarnation !== incarnation) return
    this.#forget(member, nowMs)
  }

  #forget(member: Member, nowMs: number): void {
    this.#endSuspicion(member, 'superseded', nowMs)
    this.#cancelReap(member)
    this.list.remove(member)
    this.#core.report({
      kind: 'member',
      atMs: nowMs,
      member: member.address,
      status: 'reaped',
      incarnation: member.incarnation,
      why: 'reaped',
    })
  }

  /** Everybody is alive at first: an accusation is about somebody that one knows. */
  #meet(update: MemberUpdate, source: NewsSource, nowMs: number): void {
    if (!isActive(update)) return
    if (
      this.#core.membersMax <= this.list.size &&
      !(source === 'answer' && this.#makeRoom(nowMs))
    ) {
      this.#core.refusals.count('members')
      return
    }
    const member = this.list.add(update)
    this.#changed(member, 'joined', undefined, nowMs)
    // The list with which this agent joins is old news to all others. Passing it on doubled the news in a
    // large cluster that forms.
    // To check: count the updates that 100 agents of a `VirtualCluster` (test/support) have sent.
    if (source !== 'join') this.#core.news.add(asUpdate(member))
  }

  /** Only a member that has never spoken gives way, and only to one that has. */
  #makeRoom(nowMs: number): boolean {
    const silent = this.list.anySilent()
    if (silent !== undefined) this.#forget(silent, nowMs)
    return silent !== undefined
  }

  #apply(
    update: MemberUpdate,
    member: Member,
    source: NewsSource,
    from: Address,
    nowMs: number,
  ): void {
    const why = source === 'gossip' ? 'gossip' : 'exchange'
    if (update.status === 'suspect') {
      const accusation: Accusation = { by: update.by ?? from, atMs: nowMs, evidence: 'gossip' }
      if (isSameSuspicion(update, member)) this.#confirm(member, update, accusation)
      else if (supersedes(update, member)) this.#suspect(member, update, accusation, why)
      else this.#contradict(member)
    } else if (supersedes(update, member)) {
      if (update.status === 'alive') this.#revive(update, member, why, nowMs)
      else this.#declareGone(update, member, update.status === 'left' ? 'left' : why, nowMs)
    } else if (update.status === 'dead') this.#contradict(member)
  }

  /** Somebody accuses a member that has refuted or left, and has missed the news of that: it is sent once more. */
  #contradict(member: Member): void {
    if (!isKnownBetter(member) || this.#core.news.has(member.address)) return
    this.#core.news.add(asUpdate(member))
  }

  #suspect(known: Member, update: MemberUpdate, accusation: Accusation, why: MemberReason): void {
    this.#endSuspicion(known, 'superseded', accusation.atMs)
    this.#cancelReap(known)
    const member = this.list.setStatus(known, 'suspect', update.incarnation)
    member.suspicion = new Suspicion(accusation)
    this.#scheduleSuspicion(member, accusation.atMs)
    this.#core.counters.suspicionsStarted++
    this.#changed(member, why, accusation.by, accusation.atMs)
    this.#core.news.add(update)
  }

  #confirm(member: Member, update: MemberUpdate, accusation: Accusation): void {
    if (this.#isConfirmed(member, accusation.by)) return
    member.suspicion?.confirm(accusation)
    this.#scheduleSuspicion(member, accusation.atMs)
    this.#core.news.add(update)
  }

  /** Whether another word of that accuser would not shorten the suspicion. */
  #isConfirmed({ address, suspicion }: Member, accuser: Address | undefined): boolean {
    if (suspicion === undefined || accuser === address) return true
    // So many bring the timeout down to its minimum.
    const isEnough = this.#core.config.confirmationCount <= suspicion.confirmations
    return isEnough || suspicion.isOf(accuser)
  }

  #revive(update: MemberUpdate, known: Member, told: MemberReason, nowMs: number): void {
    const before = known.status
    this.#endSuspicion(known, 'refuted', nowMs)
    this.#cancelReap(known)
    const member = this.list.setStatus(known, 'alive', update.incarnation)
    member.metadata = update.metadata
    const why = before === 'suspect' ? 'refuted' : before === 'alive' ? told : 'joined'
    this.#changed(member, why, undefined, nowMs)
    this.#core.news.add(update)
  }

  #declareGone(
    update: MemberUpdate,
    known: Member,
    why: MemberReason,
    nowMs: number,
    scope?: 'locally',
  ): void {
    this.#endSuspicion(known, update.status === 'dead' ? 'confirmed' : 'superseded', nowMs)
    this.#cancelReap(known)
    const member = this.list.setStatus(known, update.status, update.incarnation)
    member.reapTimer = this.#core.timers.schedule(nowMs + this.#core.config.reapMs, {
      kind: 'reap',
      member: member.address,
      incarnation: update.incarnation,
    })
    this.#changed(member, why, update.by, nowMs)
    if (scope !== 'locally') this.#core.news.add(update)
  }

  #scheduleSuspicion(member: Member, nowMs: number): void {
    const { suspicion } = member
    if (suspicion === undefined) return
    const { timers, config } = this.#core
    const { startedMs, confirmations, cycle, port } = suspicion
    let dueMs = startedMs + suspicionTimeoutMs(config, this.list.activeCount, confirmations)
    const graceMs = port === 'open' ? (config.pauseGraceMs ?? 0) : 0
    suspicion.graceFromMs = cycle !== undefined && 0 < graceMs ? dueMs : undefined
    if (cycle === undefined) dueMs += secondHandDelayMs(config)
    else dueMs = port === 'closed' ? nowMs : dueMs + graceMs
    // A running witness check keeps its pace, unless there is now a reason to wait.
    const isGraceDue = 0 < graceMs && nowMs < dueMs
    if (suspicion.check !== undefined && !isGraceDue) return
    suspicion.check = undefined
    timers.cancel(suspicion.timer)
    suspicion.timer = timers.schedule(dueMs, {
      kind: 'suspicion',
      member: member.address,
      incarnation: member.incarnation,
    })
  }

  #endSuspicion(member: Member, outcome: SuspicionEvent['outcome'], nowMs: number): void {
    const { suspicion } = member
    if (suspicion === undefined) return
    this.#core.timers.cancel(suspicion.timer)
    member.suspicion = undefined
    if (outcome === 'refuted') this.#core.counters.suspicionsRefuted++
    if (outcome === 'confirmed') this.#core.counters.suspicionsConfirmed++
    this.#core.report(suspicion.ended(member.address, member.incarnation, outcome, nowMs))
    for (const stage of suspicion.stages(member.address, outcome, nowMs)) this.#core.report(stage)
  }

  #cancelReap(member: Member): void {
    if (member.reapTimer === undefined) return
    this.#core.timers.cancel(member.reapTimer)
    member.reapTimer = undefined
  }

  #changed(member: Member, why: MemberReason, by: Address | undefined, nowMs: number): void {
    this.#core.report({
      kind: 'member',
      atMs: nowMs,
      member: member.address,
      status: member.status,
      incarnation: member.incarnation,
      why,
      ...(by !== undefined && { by }),
      ...(member.metadata !== undefined && { metadata: member.metadata }),
    })
  }
}
