/**
 * The search of the random case. It draws schedules for the commit. Each new signature is then tried on the base, if
 * there is one, and its schedule is shrunk, while the search goes on.
 */

import { availableParallelism } from 'node:os'
import { seededRandom } from '../../../agent/runtime/random.ts'
import type { Failure } from '../../../analysis/conformance/judge.ts'
import {
  type Evidence,
  statusOf,
  wantsPairs,
} from '../../../analysis/conformance/random/evidence.ts'
import { drawSchedule, intensified } from '../../../analysis/conformance/random/generate.ts'
import {
  couldShow,
  ERROR_PREFIX,
  endingOf,
  findingsOf,
} from '../../../analysis/conformance/random/judge-run.ts'
import { reseeded, type Schedule } from '../../../analysis/conformance/random/schedule.ts'
import { Shrinker } from '../../../analysis/conformance/random/shrink.ts'
import type { Attribution } from '../../../analysis/conformance/result.ts'
import { newErrors } from '../../../analysis/metrics/sections/new-errors.ts'
import type { Proportion } from '../../../analysis/statistics/fisher.ts'
import { seedOf } from '../../experiment/trial.ts'
import type { Outcome, RandomSide, RunSchedule } from './runner.ts'

export type SearchPlan = {
  readonly commit: RandomSide
  readonly base: RandomSide | undefined
  readonly seed: number
  readonly budgetMs: number
  /** Repeats this schedule instead of drawing others, and does not shrink it. */
  readonly replay?: { readonly schedule: Schedule; readonly runs: number } | undefined
}

/** A schedule that has shown a signature, and how its repeats went. */
type Witness = { outcome: Outcome; runs: number; failed: number }

export type Suspect = Evidence & {
  readonly signature: string
  /** Undefined without a base. */
  status: Attribution['status'] | undefined
  /** Which of its kind it was to be tested in pairs, from 1. */
  rank: number
  readonly witnesses: Witness[]
  /** Set once it has been shrunk. */
  shortest: Witness | undefined
  readonly paired: Record<'base' | 'candidate', Outcome[]>
}

/** What all runs of one side have shown, apart from those that shrink a schedule. */
type Tally = { runs: number; readonly shown: Map<string, number> }

/** Real runs take seconds, and simulated runs a small part of that. */
const EFFORT = {
  real: { reserveMs: 30_000, roundRuns: 12, hits: 1, repeatsMax: 3, firstRuns: 4, lastRuns: 8 },
  simulated: {
    reserveMs: 5000,
    roundRuns: 48,
    hits: 2,
    repeatsMax: 24,
    firstRuns: 16,
    lastRuns: 32,
  },
}
const PAIRS_AT_ONCE_MAX = 8
const WITNESSES_MAX = 50
const IDLE_ROUNDS_MAX = 3
/** Starting and recording a run costs about as much as this many of its members. */
const RUN_COST_IN_MEMBERS = 5

export class Search {
  readonly suspects = new Map<string, Suspect>()
  readonly tallies: Record<'commit' | 'base', Tally> = {
    commit: { runs: 0, shown: new Map() },
    base: { runs: 0, shown: new Map() },
  }
  /** The runs whose folders were kept. */
  readonly kept: string[] = []
  /** How long the drawn schedules took, and how long those had run that the end of the search cut short. */
  readonly timesMs: Record<'finished' | 'cut', number[]> = { finished: [], cut: [] }
  readonly #plan: SearchPlan
  readonly #runSchedule: RunSchedule
  readonly #observer: SearchObserver
  readonly #effort: (typeof EFFORT)['real']
  readonly #random: () => number
  readonly #endsAtMs: number
  readonly #ended = new AbortController()
  readonly #signal: AbortSignal
  readonly #tasks = new Set<Promise<unknown>>()
  readonly #busy = new Set<Suspect>()
  readonly #screens = new WeakMap<Outcome, Promise<Outcome | undefined>>()
  readonly #tested = { errors: 0, failures: 0 }
  #error: unknown

  constructor(plan: SearchPlan, run: RunSchedule, observer: SearchObserver, signal: AbortSignal) {
    this.#plan = plan
    this.#runSchedule = run
    this.#observer = observer
    this.#effort = EFFORT[plan.commit.run.isSimulated ? 'simulated' : 'real']
    this.#random = seededRandom(plan.seed, 1)
    this.#endsAtMs = performance.now() + plan.budgetMs
    this.#signal = AbortSignal.any([signal, this.#ended.signal])
  }

