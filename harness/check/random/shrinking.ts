/**
 * Shrinks one failure's schedule, as a part of the search's state machine. It works in batches of runs of the commit:
 *
 *     confirm --> round --> round --> ... --> verify --> done
 *
 * `confirm` measures how often the schedule repeats the failure. Each `round` runs several smaller schedules, each often
 * enough for that rate. `verify` repeats the last one afresh, because the runs that chose it would flatter it.
 */
import { type Attempt, Shrinker } from '../../../analysis/check/random/shrink.ts'
import { callNamer, withListedCalls } from './calls.ts'
import type { RandomSide } from './runner.ts'
import { derivedWitness, sightedWitness, type Witness } from './witness.ts'

export type Shrinking = {
  phase: 'confirm' | 'round' | 'verify' | 'done'
  readonly original: Witness
  /** The smallest schedule so far that has shown the failure. */
  best: Witness
  /** Whether no attempt to make `best` smaller is left. It is false if the time ran out, or if the result was unreliable. */
  isShortest: boolean
  readonly shrinker: Shrinker
  /** The current round's schedules. */
  attempts: readonly (Attempt & { readonly witness: Witness })[]
  /** One entry for each run of the batch that has not been requested yet. */
  readonly queue: Witness[]
  /** The runs of the batch that have not ended. */
  runsLeft: number
  batchStartedMs: number
}

export type ShrinkEffort = {
  readonly confirmRuns: number
  readonly roundRuns: number
  /** An attempt succeeds if this many of its at most `repeatsMax` runs show the failure. */
  readonly hits: number
  readonly repeatsMax: number
  readonly verifyRuns: number
}

export type Clock = { readonly nowMs: number; readonly leftMs: number }

/** The result must repeat the failure at least this share as often as the original did. */
const RATE_KEPT_MIN = 0.25

export function startShrinking(
  original: Witness,
  { repertoire, callNames }: RandomSide,
  random: () => number,
  effort: ShrinkEffort,
  clock: Clock,
): Shrinking {
  const listed = withListedCalls(original.schedule)
  const shrinking: Shrinking = {
    phase: 'confirm',
    original,
    best: original,
    isShortest: false,
    shrinker: new Shrinker(listed, repertoire.features, random, callNamer(callNames)),
    attempts: [],
    queue: [],
    runsLeft: 0,
    batchStartedMs: clock.nowMs,
  }
  startBatch(shrinking, [original], effort.confirmRuns - original.runs, clock)
  if (shrinking.runsLeft === 0) advance(shrinking, effort, clock)
  return shrinking
}

/** Takes note that a run of the batch has ended, and has been counted in its witness. */
export function afterRun(shrinking: Shrinking, effort: ShrinkEffort, clock: Clock): void {
  if (--shrinking.runsLeft === 0) advance(shrinking, effort, clock)
}

function advance(shrinking: Shrinking, effort: ShrinkEffort, clock: Clock): void {
  const { phase, original, shrinker, attempts, best } = shrinking
  const { hits, repeatsMax, roundRuns, verifyRuns } = effort
  const rate = (original.failed + 1) / (original.runs + 1)
  if (phase === 'verify' || original.failed === 0) {
    if (best.failed < RATE_KEPT_MIN * rate * best.runs) {
      shrinking.best = original
      shrinking.isShortest = false
    }
    shrinking.phase = 'done'
    return
  }
  const repeats = Math.min(repeatsMax, Math.max(hits, Math.round((1.4 * hits) / rate)))
  if (phase === 'round') {
    const failing = attempts.filter(({ witness }) => witness.failed >= hits)
    const passing = attempts.filter((one) => !failing.includes(one))
    shrinker.learn(failing, passing, 1 - (1 - rate) ** (repeats / hits))
    shrinking.best = failing.find((one) => one.schedule === shrinker.schedule)?.witness ?? best
  }
  const proposed = shrinker.propose(Math.max(2, Math.floor(roundRuns / repeats)))
  // Another round must leave time to verify its result.
  const hasTime = clock.leftMs > 2 * (clock.nowMs - shrinking.batchStartedMs)
  if (proposed.length > 0 && hasTime) {
    shrinking.phase = 'round'
    shrinking.attempts = proposed.map((attempt) => ({
      ...attempt,
      witness: derivedWitness(original.outcome, attempt.schedule),
    }))
    const witnesses = shrinking.attempts.map(({ witness }) => witness)
    startBatch(shrinking, witnesses, repeats, clock)
    return
  }
  shrinking.phase = 'verify'
  shrinking.isShortest = proposed.length === 0
  if (shrinking.best !== original) shrinking.best = sightedWitness(shrinking.best.outcome)
  startBatch(shrinking, [shrinking.best], verifyRuns - shrinking.best.runs, clock)
  if (shrinking.runsLeft === 0) advance(shrinking, effort, clock)
}

function startBatch(
  shrinking: Shrinking,
  witnesses: readonly Witness[],
  repeats: number,
  { nowMs }: Clock,
): void {
  for (let count = 0; count < repeats; count++) shrinking.queue.push(...witnesses)
  shrinking.runsLeft = shrinking.queue.length
  shrinking.batchStartedMs = nowMs
}
