/**
 * Shrinks a schedule that fails only some of the time, with several attempts at once. It keeps the probability that each
 * part is needed, and removes the least likely ones together (Wang and others, "Probabilistic Delta Debugging", 2021).
 *
 * A schedule can have hundreds of API calls, of which a failure needs one or two. They would outnumber all other parts, so
 * they get rounds of their own, which alternate with the others and split the list of calls (Zeller's delta debugging).
 */
import type { Repertoire } from './generate.ts'
import { MEMBERS, type Schedule, type Step } from './schedule.ts'

/** A cut is named `step 3`, `feature label`, `member 2`, `half 3`, `filters 3`, `mutation 3 1` or `call 3 17`.
 * Numbers are those of the original. */
type Cuts = ReadonlySet<string>

export type Attempt = { readonly cuts: Cuts; readonly schedule: Schedule }

const NEEDED = { prior: 0.12, unlikely: 0.02, certain: 0.85 }
/** An attempt removes parts until its chance of keeping the failure would fall below this. */
const SUCCESS_MIN = 0.35
/** Rounds of each kind end after this many in a row without success. */
const IDLE_ROUNDS_MAX = { parts: 3, calls: 4, single: 2 }
/** The calls are split into this many groups. */
const CALL_GROUPS = 6

type RoundKind = keyof typeof IDLE_ROUNDS_MAX

export class Shrinker {
  /** The shortest schedule that has caused the failure. */
  schedule: Schedule
  readonly #original: Schedule
  readonly #random: () => number
  /** The cuts that may still be made, each with the probability that the failure needs that part. */
  readonly #needed: Map<string, number>
  readonly #nameOf: (seed: number) => string
  #made: Cuts = new Set()
  /** The kind of the last round. */
  #round: RoundKind = 'calls'
  readonly #idleRounds: Record<RoundKind, number> = { parts: 0, calls: 0, single: 0 }
  /** The cuts that lost the failure when they were made alone. */
  readonly #missedAlone = new Set<string>()
  /** The selections of calls that were tried, each as the text of the cuts that it leaves unmade. */
  readonly #triedCalls = new Set<string>()

  /**
   * A feature is dropped only if `features` allows its default. Single calls are removed only from steps that list them.
   * `nameOf` tells the kinds of call apart.
   */
  constructor(
    original: Schedule,
    features: Repertoire['features'],
    random: () => number,
    nameOf = (seed: number): string => String(seed % 256),
  ) {
    this.#nameOf = nameOf
    this.schedule = original
    this.#original = original
    this.#random = random
    const cuts = [
      ...original.steps.flatMap(({ mutations = [] }, index) => [
        ...['step', 'half', 'filters'].map((name) => `${name} ${index}`),
        ...mutations.map((_, at) => `mutation ${index} ${at}`),
      ]),
      ...Object.keys(original.features)
        .filter((name) => features[name]?.includes(null))
        .map((name) => `feature ${name}`),
      ...Array.from({ length: original.members }, (_, index) => `member ${index + 1}`),
    ]
    this.#needed = new Map(cuts.map((cut) => [cut, NEEDED.prior]))
  }

  /** At most `count` different schedules to try. None if nothing more can be removed. */
  propose(count: number): Attempt[] {
    const proposers = {
      parts: () => this.#withFewerParts(count),
      calls: () => this.#withFewerCalls(count),
      single: () => this.#withoutOnePart(count),
    }
    const kinds: RoundKind[] = this.#round === 'parts' ? ['calls', 'parts'] : ['parts', 'calls']
    for (const kind of [...kinds, 'single'] as const) {
      const attempts = this.#idleRounds[kind] < IDLE_ROUNDS_MAX[kind] ? proposers[kind]() : []
      this.#round = kind
      if (attempts.length > 0) return attempts
    }
    return []
  }

