/**
 * Each agent's current view of every member, built from the agents' `member` lines. A thousand joining agents write a
 * million lines, so questions about the whole cluster are answered from counters.
 *
 * A simulated cluster starts converged, and its members are the founders. Their views of each other are implied, and are
 * neither stored nor counted. Each total is therefore the implied views plus a counter of reported changes, which is
 * negative if founders have stopped seeing each other alive.
 */
import type { MemberLine } from '../../../agent/contract.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { PeerView } from './reported-views.ts'

export type MemberView = {
  readonly state: MemberLine['state']
  readonly incarnation: number | undefined
  readonly sinceNs: number
}

/** By member: the reported changes in how many other running agents see it in each group of states. */
type Tally = { alive: number; undecided: number; gone: number }

const TALLIED_AS: Readonly<Record<MemberView['state'], keyof Tally>> = {
  alive: 'alive',
  suspect: 'undecided',
  left: 'undecided',
  dead: 'gone',
  reaped: 'gone',
}

export class MemberViews {
  /** Called whenever all running agents have come to see each other alive. */
  whenAgreed: (atNs: number) => void = () => {}
  /** The reported views, by agent and then by member. */
  readonly #views = new Map<string, Map<string, MemberView>>()
  readonly #running = new Set<string>()
  #founders: ReadonlySet<string> = new Set()
  #runningFounders = 0
  /** The founders that have never stopped. Only they have implied views: a restarted one knows nobody. */
  #unbrokenFounders: Set<string> = new Set()
  #foundingView: MemberView | undefined
  readonly #tallies = new Map<string, Tally>()
  /** The sum of the `alive` tallies: of the running members, and of all members. */
  #aliveOfRunning = 0
  #aliveOfAll = 0
  /** When a view last changed. Agents' lines do not arrive in the order of their times. */
  #changedAtNs = 0
  /** Since when all running agents see each other alive; undefined while they do not. */
  agreedSinceNs: number | undefined

  /** Starts with a converged cluster, in which all agents see each other alive. */
  begin(agents: readonly string[], atNs: number): void {
    this.#founders = new Set(agents)
    this.#unbrokenFounders = new Set(agents)
    this.#foundingView = { state: 'alive', incarnation: 0, sinceNs: atNs }
    for (const agent of agents) this.add(agent, atNs)
  }

  /** Counts the agent as running: its view of the others and their views of it now affect convergence. */
  add(agent: string, atNs = 0): void {
    if (this.#running.has(agent)) return
    if (this.#founders.has(agent)) this.#runningFounders++
    this.#aliveOfRunning += this.#tallyOf(agent).alive
    this.#running.add(agent)
    this.#countViewsOf(agent, +1)
    this.#updateAgreement(atNs)
  }

  take({ agent, peer, state, incarnation, timeNs }: MemberLine): void {
    const view = getOrInsert(this.#views, agent, () => new Map())
    const previous = view.get(peer) ?? this.#impliedView(agent, peer)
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
      this.#aliveOfRunning -= this.#tallyOf(agent).alive
      if (this.#founders.has(agent)) this.#runningFounders--
    }
    this.#views.delete(agent)
    this.#unbrokenFounders.delete(agent)
    this.#updateAgreement(atNs)
  }

  of(agent: string, member: string): MemberView | undefined {
    return this.#views.get(agent)?.get(member) ?? this.#impliedView(agent, member)
  }

  /** Every peer that `agent` has a state for. */
  peersOf(agent: string): PeerView[] {
    const peers = new Set([...this.#founders, ...(this.#views.get(agent)?.keys() ?? [])])
    return [...peers].flatMap((member) => {
      const status = this.of(agent, member)?.state
      return status === undefined || member === agent ? [] : { member, identity: null, status }
    })
  }

  /** How many members `agent` sees in each state, itself not counted. */
  countsOf(agent: string): ReadonlyMap<MemberView['state'], number> {
    const counts = new Map<MemberView['state'], number>()
    let unchanged = this.#unbrokenFounders.has(agent) ? this.#founders.size - 1 : 0
    for (const [member, { state }] of this.#views.get(agent) ?? []) {
      if (member === agent) continue
      counts.set(state, (counts.get(state) ?? 0) + 1)
      if (this.#impliedView(agent, member) !== undefined) unchanged--
    }
    if (unchanged > 0) counts.set('alive', (counts.get('alive') ?? 0) + unchanged)
    return counts
  }

  /** How many running agents other than itself see `member` alive. */
  aliveBy(member: string): number {
    const implied = this.#founders.has(member)
      ? this.#unbrokenFounders.size - (this.#unbrokenFounders.has(member) ? 1 : 0)
      : 0
    return implied + this.#tallyOf(member).alive
  }

  /** Whether every other running agent that has ever listed `member` has declared it dead. */
  isGoneForAll(member: string): boolean {
    const otherAgents = this.#running.size - (this.#running.has(member) ? 1 : 0)
    const { undecided, gone } = this.#tallyOf(member)
    return otherAgents === 0 || (this.aliveBy(member) + undecided === 0 && gone > 0)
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
    const implied = this.#unbrokenFounders.size * (this.#runningFounders - 1)
    return implied + this.#aliveOfRunning === agents * (agents - 1)
  }

  /** Whether all running agents see each other alive, and see no other member alive. */
  get isTrue(): boolean {
    const agents = this.#running.size
    const implied = this.#unbrokenFounders.size * (this.#founders.size - 1)
    return this.isAgreed && implied + this.#aliveOfAll === agents * (agents - 1)
  }

  /** The view that applies until the agent reports a change. Only founders have one of each other. */
  #impliedView(agent: string, member: string): MemberView | undefined {
    const isImplied =
      this.#unbrokenFounders.has(agent) && this.#founders.has(member) && agent !== member
    return isImplied ? this.#foundingView : undefined
  }

  #updateAgreement(atNs: number): void {
    this.#changedAtNs = Math.max(this.#changedAtNs, atNs)
    const { isAgreed } = this
    if (isAgreed && this.agreedSinceNs === undefined) this.whenAgreed(this.#changedAtNs)
    this.agreedSinceNs = isAgreed ? (this.agreedSinceNs ?? this.#changedAtNs) : undefined
  }

  /** Adds the agent's reported views to the counters, in place of the implied ones, or takes them out. */
  #countViewsOf(agent: string, delta: 1 | -1): void {
    for (const [member, { state }] of this.#views.get(agent) ?? []) {
      if (member === agent) continue
      this.#count(member, state, delta)
      this.#count(member, this.#impliedView(agent, member)?.state, delta === 1 ? -1 : 1)
    }
  }

  #count(member: string, state: MemberView['state'] | undefined, delta: 1 | -1): void {
    if (state === undefined) return
    this.#tallyOf(member)[TALLIED_AS[state]] += delta
    if (state !== 'alive') return
    this.#aliveOfAll += delta
    if (this.#running.has(member)) this.#aliveOfRunning += delta
  }

  #tallyOf(member: string): Tally {
    return getOrInsert(this.#tallies, member, () => ({ alive: 0, undecided: 0, gone: 0 }))
  }
}