  /** Ends with the budget. With a base, it ends once a new failure has been shrunk, because that decides the check. */
  async perform(): Promise<void> {
    const { budgetMs, seed, replay, commit } = this.#plan
    const timer = setTimeout(() => this.#ended.abort(), Math.min(budgetMs, 2 ** 31 - 1))
    const reserveMs = replay ? 0 : Math.min(budgetMs / 4, this.#effort.reserveMs)
    let drawn = 0
    const explore = async (): Promise<void> => {
      while (!this.#signal.aborted && this.#leftMs() > reserveMs && !this.#isBlamed()) {
        const index = drawn++
        if (replay && index >= replay.runs) return
        const schedule = replay
          ? reseeded(replay.schedule, index)
          : drawSchedule(commit.repertoire, seededRandom(seedOf(seed, index), 0))
        const start = Promise.withResolvers<void>()
        this.#spawn(this.#explore(schedule, start.resolve).finally(start.resolve))
        await start.promise
      }
    }
    for (let count = 0; count < availableParallelism(); count++) this.#spawn(explore())
    while (this.#tasks.size > 0) await Promise.all(this.#tasks)
    clearTimeout(timer)
    if (this.#error !== undefined) throw this.#error
    for (const suspect of this.suspects.values()) this.#update(suspect)
  }

  countOf(side: 'commit' | 'base', signature: string): Proportion {
    const { runs, shown } = this.tallies[side]
    return { runs, failed: shown.get(signature) ?? 0 }
  }

  async #explore(schedule: Schedule, onStart: () => void): Promise<void> {
    const isNews = (signature: string): boolean =>
      !this.suspects.has(signature) && !this.#isOrdinary(signature)
    let startedMs: number | undefined
    const outcome = await this.#run('commit', schedule, isNews, this.#signal, () => {
      startedMs ??= performance.now()
      onStart()
    })
    if (startedMs !== undefined)
      this.timesMs[outcome ? 'finished' : 'cut'].push(performance.now() - startedMs)
    if (outcome === undefined) return
    this.#count('commit', outcome)
    this.#observer.explored(outcome)
    for (const signature of findingsOf(outcome).keys()) {
      if (this.#isOrdinary(signature)) continue
      const suspect = this.suspects.get(signature) ?? this.#addSuspect(signature, outcome)
      suspect.sightings++
      if (suspect.witnesses.length < WITNESSES_MAX)
        suspect.witnesses.push({ outcome, runs: 0, failed: 0 })
      if (!this.#busy.has(suspect) && !suspect.shortest) this.#spawn(this.#investigate(suspect))
    }
  }

  /** An error means something only if the base lacks it, or if it is the point of the repeated schedule. */
  #isOrdinary(signature: string): boolean {
    const { base, replay } = this.#plan
    if (!signature.startsWith(ERROR_PREFIX)) return false
    return base ? this.tallies.base.shown.has(signature) : signature !== replay?.schedule.signature
  }

  #addSuspect(signature: string, outcome: Outcome): Suspect {
    const isError = signature.startsWith(ERROR_PREFIX)
    const suspect: Suspect = {
      ...{ isError, isOnBase: false, sightings: 0, pairs: 0, commitOnly: 0, baseOnly: 0, both: 0 },
      ...{ signature, status: undefined, rank: 0, witnesses: [], shortest: undefined },
      paired: { base: [], candidate: [] },
    }
    this.suspects.set(signature, suspect)
    if (!isError) this.#observer.found(findingsOf(outcome).get(signature) as Failure, undefined)
    return suspect
  }

  async #investigate(suspect: Suspect): Promise<void> {
    const { base, replay } = this.#plan
    this.#busy.add(suspect)
    if (base !== undefined) await this.#attribute(suspect)
    const isNew = suspect.status === 'new'
    if (isNew) this.#observer.found(failureOf(suspect), 'new')
    if (!replay && (isNew || base === undefined)) await this.#shrink(suspect)
    this.#busy.delete(suspect)
    if (isNew && ![...this.#busy].some(({ status }) => status === 'new')) this.#ended.abort()
  }

  async #attribute(suspect: Suspect): Promise<void> {
    const { outcome } = bestWitness(suspect)
    // One run of the base clears most errors, and all those of one run share it.
    const screen = this.#screens.get(outcome) ?? this.#runCounted('base', outcome.schedule)
    this.#screens.set(outcome, screen)
    const screened = await screen
    if (suspect.isError && this.#isOrdinary(suspect.signature)) return
    // It clears most known failures too. The pair was chosen for the commit's failure, so it never counts against it.
    if (suspect.pairs === 0 && screened && findingsOf(screened).has(suspect.signature)) {
      Object.assign(suspect, { pairs: 1, both: 1 })
      return this.#update(suspect)
    }
    suspect.rank ||= ++this.#tested[suspect.isError ? 'errors' : 'failures']
    const decided = new AbortController()
    const signal = AbortSignal.any([this.#signal, decided.signal])
    const pairs = new Set<Promise<void>>()
    const isSimulated = this.#effort === EFFORT.simulated
    // Once one signature is blamed, the machine's time goes to shrinking it.
    for (this.#update(suspect); !signal.aborted && !this.#isBlamed(); this.#update(suspect)) {
      const width = Math.min(PAIRS_AT_ONCE_MAX, (suspect.isError ? 1 : 2) + 2 * suspect.commitOnly)
      const wants = (more: number): boolean =>
        wantsPairs({ ...suspect, pairs: suspect.pairs + more }, suspect.rank, isSimulated)
      if (pairs.size < width && wants(pairs.size)) {
        const pair = this.#runPair(suspect, signal).finally(() => pairs.delete(pair))
        pairs.add(pair)
        this.#spawn(pair)
      } else if (pairs.size > 0 && wants(0)) await Promise.race(pairs)
      else break
    }
    decided.abort()
  }

  async #runPair(suspect: Suspect, signal: AbortSignal): Promise<void> {
    const { signature } = suspect
    const witness = this.#witnessToTry(suspect)
    const schedule = this.#reseeded(witness.outcome.schedule)
    // The side that starts first has a slightly different machine, so chance chooses it.
    const sides =
      this.#random() < 0.5 ? (['commit', 'base'] as const) : (['base', 'commit'] as const)
    const outcomes = await Promise.all(
      sides.map((side) =>
        this.#runCounted(side, schedule, signal, side === 'commit' ? signature : undefined),
      ),
    )
    const [ofCommit, ofBase] = sides[0] === 'commit' ? outcomes : outcomes.toReversed()
    if (ofCommit === undefined || ofBase === undefined || signal.aborted) return
    const [isOnCommit, isOnBase] = [ofCommit, ofBase].map((one) => findingsOf(one).has(signature))
    suspect.pairs++
    witness.runs++
    if (isOnCommit) Object.assign(witness, { outcome: ofCommit, failed: witness.failed + 1 })
    if (isOnCommit && !suspect.witnesses.includes(witness)) suspect.witnesses.push(witness)
    suspect.paired.base.push(ofBase)
    suspect.paired.candidate.push(ofCommit)
    // A commit that fixes a crash is not to blame for what that crash has hidden.
    const ending = endingOf(ofBase)?.signature ?? ''
    const isFair = couldShow(ofBase, signature) || this.tallies.commit.shown.has(ending)
    if (isOnCommit && isOnBase) suspect.both++
    else if (isOnCommit && isFair) suspect.commitOnly++
    else if (isOnBase) suspect.baseOnly++
  }

  /** A pair is fair under any schedule, so half of them try to improve on a witness that mostly misses. */
  #witnessToTry(suspect: Suspect): Witness {
    const best = bestWitness(suspect)
    if (this.#plan.replay || 2 * best.failed >= best.runs || this.#random() < 0.5) return best
    const schedule = intensified(best.outcome.schedule, this.#random)
    return { outcome: { ...best.outcome, schedule }, runs: 0, failed: 0 }
  }

  #update(suspect: Suspect): void {
    if (this.#plan.base === undefined || suspect.status === 'new') return
    suspect.isOnBase ||= this.tallies.base.shown.has(suspect.signature)
    const status = statusOf(suspect, Math.max(1, suspect.rank))
    if (status === 'new' && failureOf(suspect).reason === 'new-error') {
      const unpaired = newErrors(new Map([['steady', suspect.paired]]))
      // The base has a reworded message under another signature.
      suspect.isOnBase = !unpaired.some((one) => ERROR_PREFIX + one.signature === suspect.signature)
    }
    suspect.status = suspect.isError && suspect.isOnBase ? 'known' : status
  }

  async #shrink(suspect: Suspect): Promise<void> {
    const { signature } = suspect
    const { roundRuns, hits, repeatsMax, firstRuns, lastRuns } = this.#effort
    const original = bestWitness(suspect)
    await this.#repeat(original, signature, firstRuns - original.runs)
    // It is tried again with the next schedule that shows it.
    if (original.failed === 0) return
    const rate = (original.failed + 1) / (original.runs + 1)
    const repeats = Math.min(repeatsMax, Math.max(hits, Math.round((1.4 * hits) / rate)))
    const { features } = this.#plan.commit.repertoire
    const shrinker = new Shrinker(original.outcome.schedule, features, this.#random)
    let shortest = original
    let [roundMs, idleRounds] = [0, 0]
    while (idleRounds < IDLE_ROUNDS_MAX && this.#leftMs() > 2 * roundMs && !this.#signal.aborted) {
      const startedMs = performance.now()
      const attempts = shrinker.propose(Math.max(2, Math.floor(roundRuns / repeats)))
      if (attempts.length === 0) break
      const witnesses = await Promise.all(
        attempts.map(({ schedule }) =>
          this.#repeat(
            { outcome: { ...original.outcome, schedule }, runs: 0, failed: 0 },
            signature,
            repeats,
          ),
        ),
      )
      const failing = attempts.filter((_, index) => (witnesses[index]?.failed ?? 0) >= hits)
      const passing = attempts.filter((one) => !failing.includes(one))
      shrinker.learn(failing, passing, 1 - (1 - rate) ** (repeats / hits))
      shortest =
        witnesses[attempts.findIndex((one) => one.schedule === shrinker.schedule)] ?? shortest
      idleRounds = failing.length > 0 ? 0 : idleRounds + 1
      roundMs = performance.now() - startedMs
    }
    // The runs that chose the schedule would flatter it.
    const fresh = shortest === original ? original : { ...shortest, runs: 0, failed: 0 }
    await this.#repeat(fresh, signature, lastRuns - fresh.runs)
    const isReliable = fresh.runs === 0 || (4 * fresh.failed) / fresh.runs >= rate
    suspect.shortest = isReliable ? fresh : original
  }

  async #repeat(witness: Witness, signature: string, count: number): Promise<Witness> {
    const { schedule } = witness.outcome
    const repeat = async (): Promise<void> => {
      const outcome = await this.#run(
        'commit',
        this.#reseeded(schedule),
        (one) => one === signature,
      )
      if (outcome === undefined) return
      witness.runs++
      if (findingsOf(outcome).has(signature))
        Object.assign(witness, { outcome, failed: witness.failed + 1 })
    }
    await Promise.all(Array.from({ length: Math.max(0, count) }, repeat))
    return witness
  }

  async #runCounted(
    side: 'commit' | 'base',
    schedule: Schedule,
    signal = this.#signal,
    kept?: string,
  ): Promise<Outcome | undefined> {
    const outcome = await this.#run(side, schedule, (one) => one === kept, signal)
    if (outcome !== undefined) this.#count(side, outcome)
    return outcome
  }