  /** A part can seem needed only because it was always removed together with one that is. So each is tried alone, last. */
  #withoutOnePart(count: number): Attempt[] {
    const size = sizeOf(this.schedule)
    const attempts = [...this.#needed.keys()]
      .filter((cut) => !this.#missedAlone.has(cut))
      .map((cut) => ({ cuts: new Set([cut]), schedule: this.#with([cut]) }))
    return attempts.filter(({ schedule }) => sizeOf(schedule) < size).slice(0, count)
  }

  /** The boldest untried selections first: one kind of call alone, one group alone, and then all but one of either. */
  #withFewerCalls(count: number): Attempt[] {
    const calls = this.#original.steps.flatMap((step, index) =>
      (reducedStep(step, index, this.#made, this.#renumbering()) ? (step.list ?? []) : [])
        .map(({ seed }, at) => ({ cut: `call ${index} ${at}`, name: this.#nameOf(seed) }))
        .filter(({ cut }) => !this.#made.has(cut)),
    )
    const kinds = [...Map.groupBy(calls, ({ name }) => name).values()]
    const groups = [
      ...Map.groupBy(calls, (_, at) => Math.floor((CALL_GROUPS * at) / calls.length)).values(),
    ]
    const without = (some: typeof calls): typeof calls => {
      const excluded = new Set(some)
      return calls.filter((call) => !excluded.has(call))
    }
    const attempts: Attempt[] = []
    for (const kept of [...kinds, ...groups, ...kinds.map(without), ...groups.map(without)]) {
      const key = kept.map(({ cut }) => cut).join()
      if (kept.length === 0 || kept.length === calls.length || this.#triedCalls.has(key)) continue
      this.#triedCalls.add(key)
      const cuts = new Set(without(kept).map(({ cut }) => cut))
      if (attempts.push({ cuts, schedule: this.#with(cuts) }) === count) break
    }
    return attempts
  }

  #renumbering(): Renumber {
    return renumberingOf(keptMembers(this.#original, this.#made))
  }

  #withFewerParts(count: number): Attempt[] {
    const current = JSON.stringify(this.schedule)
    const open = [...this.#needed].filter(
      ([cut, needed]) => needed < NEEDED.certain && JSON.stringify(this.#with([cut])) !== current,
    )
    const attempts = new Map<string, Attempt>()
    for (let tries = 0; open.length > 0 && attempts.size < count && tries < 4 * count; tries++) {
      const ranked = open
        .map(([cut, needed]) => ({ cut, needed, rank: needed * this.#random() }))
        .sort((one, other) => one.rank - other.rank)
      // Most schedules need few of their parts, so some attempts are bolder than the estimates advise. Every
      // fourth removes only one, because parts can stand in for each other, as members do.
      const successMin = SUCCESS_MIN ** ((1 + tries) % 4)
      let success = 1
      const chosen = ranked.filter(({ needed }, index) => {
        success *= 1 - needed
        return index === 0 || success >= successMin
      })
      const cuts = new Set(chosen.map(({ cut }) => cut))
      const schedule = this.#with(cuts)
      attempts.set(JSON.stringify(schedule), { cuts, schedule })
    }
    return [...attempts.values()]
  }

  /** `sensitivity` is the probability that an attempt which keeps all needed parts shows the failure. */
  learn(failing: readonly Attempt[], passing: readonly Attempt[], sensitivity: number): void {
    this.#idleRounds[this.#round] = failing.length > 0 ? 0 : this.#idleRounds[this.#round] + 1
    for (const { cuts } of passing) if (cuts.size === 1) this.#missedAlone.add([...cuts].join())
    if (this.#round === 'parts') this.#updateNeeds(failing, passing, sensitivity)
    const [best] = failing.toSorted((a, b) => sizeOf(a.schedule) - sizeOf(b.schedule))
    if (best === undefined) return
    this.schedule = best.schedule
    this.#made = new Set([...this.#made, ...best.cuts])
  }

  #updateNeeds(
    failing: readonly Attempt[],
    passing: readonly Attempt[],
    sensitivity: number,
  ): void {
    for (const { cuts } of failing) for (const cut of cuts) this.#needed.set(cut, NEEDED.unlikely)
    for (const { cuts } of passing) {
      const odds = [...cuts].map((cut) => [cut, this.#needed.get(cut) ?? 0] as const)
      const passes = 1 - sensitivity * odds.reduce((all, [, needed]) => all * (1 - needed), 1)
      for (const [cut, needed] of odds) this.#needed.set(cut, Math.min(1, needed / passes))
    }
  }

  #with(cuts: Iterable<string>): Schedule {
    return reduced(this.#original, new Set([...this.#made, ...cuts]))
  }
}

function sizeOf({ steps, features, members }: Schedule): number {
  const sizes = steps.map(
    ({ list = [], mutations = [] }) => 3 + mutations.length + Math.log2(1 + list.length),
  )
  return sizes.reduce((sum, size) => sum + size, Object.keys(features).length + members)
}

/** Gives the new numbers of those members that are kept. */
type Renumber = (members: readonly number[]) => number[]

function keptMembers({ members }: Schedule, cuts: Cuts): number[] {
  const all = Array.from({ length: members }, (_, index) => index + 1)
  const removed = all.filter((one) => cuts.has(`member ${one}`)).slice(0, members - MEMBERS.min)
  return all.filter((one) => !removed.includes(one))
}

function renumberingOf(kept: readonly number[]): Renumber {
  return (members) => members.map((one) => kept.indexOf(one) + 1).filter((one) => one > 0)
}

function reduced(original: Schedule, cuts: Cuts): Schedule {
  const kept = keptMembers(original, cuts)
  const steps = original.steps.flatMap(
    (step, index) => reducedStep(step, index, cuts, renumberingOf(kept)) ?? [],
  )
  const features = Object.entries(original.features).filter(
    ([name]) => !cuts.has(`feature ${name}`),
  )
  const startMs = Math.min(...steps.map(({ atMs }) => atMs))
  return {
    ...original,
    members: kept.length,
    features: Object.fromEntries(features),
    steps: steps.map((step) => ({ ...step, atMs: step.atMs - startMs })),
  }
}

/** Undefined if nothing is left of the step. */
function reducedStep(whole: Step, index: number, cuts: Cuts, renumber: Renumber): Step | undefined {
  const { peers: _, direction, protocol, largerThanBytes, ...unfiltered } = whole
  const step: Step = cuts.has(`filters ${index}`) ? unfiltered : whole
  const members = renumber(step.members)
  const [first] = members
  if (cuts.has(`step ${index}`) || first === undefined) return undefined
  const peers = step.peers && renumber(step.peers)
  const mutations = step.mutations?.filter((_, at) => !cuts.has(`mutation ${index} ${at}`))
  // The calls of a member that is removed go to another.
  const list = step.list
    ?.filter((_, at) => !cuts.has(`call ${index} ${at}`))
    .map(({ member, seed }) => ({ member: renumber([member])[0] ?? first, seed }))
  if ([peers, mutations, list].some((items) => items?.length === 0)) return undefined
  // Updates keep their rate.
  const isHalved = cuts.has(`half ${index}`) && step.kind !== 'updates'
  return {
    ...step,
    forMs: isHalved ? Math.round(step.forMs / 2) : step.forMs,
    members: list ? members.filter((one) => list.some(({ member }) => member === one)) : members,
    ...(peers && { peers }),
    ...(mutations && { mutations }),
    ...(list && { list, amount: list.length }),
  }
}
