/**
 * Each agent's current view of every member, built from the agents' `member` lines. Convergence is tracked
 * incrementally with counters, because a thousand joining agents write a million lines.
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
  /**
   * Views by agent, then by member. A missing entry defaults to `#startingView` if the agent is in `#firstLives` and
   * the member is in `#roster`.
   */
  readonly #views = new Map<string, Map<string, MemberView>>()
  readonly #running = new Set<string>()
  /** `#roster`: the members that started as a converged cluster. `#firstLives`: those that have not stopped since. */
  #roster: ReadonlySet<string> = new Set()
  #firstLives: Set<string> = new Set()
  #rosterRunning = 0
  #startingView: MemberView | undefined
  /**
   * By member: how many other running agents see it in each state. Initial views are not counted here, so an agent
   * that has changed its initial view subtracts one from the alive count.
   */
  readonly #aliveBy = new Map<string, number>()
  readonly #goneBy = new Map<string, number>()
  readonly #suspectOrLeftBy = new Map<string, number>()
  /** The number of ordered pairs of running agents in which the first sees the second alive, counted the same way. */
  #pairsAlive = 0
  /** Like `#pairsAlive`, but the second of a pair need not be running. */
  #aliveViews = 0
  /** When a view last changed. Agents' lines do not arrive in the order of their times. */
  #changedAtNs = 0
  #agreedSinceNs: number | undefined

  /** Since when all running agents see each other alive; undefined while they do not. */
  get agreedSinceNs(): number | undefined {
    return this.#agreedSinceNs
  }

  /** Starts with a converged cluster, in which all agents see each other alive. */
  begin(agents: readonly string[], atNs: number): void {
    this.#roster = new Set(agents)
    this.#firstLives = new Set(agents)
    this.#startingView = { state: 'alive', incarnation: 0, sinceNs: atNs }
    for (const agent of agents) this.add(agent, atNs)
  }

  /** Counts the agent as running: its view of the others and their views of it now affect convergence. */
  add(agent: string, atNs = 0): void {
    if (this.#running.has(agent)) return
    if (this.#roster.has(agent)) this.#rosterRunning++
    this.#pairsAlive += this.#aliveBy.get(agent) ?? 0
    this.#running.add(agent)
    this.#countViewsOf(agent, +1)
    this.#updateAgreement(atNs)
  }

  take({ agent, peer, state, incarnation, timeNs }: MemberLine): void {
    const view = this.#views.get(agent) ?? new Map<string, MemberView>()
    this.#views.set(agent, view)
    const previous = view.get(peer) ?? this.#initialView(agent, peer)
    // Events derived from packets arrive later than the members' own, and may be older than the current view.
    if (previous !== undefined && timeNs < previous.sinceNs) return
    const before = previous?.state
    view.set(peer, { state, incarnation, sinceNs: timeNs })
    if (agent === peer || !this.#running.has(agent)) return
    this.#count(peer, before, -1)
    this.#count(peer, state, +1)
    this.#updateAgreement(timeNs)
  }

  /** Removes an agent that has stopped, and its view. */
  forget(agent: string, atNs = 0): void {
    if (this.#running.has(agent)) {
      this.#countViewsOf(agent, -1)
      this.#running.delete(agent)
      this.#pairsAlive -= this.#aliveBy.get(agent) ?? 0
      if (this.#roster.has(agent)) this.#rosterRunning--
    }
    this.#views.delete(agent)
    this.#firstLives.delete(agent)
    this.#updateAgreement(atNs)
  }

  of(agent: string, member: string): MemberView | undefined {
    return this.#views.get(agent)?.get(member) ?? this.#initialView(agent, member)
  }

  /** Every peer that `agent` has a state for. */
  peersOf(agent: string): PeerView[] {
    const peers = new Set([...this.#roster, ...(this.#views.get(agent)?.keys() ?? [])])
    return [...peers].flatMap((member) => {
      const status = this.of(agent, member)?.state
      return status === undefined || member === agent ? [] : { member, identity: null, status }
    })
  }

  /** How many members `agent` sees in each state, itself not counted. */
  countsOf(agent: string): ReadonlyMap<MemberView['state'], number> {
    const counts = new Map<MemberView['state'], number>()
    let unchanged = this.#firstLives.has(agent) ? this.#roster.size - 1 : 0
    for (const [member, { state }] of this.#views.get(agent) ?? []) {
      if (member === agent) continue
      counts.set(state, (counts.get(state) ?? 0) + 1)
      if (this.#initialView(agent, member) !== undefined) unchanged--
    }
    if (unchanged > 0) counts.set('alive', (counts.get('alive') ?? 0) + unchanged)
    return counts
  }

  /** How many running agents other than itself see `member` alive. */
  aliveBy(member: string): number {
    const initialAliveCount = this.#roster.has(member)
      ? this.#firstLives.size - (this.#firstLives.has(member) ? 1 : 0)
      : 0
    return initialAliveCount + (this.#aliveBy.get(member) ?? 0)
  }

  /** Whether every other running agent that has ever listed `member` has declared it dead. */
  isGoneForAll(member: string): boolean {
    const otherAgents = this.#running.size - (this.#running.has(member) ? 1 : 0)
    const undecided = this.aliveBy(member) + (this.#suspectOrLeftBy.get(member) ?? 0)
    return otherAgents === 0 || (undecided === 0 && (this.#goneBy.get(member) ?? 0) > 0)
  }

  /**
   * The number of running agents that at least half of the others see alive. Requiring all of them would not work,
   * because a newly started agent sees no peers yet.
   */
  get membersAlive(): number {
    const otherAgents = this.#running.size - 1
    let members = 0
    for (const agent of this.#running) if (2 * this.aliveBy(agent) >= otherAgents) members++
    return members
  }

  /** Whether all running agents see each other alive. */
  get isAgreed(): boolean {
    const agents = this.#running.size
    const initialAliveCount = this.#firstLives.size * (this.#rosterRunning - 1)
    return initialAliveCount + this.#pairsAlive === agents * (agents - 1)
  }

  /** Whether all running agents see each other alive, and see no other member alive. */
  get isTrue(): boolean {
    const agents = this.#running.size
    const initialAliveCount = this.#firstLives.size * (this.#roster.size - 1)
    return this.isAgreed && initialAliveCount + this.#aliveViews === agents * (agents - 1)
  }

  /** The agent's initial view of the member, which applies until it reports a change. */
  #initialView(agent: string, member: string): MemberView | undefined {
    const isFirst = this.#firstLives.has(agent) && this.#roster.has(member) && agent !== member
    return isFirst ? this.#startingView : undefined
  }

  #updateAgreement(atNs: number): void {
    this.#changedAtNs = Math.max(this.#changedAtNs, atNs)
    const { isAgreed } = this
    if (isAgreed && this.#agreedSinceNs === undefined) this.whenAgreed(this.#changedAtNs)
    this.#agreedSinceNs = isAgreed ? (this.#agreedSinceNs ?? this.#changedAtNs) : undefined
  }

  #countViewsOf(agent: string, delta: 1 | -1): void {
    for (const [member, { state }] of this.#views.get(agent) ?? []) {
      if (member === agent) continue
      this.#count(member, state, delta)
      this.#count(member, this.#initialView(agent, member)?.state, delta === 1 ? -1 : 1)
    }
  }

  #count(member: string, state: MemberView['state'] | undefined, delta: 1 | -1): void {
    if (state === 'dead' || state === 'reaped') {
      this.#goneBy.set(member, (this.#goneBy.get(member) ?? 0) + delta)
    }
    if (state === 'suspect' || state === 'left') {
      this.#suspectOrLeftBy.set(member, (this.#suspectOrLeftBy.get(member) ?? 0) + delta)
    }
    if (state !== 'alive') return
    this.#aliveBy.set(member, (this.#aliveBy.get(member) ?? 0) + delta)
    this.#aliveViews += delta
    if (this.#running.has(member)) this.#pairsAlive += delta
  }
}
