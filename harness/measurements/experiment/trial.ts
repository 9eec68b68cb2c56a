/** A trial is one planned run. This file also has the orders in which plans arrange their trials. */

import { seededRandom } from '../../../agent/runtime/random.ts'
import { invalidAdvice } from '../../../analysis/judgement/findings/invalid-runs.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { UserError } from '../../machine/errors.ts'
import type { RunOptions } from '../../run/run-options.ts'

export type TrialOptions = Omit<RunOptions, 'name' | 'resultsDir' | 'tracesDir' | 'signal'>

/** What the engine knows about a trial of any kind. */
export type PlannedTrial = {
  /** The folder name of the first attempt. Later attempts add `-2`, `-3` and so on. */
  readonly name: string
  readonly label: string
  /** Trials of the same program and settings. An arm that keeps failing is given up. */
  readonly arm?: string
}

/** A trial that leaves a run record. */
export type Trial = PlannedTrial & { readonly options: TrialOptions }

/** A cluster that broke while forming leaves both a record and an error. */
export type Attempt<R = RunRecord> = {
  readonly record?: R | undefined
  readonly error?: UserError | undefined
}

/** The last attempt at a trial. It is usable unless it has a `problem`. */
export type TrialResult<T extends PlannedTrial = Trial, R = RunRecord> = Attempt<R> & {
  readonly trial: T
  readonly problem?: Finding | undefined
  /** The problems of all attempts at the trial, including the last. */
  readonly rejected: readonly Finding[]
  /** The trial was finished earlier, and has been read from disk. */
  readonly isStored: boolean
}

/** The options of a run that lasts until its scenario ends, and has no use for RTTs. */
export const SCRIPTED = {
  scenarioOptions: {},
  network: 'virtual',
  agentsPerProcess: 1,
  basePort: undefined,
  durationMs: 1,
  spans: false,
  transport: 'auto',
  bareRtt: false,
} as const satisfies Partial<TrialOptions>

export function adviceFor({ problem, error }: TrialResult): string | undefined {
  return invalidAdvice(problem) ?? error?.suggestion
}

/** The seed of a round. All its trials share it, so that their members make the same choices. */
export function seedOf(seed: number, round: number): number {
  return (seed + round) % 2 ** 32
}

/** Every item once per round, in a new random order each time, so that drift affects all alike. Rounds count from 1. */
export function shuffledRounds<T>(
  items: readonly T[],
  rounds: number,
  seed: number,
): { readonly item: T; readonly round: number }[] {
  const random = seededRandom(seed, 0)
  return Array.from({ length: rounds }, (_, index) =>
    items
      .map((item) => ({ item, round: index + 1, sortKey: random() }))
      .sort((one, other) => one.sortKey - other.sortKey),
  ).flat()
}

/** Orders `count` pairs at random, so that each item starts one of every two pairs. A longer plan starts like a shorter one. */
export function balancedPairs<T>(one: T, other: T, count: number, seed: number): [T, T][] {
  const random = seededRandom(seed, 0)
  const pairs: [T, T][] = []
  while (pairs.length < count) {
    const [first, second] = random() < 0.5 ? [one, other] : [other, one]
    pairs.push([first, second], [second, first])
  }
  return pairs.slice(0, count)
}
