/**
 * Knows what every member thinks of every other, from what it sends and from what arrives at it. What arrives counts
 * when the member has sent something since: whoever is dead or stopped hears nothing.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import { supersedes } from '../../../agent/protocol/precedence.ts'
import type { News } from './language.ts'
import type { Way } from './ping.ts'
import type { Testimony } from './testimony.ts'

type MemberLine = Extract<AgentEvent, { event: 'member' }>
type Why = NonNullable<MemberLine['why']>
type SuspicionLine = Extract<AgentEvent, { event: 'suspicion' }>
type Accuser = SuspicionLine['accusers'][number]
export type NewsEvent = MemberLine | SuspicionLine | Extract<AgentEvent, { event: 'left' }>

type Opinion = {
  readonly status: News['status']
  readonly incarnation: number
  /** Of a suspect. */
  readonly suspicion: { readonly startedNs: number; readonly accusers: Accuser[] } | undefined
}
type Arrived = { readonly news: News; readonly atNs: number }

type Member = {
  readonly opinions: Map<string, Opinion>
  /** What it has not shown to have heard, in the order of arrival. */
  readonly arrived: Arrived[]
  /** What it last said of itself; undefined before it has said anything. */
  incarnation: number | undefined
  /** Somebody has told it that it is suspect or dead. */
  isAccused: boolean
  hasLeft: boolean
}

/** Of a member that is silent. */
const ARRIVED_MAX = 1000

export class NewsWatch {
  readonly #testimony: Testimony
  readonly #members = new Map<string, Member>()
  /** By member and status: the highest incarnation that was sent, and when it first was. */
  readonly #firstSent = new Map<string, { readonly incarnation: number; readonly atNs: number }>()

  constructor(testimony: Testimony) {
    this.#testimony = testimony
  }

  /** Call this first for every packet: by sending it, a member shows that it has heard what had arrived. */
  speaks(address: string, nowNs: number): NewsEvent[] {
    const { arrived, opinions } = this.#member(address)
    if (arrived.length === 0) return []
    const count = arrived.findIndex(({ atNs }) => nowNs < atNs)
    const heard = arrived.splice(0, count < 0 ? arrived.length : count)
    return heard.flatMap(({ news, atNs }) => {
      const isKnown = opinions.has(news.member)
      const events = this.#learn(address, news, atNs, 'gossip')
      const first = this.#firstSent.get(`${news.status} ${news.member}`)
      if (isKnown && events.length > 0 && first?.incarnation === news.incarnation) {
        this.#testimony.newsAges[news.status].take(Math.max(0, atNs - first.atNs) / 1e9)
      }
      return events
    })
  }

  /** `from` tells `to` something about a member. */
  told(from: string, to: string, news: News, { sentNs, arrivesNs }: Way): NewsEvent[] {
    const key = `${news.status} ${news.member}`
    const first = this.#firstSent.get(key)
    if (first === undefined || first.incarnation < news.incarnation) {
      this.#firstSent.set(key, { incarnation: news.incarnation, atNs: sentNs })
    }
    if (arrivesNs !== null) this.#arrives(to, { news, atNs: arrivesNs })
    if (from === news.member) return this.#ofItself(from, news, sentNs)
    // Nobody believes a list that somebody is dead: who says so first of all has waited for the member itself.
    if (news.status === 'dead') {
      return this.#learn(from, { ...news, by: from }, sentNs, 'suspicion-expired')
    }
    return this.#learn(from, news, sentNs, news.by === from ? 'probe-failed' : 'exchange')
  }

  /** Who pings a member has it for alive. */
  pings(from: string, target: string, sentNs: number): NewsEvent[] {
    const incarnation = this.#firstSent.get(`alive ${target}`)?.incarnation
    if (incarnation === undefined || this.#member(from).opinions.has(target)) return []
    const news = { kind: 'news', member: target, status: 'alive', incarnation } as const
    return this.#learn(from, news, sentNs, 'exchange')
  }

  forget(address: string): void {
    this.#members.delete(address)
  }

  #arrives(to: string, arrival: Arrived): void {
    const { news } = arrival
    const member = this.#member(to)
    if (to === news.member) {
      const isOld = news.incarnation < (member.incarnation ?? 0)
      if (news.status !== 'alive' && !isOld) member.isAccused = true
      return
    }
    const { opinions, arrived } = member
    const known = opinions.get(news.member)
    if (known !== undefined && !isNewTo(known, news)) return
    const place = arrived.findLastIndex(({ atNs }) => atNs <= arrival.atNs)
    arrived.splice(place + 1, 0, arrival)
    if (arrived.length > ARRIVED_MAX) arrived.shift()
  }

  #ofItself(address: string, { status, incarnation }: News, timeNs: number): NewsEvent[] {
    const member = this.#member(address)
    const before = member.incarnation
    if (before === undefined || before < incarnation) {
      if (before !== undefined && member.isAccused) {
        const { refutations } = this.#testimony
        refutations.set(address, (refutations.get(address) ?? 0) + 1)
      }
      member.incarnation = incarnation
      member.isAccused = false
    }
    if (status !== 'left' || member.hasLeft) return []
    member.hasLeft = true
    return [{ event: 'left', agent: address, timeNs }]
  }

  #learn(agent: string, news: News, timeNs: number, told: Why): NewsEvent[] {
    const { member: peer, status, incarnation, by } = news
    const { opinions } = this.#member(agent)
    const known = opinions.get(peer)
    if (known !== undefined && !isNewTo(known, news)) return []
    const accuser =
      by !== undefined && ({ by, evidence: by === agent ? 'probe' : 'gossip' } as const)
    if (known?.suspicion && status === 'suspect' && incarnation === known.incarnation) {
      if (accuser) known.suspicion.accusers.push(accuser)
      return []
    }
    const suspicion = { startedNs: timeNs, accusers: accuser ? [accuser] : [] }
    opinions.set(peer, {
      status,
      incarnation,
      suspicion: status === 'suspect' ? suspicion : undefined,
    })
    const why = whyOf(known?.status, status, told)
    const line = { event: 'member', agent, timeNs, peer, state: status, incarnation, why } as const
    const changed = by === undefined ? line : { ...line, by }
    if (known?.suspicion === undefined) return [changed]
    const outcome = status === 'alive' ? 'refuted' : status === 'dead' ? 'confirmed' : 'superseded'
    const ended = { event: 'suspicion', agent, timeNs, peer, outcome, ...known.suspicion } as const
    return [{ ...ended, incarnation: known.incarnation }, changed]
  }

  #member(address: string): Member {
    let member = this.#members.get(address)
    if (member === undefined) {
      member = {
        opinions: new Map(),
        arrived: [],
        incarnation: undefined,
        isAccused: false,
        hasLeft: false,
      }
      this.#members.set(address, member)
    }
    return member
  }
}

/** Whether it changes an opinion, or another member confirms a suspicion. */
function isNewTo(known: Opinion, { status, incarnation, by }: News): boolean {
  if (supersedes({ status, incarnation }, known)) return true
  const isSame = status === 'suspect' && known.suspicion && incarnation === known.incarnation
  return (
    isSame === true && by !== undefined && !known.suspicion?.accusers.some((one) => one.by === by)
  )
}

/** As our own agents put it. */
function whyOf(before: News['status'] | undefined, status: News['status'], told: Why): Why {
  if (status === 'left') return 'left'
  if (status !== 'alive' || before === 'alive') return told
  return before === 'suspect' ? 'refuted' : 'joined'
}