  #run(
    name: 'commit' | 'base',
    schedule: Schedule,
    isKept: (signature: string) => boolean,
    signal = this.#signal,
    onStart?: () => void,
  ): Promise<Outcome | undefined> {
    const keeps = (outcome: Outcome): boolean =>
      [...findingsOf(outcome).keys()].some(isKept) && this.kept.push(outcome.record?.id ?? '') > 0
    const side = this.#plan[name] as RandomSide
    return this.#runSchedule({ schedule, side, name, keeps, onStart }, signal)
  }

  #count(side: 'commit' | 'base', outcome: Outcome): void {
    const tally = this.tallies[side]
    tally.runs++
    for (const signature of findingsOf(outcome).keys())
      tally.shown.set(signature, (tally.shown.get(signature) ?? 0) + 1)
  }

  /** The first error ends the search. */
  #spawn(task: Promise<unknown>): void {
    const tracked = task
      .catch((error: unknown) => {
        this.#error ??= error
        this.#ended.abort()
      })
      .finally(() => this.#tasks.delete(tracked))
    this.#tasks.add(tracked)
  }

  #reseeded(schedule: Schedule): Schedule {
    return reseeded(schedule, Math.ceil(this.#random() * 2 ** 24))
  }

  #isBlamed(): boolean {
    return [...this.suspects.values()].some(({ status }) => status === 'new')
  }

  #leftMs(): number {
    return this.#endsAtMs - performance.now()
  }
}

export type SearchObserver = {
  explored(outcome: Outcome): void
  /** Called when a failure is first seen, and again if it is blamed on the commit. */
  found(failure: Failure, status: 'new' | undefined): void
}

/** The schedule that is most likely to show the signature again, for its cost. Of equals, the first has a kept run. */
export function bestWitness({ witnesses, shortest }: Suspect): Witness {
  const worth = ({ runs, failed, outcome }: Witness): number => (failed + 1) / (runs + 2) / (outcome.schedule.members + RUN_COST_IN_MEMBERS)
  return shortest ?? witnesses.reduce((best, one) => (worth(one) > worth(best) ? one : best))
}

export function failureOf(suspect: Suspect): Failure {
  return findingsOf(bestWitness(suspect).outcome).get(suspect.signature) as Failure
}
