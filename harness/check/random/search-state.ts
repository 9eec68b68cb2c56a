/** The state of the search's machine, and its requests. search.ts explains the machine. */
import { seededRandom } from '../../../agent/runtime/random.ts'
import type { Schedule } from '../../../analysis/check/random/schedule.ts'
import type { FailureKind } from '../../../analysis/records/failures.ts'
import { type Coverage, newCoverage } from './coverage.ts'
import type { Outcome, RandomSide } from './runner.ts'
import type { ShrinkEffort } from './shrinking.ts'
import {
  isError,
  type Match,
  pairsWanted,
  type SideName,
  type Suspect,
  type Tallies,
  type Tally,
  type Test,
} from './suspect.ts'
import type { Witness } from './witness.ts'

export type SearchPlan = {
  readonly commit: RandomSide
  readonly base: RandomSide | undefined
  readonly seed: number
  readonly budgetMs: number
  /** Repeats this schedule instead of drawing others, and does not shrink it. */
  readonly replay?: { readonly schedule: Schedule; readonly runs: number } | undefined
}

export type RunOrder = {
  readonly kind: 'run'
  readonly id: number
  readonly side: SideName
  readonly schedule: Schedule
  /** The run need not wait for recovery, because the failure comes before it. */
  readonly isBrief: boolean
}

export type Request =
  | RunOrder
  /** The folders of this run are not needed. */
  | { readonly kind: 'discard'; readonly run: string }
  /** The suspect's schedule must be saved. */
  | { readonly kind: 'save'; readonly suspect: Suspect; readonly news: 'found' | 'new' | 'shrunk' }
  /** The runs that have not ended are no longer needed. */
  | { readonly kind: 'cancel' }

/** The two runs of a pair share this. */
export type OpenPair = {
  readonly suspect: Suspect
  readonly test: Test
  readonly witness: Witness
  readonly ended: Partial<Record<SideName, Outcome | undefined>>
}

export type Purpose =
  | { readonly kind: 'draw' }
  /** Shows that the base can run at all. */
  | { readonly kind: 'control' }
  /** `seen` is the commit's run of the schedule. */
  | { readonly kind: 'screen'; readonly suspects: readonly Suspect[]; readonly seen: Outcome }
  | { readonly kind: 'pair'; readonly pair: OpenPair }
  | { readonly kind: 'shrink'; readonly suspect: Suspect; readonly witness: Witness }

/** The runs by what they were spent on. `failures` and `errors` count the screens and pairs of each. */
export type Spending = Record<'schedules' | 'failures' | 'errors' | 'shrinking', number>

export type Search = {
  readonly plan: SearchPlan
  readonly effort: Effort
  readonly random: () => number
  readonly suspects: Map<string, Suspect>
  readonly tallies: Tallies
  /** All screens and pairs that have ended. */
  readonly matches: Match[]
  readonly spent: Spending
  /** The runs of the tests of each kind of failure, without errors. A long run counts as several. */
  readonly spentOnKind: Map<FailureKind, number>
  /** The runs that were requested and have not ended. `startedMs` is undefined while one waits. */
  readonly open: Map<number, { order: RunOrder; purpose: Purpose; startedMs: number | undefined }>
  readonly coverage: Coverage
  /** The commit's runs whose schedules the base must run too, apart from the first screen of each test. */
  readonly forBase: Outcome[]
  /** The loads that the commit has not accepted, and that the base was therefore given. */
  readonly offered: Set<string>
  /** The runs whose folders were kept. */
  readonly kept: Set<string>
  /** How many tests of each kind have had a pair. Races are many, and must not raise the bar for the others. */
  readonly tested: Record<'failures' | 'races' | 'errors', number>
  /** The most runs that wait for the machine. More would be chosen on older knowledge. */
  readonly waitingMax: number
  isOver: boolean
}

type Effort = ShrinkEffort & {
  /** The end of the budget in which no schedule is drawn, so that the last ones can end and be tested. */
  readonly reserveMs: number
  /** The factor on the number of pairs that a suspect may get. */
  readonly pairs: number
  /** A run that is longer than this costs more than others. */
  readonly usualRunS: number
}

/** Real runs take seconds, and simulated runs a small part of that. */
const EFFORT: Readonly<Record<'real' | 'simulated', Effort>> = {
  real: {
    reserveMs: 30_000,
    pairs: 1,
    usualRunS: 12,
    confirmRuns: 4,
    roundRuns: 12,
    hits: 1,
    repeatsMax: 3,
    verifyRuns: 8,
  },
  simulated: {
    reserveMs: 5000,
    pairs: 4,
    usualRunS: Number.POSITIVE_INFINITY,
    confirmRuns: 16,
    roundRuns: 48,
    hits: 2,
    repeatsMax: 24,
    verifyRuns: 32,
  },
}
const PAIRS_AT_ONCE_MAX = 8

export function newSearch(plan: SearchPlan, waitingMax: number): Search {
  const tally = (): Tally => ({
    runs: 0,
    formed: 0,
    usable: 0,
    shown: new Map(),
    exercised: new Set(),
  })
  return {
    plan,
    effort: EFFORT[plan.commit.run.isSimulated ? 'simulated' : 'real'],
    random: seededRandom(plan.seed, 1),
    suspects: new Map(),
    tallies: { commit: tally(), base: tally() },
    matches: [],
    spent: { schedules: 0, failures: 0, errors: 0, shrinking: 0 },
    spentOnKind: new Map(),
    open: new Map(),
    coverage: newCoverage(),
    forBase: [],
    offered: new Set(),
    kept: new Set(),
    tested: { failures: 0, races: 0, errors: 0 },
    waitingMax,
    isOver: false,
  }
}

/** The loads that only the base's members accept. */
export function lostLoads({ tallies: { commit, base }, offered }: Search): string[] {
  return [...offered].filter((kind) => base.exercised.has(kind) && !commit.exercised.has(kind))
}

export function isBlamed({ suspects }: Search): boolean {
  return [...suspects.values()].some(({ weight }) => weight?.status === 'new')
}

/** Whether the suspect's test should start a screen or a pair now. */
export function wantsRuns({ effort }: Search, suspect: Suspect, hasSpareTime: boolean): boolean {
  const { test, weight } = suspect
  if (test === undefined) return false
  if (test.screen === 'due') return !(isError(suspect) && weight?.status === 'known')
  const wanted = pairsWanted(suspect, effort.pairs, hasSpareTime)
  return test.pairsPending < Math.min(PAIRS_AT_ONCE_MAX, wanted)
}

export function newTest(witnesses: Witness[]): Test {
  return { witnesses, screen: 'due', rank: undefined, pairs: [], pairsPending: 0 }
}
