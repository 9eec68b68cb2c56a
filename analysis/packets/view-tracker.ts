/**
 * Infers each member's view of every other from the updates that it sends and receives. A received update counts only
 * once the receiver sends something: a dead or paused member learns nothing. A change therefore shows up to one gossip
 * interval late.
 */
import type { Claim, Decoder, MemberStatus, Update } from '../readers/decoders/decoder.ts'
import { isAddress } from '../readers/packets/address.ts'
import { RecentMap } from '../readers/packets/recent-map.ts'
import type { Datagram } from './packet-observer.ts'

type Reason =
  'joined' | 'probe-failed' | 'gossip' | 'exchange' | 'suspicion-expired' | 'refuted' | 'left'

/** `reporters` is empty unless the peer is suspect. */
export type View = Claim & {
  readonly sinceNs: number
  readonly reporters: string[]
  readonly name?: string | undefined
}

export type ViewEvent = {
  readonly observer: string
  readonly update: Update
  readonly atNs: number
  readonly reason: Reason
  readonly previous: View | undefined
}

export interface ViewListener {
  onChange(event: ViewEvent): void
  /** A member learned an update `ageS` after any member first sent it. */
  onDissemination?(status: MemberStatus, ageS: number): void
  onRefutation?(member: string): void
  onLeave?(member: string, atNs: number): void
}

type Member = {
  readonly address: string
  readonly decoder: Decoder
  readonly views: RecentMap<string, View>
  /** Updates that were delivered to the member since it last sent a packet, in order of arrival. */
  readonly inbox: { readonly update: Update; readonly atNs: number }[]
  /** The incarnation that the member last announced. */
  incarnation: number | undefined
  isSuspected: boolean
  hasLeft: boolean
}

export class ViewTracker {
  readonly #listener: ViewListener
  readonly #membersMax: number
  readonly #members: RecentMap<string, Member>
  /** By status and member: the newest incarnation, and when it was first sent. */
  readonly #firstSent: RecentMap<string, Claim & { readonly atNs: number }>

  /** Memory grows with the square of `membersMax`. */
  constructor(listener: ViewListener, membersMax: number) {
    this.#listener = listener
    this.#membersMax = membersMax
    this.#members = new RecentMap(membersMax)
    this.#firstSent = new RecentMap(4 * membersMax)
  }

  add({ from, to, decoded, decoder, seen: { sentNs, arrivesNs } }: Datagram): void {
    const sender = this.#member(from, decoder)
    this.#readInbox(sender, sentNs)
    for (const message of decoded.messages) {
      if (message.kind === 'ping') this.#onPingSent(sender, to, sentNs)
      if (message.kind !== 'update' || !isAddress(message.member)) continue
      if (arrivesNs !== null) this.#onUpdateReceived(this.#member(to, decoder), message, arrivesNs)
      this.#onUpdateSent(sender, message, sentNs)
    }
  }

  statusOf(observer: string, peer: string): MemberStatus | undefined {
    return this.#members.get(observer)?.views.get(peer)?.status
  }

  forget(address: string): void {
    this.#members.delete(address)
  }

