/**
 * The view that every agent has of every member at the moment, from the agents' `member` lines. Whether all
 * agree is kept up to date line by line, because a thousand agents that join write a million lines.
 */
import type { AgentEvent } from '../../../agent/contract.ts'
import type { PeerView } from './reported-views.ts'

type MemberLine = Extract<AgentEvent, { event: 'member' }>

export type MemberView = {
  readonly state: MemberLine['state']
  readonly incarnation: number | undefined
  readonly sinceNs: number
}

export class MemberViews {
  /** Called whenever all running agents have come to see each other alive. */
  whenAgreed: (atNs: number) => void = () => {}
  /** By agent, then by member. Whoever has `#firstViews` thinks so of the others that it has them of. */
  readonly #views = new Map<string, Map<string, MemberView>>()
  readonly #running = new Set<string>()
  /** Those who knew each other from the start: all of them, and those who are still in the life that they had then. */
  #roster: ReadonlySet<string> = new Set()
  #firstLives: Set<string> = new Set()
  #rosterRunning = 0
  #firstView: MemberView | undefined
  /**
   * By member: how many running agents other than itself see it alive, and how many take it for gone. First views
   * are not counted here; who has another one by now counts against them.
   */
  readonly #aliveBy = new Map<string, number>()
  readonly #goneBy = new Map<string, number>()
  readonly #suspectOrLeftBy = new Map<string, number>()
  /** How many pairs of running agents there are in which the first sees the second alive, counted in the same way. */
  #pairsAlive = 0
  /** The same, with members that do not run. */
  #seenAlive = 0
  /** When a view last changed. Agents' lines do not arrive in the order of their times. */
  #changedAtNs = 0
  #agreedSinceNs: number | undefined

  /** Since when all running agents see each other alive; undefined while they do not. */
  get agreedSinceNs(): number | undefined {
    return this.#agreedSinceNs
  }

  /** A cluster begins with members that all see each other alive. */
  begin(agents: readonly string[], atNs: number): void {
    this.#roster = new Set(agents)
    this.#firstLives = new Set(agents)
    this.#firstView = { state: 'alive', incarnation: 0, sinceNs: atNs }
    for (const agent of agents) this.add(agent, atNs)
  }

