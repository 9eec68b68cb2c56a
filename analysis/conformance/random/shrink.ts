/**
 * Shrinks a schedule that fails only some of the time, with several attempts at once. It keeps the probability that each
 * part is needed, and removes the least likely ones together (Wang and others, "Probabilistic Delta Debugging", 2021).
 */
import type { Repertoire } from './generate.ts'
import { isAmong, LOADS, MEMBERS, type Schedule, type Step } from './schedule.ts'

/** A cut is named `step 3`, `feature label`, `member 2`, `half 3` or `filters 3`. Numbers are those of the original. */
type Cuts = ReadonlySet<string>

export type Attempt = { readonly cuts: Cuts; readonly schedule: Schedule }

const NEEDED = { prior: 0.12, unlikely: 0.02, certain: 0.85 }
/** An attempt removes parts until its chance of keeping the failure would fall below this. */
const SUCCESS_MIN = 0.35

export class Shrinker {
  /** The shortest schedule that has caused the failure. */
  schedule: Schedule
  readonly #original: Schedule
  readonly #random: () => number
  /** The cuts that may still be made, each with the probability that the failure needs that part. */
  readonly #needed: Map<string, number>
  #made: Cuts = new Set()

  /** A feature is dropped only if `features` allows its default. */
  constructor(original: Schedule, features: Repertoire['features'], random: () => number) {
    this.schedule = original
    this.#original = original
    this.#random = random
    const cuts = [
      ...original.steps.flatMap((_, index) =>
        ['step', 'half', 'filters'].map((name) => `${name} ${index}`),
      ),
      ...Object.keys(original.features)
        .filter((name) => features[name]?.includes(null))
        .map((name) => `feature ${name}`),
      ...Array.from({ length: original.members }, (_, index) => `member ${index + 1}`),
    ]
    this.#needed = new Map(cuts.map((cut) => [cut, NEEDED.prior]))
  }

  /** At most `count` different schedules to try. None if nothing more can be removed. */
  propose(count: number): Attempt[] {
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
    for (const { cuts } of failing) for (const cut of cuts) this.#needed.set(cut, NEEDED.unlikely)
    for (const { cuts } of passing) {
      const odds = [...cuts].map((cut) => [cut, this.#needed.get(cut) ?? 0] as const)
      const passes = 1 - sensitivity * odds.reduce((all, [, needed]) => all * (1 - needed), 1)
      for (const [cut, needed] of odds) this.#needed.set(cut, Math.min(1, needed / passes))
    }
    const [best] = failing.toSorted((a, b) => sizeOf(a.schedule) - sizeOf(b.schedule))
    if (best === undefined) return
    this.schedule = best.schedule
    this.#made = new Set([...this.#made, ...best.cuts])
  }

  #with(cuts: Iterable<string>): Schedule {
    return reduced(this.#original, new Set([...this.#made, ...cuts]))
  }
}

function sizeOf({ steps, features, members }: Schedule): number {
  return 3 * steps.length + Object.keys(features).length + members
}

function reduced(original: Schedule, cuts: Cuts): Schedule {
  const all = Array.from({ length: original.members }, (_, index) => index + 1)
  const removed = all.filter((one) => cuts.has(`member ${one}`))
  const kept = all.filter((one) => !removed.slice(0, all.length - MEMBERS.min).includes(one))
  const renumber = (members: readonly number[]): number[] =>
    members.map((one) => kept.indexOf(one) + 1).filter((one) => one > 0)
  const steps = original.steps.flatMap((whole, index) => {
    const { peers, direction, protocol, largerThanBytes, ...unfiltered } = whole
    const chosen: Step = cuts.has(`filters ${index}`) ? unfiltered : whole
    const step = {
      ...(cuts.has(`half ${index}`) ? halved(chosen) : chosen),
      members: renumber(chosen.members),
      ...(chosen.peers && { peers: renumber(chosen.peers) }),
    }
    return cuts.has(`step ${index}`) || !step.members[0] || step.peers?.length === 0 ? [] : step
  })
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

/** A load keeps its rate and size, and loses the second half of its kinds of call. A fault lasts half as long. */
function halved(step: Step): Step {
  if (!isAmong(LOADS, step.kind)) return { ...step, forMs: Math.round(step.forMs / 2) }
  const { calls } = step
  return calls ? { ...step, calls: calls.slice(0, Math.ceil(calls.length / 2)) } : step
}