  #readInbox(member: Member, nowNs: number): void {
    const { inbox, views } = member
    for (let next = inbox[0]; next !== undefined && next.atNs <= nowNs; next = inbox[0]) {
      inbox.shift()
      const { update, atNs } = next
      const isKnown = views.get(update.member) !== undefined
      const firstSent = this.#firstSent.get(`${update.status} ${update.member}`)
      if (
        this.#learn(member, update, atNs, 'gossip') &&
        isKnown &&
        firstSent?.incarnation === update.incarnation
      ) {
        this.#listener.onDissemination?.(update.status, Math.max(0, atNs - firstSent.atNs) / 1e9)
      }
    }
  }

  #onUpdateSent(sender: Member, update: Update, atNs: number): void {
    const { status, incarnation, member, by } = update
    const key = `${status} ${member}`
    const firstSent = this.#firstSent.get(key)
    if (
      firstSent === undefined ||
      sender.decoder.supersedes(update, firstSent, (atNs - firstSent.atNs) / 1e9)
    ) {
      this.#firstSent.set(key, { status, incarnation, atNs })
    }
    if (member === sender.address) this.#onOwnStateAnnounced(sender, update, atNs)
    // A state sync never makes a member dead, so a death that did not arrive by gossip is the sender's own timeout.
    else if (status === 'dead')
      this.#learn(sender, { ...update, by: sender.address }, atNs, 'suspicion-expired')
    else this.#learn(sender, update, atNs, by === sender.address ? 'probe-failed' : 'exchange')
  }

  #onPingSent(sender: Member, target: string, atNs: number): void {
    if (sender.views.get(target) !== undefined) return
    const incarnation = this.#firstSent.get(`alive ${target}`)?.incarnation
    if (incarnation === undefined) return
    this.#learn(
      sender,
      { kind: 'update', member: target, status: 'alive', incarnation },
      atNs,
      'exchange',
    )
  }

  #onUpdateReceived(receiver: Member, update: Update, atNs: number): void {
    const { address, inbox, incarnation = 0 } = receiver
    if (update.member === address) {
      receiver.isSuspected ||= update.status !== 'alive' && update.incarnation >= incarnation
    } else if (effectOf(update, receiver, atNs) !== 'none') {
      inbox.splice(inbox.findLastIndex((other) => other.atNs <= atNs) + 1, 0, { update, atNs })
      if (inbox.length > this.#membersMax) inbox.shift()
    }
  }

  #onOwnStateAnnounced(member: Member, { status, incarnation }: Update, atNs: number): void {
    if (incarnation > (member.incarnation ?? -1)) {
      if (member.incarnation !== undefined && member.isSuspected)
        this.#listener.onRefutation?.(member.address)
      member.incarnation = incarnation
      member.isSuspected = false
    }
    if (status !== 'left' || member.hasLeft) return
    member.hasLeft = true
    this.#listener.onLeave?.(member.address, atNs)
  }

  /** Returns whether the member's view changed. */
  #learn(member: Member, update: Update, atNs: number, source: Reason): boolean {
    const { status, incarnation, by, name } = update
    const previous = member.views.get(update.member)
    const effect = effectOf(update, member, atNs)
    const reporters = status === 'suspect' && by !== undefined ? [by] : []
    if (effect === 'confirms') previous?.reporters.push(...reporters)
    if (effect !== 'replaces') return false
    member.views.set(update.member, { status, incarnation, sinceNs: atNs, reporters, name })
    const reason = reasonOf(previous?.status, status, source)
    this.#listener.onChange({ observer: member.address, update, atNs, reason, previous })
    return true
  }

  #member(address: string, decoder: Decoder): Member {
    return (
      this.#members.get(address) ??
      this.#members.set(address, {
        address,
        decoder,
        views: new RecentMap(this.#membersMax),
        inbox: [],
        incarnation: undefined,
        isSuspected: false,
        hasLeft: false,
      })
    )
  }
}

function effectOf(
  update: Update,
  { views, decoder }: Member,
  atNs: number,
): 'replaces' | 'confirms' | 'none' {
  const view = views.get(update.member)
  if (view?.name !== undefined && update.name !== undefined && view.name !== update.name) {
    // The update is about a different member at the same address, with its own incarnation numbers. The failure of one
    // member does not apply to the other.
    const isVacant = view.status === 'dead' || view.status === 'left'
    return update.status === 'alive' || (isVacant && update.status === 'suspect')
      ? 'replaces'
      : 'none'
  }
  if (view === undefined || decoder.supersedes(update, view, (atNs - view.sinceNs) / 1e9))
    return 'replaces'
  const { status, incarnation, by } = update
  const isSameSuspicion =
    status === 'suspect' && view.status === status && view.incarnation === incarnation
  return isSameSuspicion && by !== undefined && !view.reporters.includes(by) ? 'confirms' : 'none'
}

function reasonOf(before: MemberStatus | undefined, status: MemberStatus, source: Reason): Reason {
  if (status === 'left') return 'left'
  if (status !== 'alive' || before === 'alive') return source
  return before === 'suspect' ? 'refuted' : 'joined'
}