  /** From now on this agent counts: what it thinks of others, and what they think of it. */
  add(agent: string, atNs = 0): void {
    if (this.#running.has(agent)) return
    if (this.#roster.has(agent)) this.#rosterRunning++
    this.#pairsAlive += this.#aliveBy.get(agent) ?? 0
    this.#running.add(agent)
    this.#countViewsOf(agent, +1)
    this.#settle(atNs)
  }

  take({ agent, peer, state, incarnation, timeNs }: MemberLine): void {
    const view = this.#views.get(agent) ?? new Map<string, MemberView>()
    this.#views.set(agent, view)
    const known = view.get(peer) ?? this.#atFirst(agent, peer)
    // What packets tell comes later than what members say, and may be of before.
    if (known !== undefined && timeNs < known.sinceNs) return
    const before = known?.state
    view.set(peer, { state, incarnation, sinceNs: timeNs })
    if (agent === peer || !this.#running.has(agent)) return
    this.#count(peer, before, -1)
    this.#count(peer, state, +1)
    this.#settle(timeNs)
  }

  /** An agent that is gone has no view any more. */
  forget(agent: string, atNs = 0): void {
    if (this.#running.has(agent)) {
      this.#countViewsOf(agent, -1)
      this.#running.delete(agent)
      this.#pairsAlive -= this.#aliveBy.get(agent) ?? 0
      if (this.#roster.has(agent)) this.#rosterRunning--
    }
    this.#views.delete(agent)
    this.#firstLives.delete(agent)
    this.#settle(atNs)
  }

  of(agent: string, member: string): MemberView | undefined {
    return this.#views.get(agent)?.get(member) ?? this.#atFirst(agent, member)
  }

  /** Every peer that `agent` has a state for. */
  peersOf(agent: string): PeerView[] {
    const known = new Set([...this.#roster, ...(this.#views.get(agent)?.keys() ?? [])])
    return [...known].flatMap((member) => {
      const status = this.of(agent, member)?.state
      return status === undefined || member === agent ? [] : { member, identity: null, status }
    })
  }

  /** How many members `agent` sees in each state, itself not counted. */
  countsOf(agent: string): ReadonlyMap<MemberView['state'], number> {
    const counts = new Map<MemberView['state'], number>()
    let asAtFirst = this.#firstLives.has(agent) ? this.#roster.size - 1 : 0
    for (const [member, { state }] of this.#views.get(agent) ?? []) {
      if (member === agent) continue
      counts.set(state, (counts.get(state) ?? 0) + 1)
      if (this.#atFirst(agent, member) !== undefined) asAtFirst--
    }
    if (asAtFirst > 0) counts.set('alive', (counts.get('alive') ?? 0) + asAtFirst)
    return counts
  }

  /** How many running agents other than itself see `member` alive. */
  aliveBy(member: string): number {
    const first = this.#roster.has(member)
      ? this.#firstLives.size - (this.#firstLives.has(member) ? 1 : 0)
      : 0
    return first + (this.#aliveBy.get(member) ?? 0)
  }

  /** Whether every other running agent that has ever listed `member` has declared it dead. */
  isGoneForAll(member: string): boolean {
    const others = this.#running.size - (this.#running.has(member) ? 1 : 0)
    const undecided = this.aliveBy(member) + (this.#suspectOrLeftBy.get(member) ?? 0)
    return others === 0 || (undecided === 0 && (this.#goneBy.get(member) ?? 0) > 0)
  }

  /** How many running agents are seen alive by most others: one that has just begun sees nobody yet. */
  get membersAlive(): number {
    const others = this.#running.size - 1
    let members = 0
    for (const agent of this.#running) if (2 * this.aliveBy(agent) >= others) members++
    return members
  }

  /** Whether all running agents see each other alive. */
  get isAgreed(): boolean {
    const agents = this.#running.size
    const first = this.#firstLives.size * (this.#rosterRunning - 1)
    return first + this.#pairsAlive === agents * (agents - 1)
  }

  /** Whether all running agents see each other alive, and nobody else. */
  get isTrue(): boolean {
    const agents = this.#running.size
    const first = this.#firstLives.size * (this.#roster.size - 1)
    return this.isAgreed && first + this.#seenAlive === agents * (agents - 1)
  }

  /** What the agent thinks of the member if it has never said otherwise. */
  #atFirst(agent: string, member: string): MemberView | undefined {
    const isFirst = this.#firstLives.has(agent) && this.#roster.has(member) && agent !== member
    return isFirst ? this.#firstView : undefined
  }

  #settle(atNs: number): void {
    this.#changedAtNs = Math.max(this.#changedAtNs, atNs)
    const { isAgreed } = this
    if (isAgreed && this.#agreedSinceNs === undefined) this.whenAgreed(this.#changedAtNs)
    this.#agreedSinceNs = isAgreed ? (this.#agreedSinceNs ?? this.#changedAtNs) : undefined
  }

  #countViewsOf(agent: string, by: 1 | -1): void {
    for (const [member, { state }] of this.#views.get(agent) ?? []) {
      if (member === agent) continue
      this.#count(member, state, by)
      this.#count(member, this.#atFirst(agent, member)?.state, by === 1 ? -1 : 1)
    }
  }

  #count(member: string, state: MemberView['state'] | undefined, by: 1 | -1): void {
    if (state === 'dead' || state === 'reaped') {
      this.#goneBy.set(member, (this.#goneBy.get(member) ?? 0) + by)
    }
    if (state === 'suspect' || state === 'left') {
      this.#suspectOrLeftBy.set(member, (this.#suspectOrLeftBy.get(member) ?? 0) + by)
    }
    if (state !== 'alive') return
    this.#aliveBy.set(member, (this.#aliveBy.get(member) ?? 0) + by)
    this.#seenAlive += by
    if (this.#running.has(member)) this.#pairsAlive += by
  }
}
