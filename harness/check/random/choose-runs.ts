/** The half of the search's machine that spends the budget. search.ts explains the order. */

import { sum } from 'simple-statistics'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { drawSchedule, intensified } from '../../../analysis/check/random/generate.ts'
import { endingOf } from '../../../analysis/check/random/judge-run.ts'
import { endMsOf, reseeded, type Schedule } from '../../../analysis/check/random/schedule.ts'
import { withQuietStart } from '../../../analysis/check/random/unexplained-removal.ts'
import { isCrashKind, severityOf } from '../../../analysis/judgement/failures/failure.ts'
import type { Outcome } from './runner.ts'
import {
  isBlamed,
  newTest,
  type Purpose,
  type RunOrder,
  type Search,
  type Spending,
  wantsRuns,
} from './search-state.ts'
import type { Clock } from './shrinking.ts'
import {
  isError,
  type SideName,
  type Suspect,
  seemsMoreFrequent,
  standsOut,
  type Tallies,
  type Test,
} from './suspect.ts'
import { bestOf, derivedWitness, type Witness } from './witness.ts'

/** Errors may always have `runs`, and beyond that `share` of the number of schedules. */
const FOR_ERRORS = { runs: 3, share: 0.1 }
/**
 * Each kind of failure may always have `runs`. Beyond that, all kinds together get `share` of the number of schedules,
 * because an old library has dozens of races and crashes, and the repeats of one reveal the next.
 */
const FOR_FAILURES = { runs: 6, share: 0.5 }
const URGENT = {
  /** The pairs by which the commit leads. One is enough for a crash that the base has never shown. */
  lead: 2,
  /** Every crash gets these at once. */
  firstPairs: 2,
  /** What this many schedules have shown, and the base never, gets `pairsEach` for each of them. */
  sightings: 3,
  pairsEach: 2,
}
/** The base gets at most `runs` controls, of which `unformed` may form no cluster. Each is the shortest of `choices` schedules. */
const CONTROLS = { runs: 10, unformed: 3, choices: 8 }
const SHRINKING_RUNS_PER_SCHEDULE = 2
/** Each schedule has its own random sequence, so that neighbouring seeds share none. The search itself uses sequence 1. */
const FIRST_DRAW_SEQUENCE = 2
/** Faults excuse every removal, so a few of the schedules that a pass needs begin without any. */
const QUIET_DRAWS = [3, 5, 7, 9]

/** Records the most valuable next run, or pair of runs, as open. Returns none if nothing is worth a run now. */
export function chooseRuns(search: Search, clock: Clock): RunOrder[] {
  const { plan, spent, effort } = search
  const suspects = [...search.suspects.values()].sort(worstFirst)
  const isOpen = !isBlamed(search)
  const reserveMs = Math.min(plan.budgetMs / 4, effort.reserveMs)
  const mayDraw =
    isOpen && (plan.replay ? spent.schedules < plan.replay.runs : clock.leftMs > reserveMs)
  if (isOpen && needsControl(search)) return [control(search)]
  const failure = chooseFailure(search, suspects, mayDraw)
  const shrinking = suspects.find((one) => one.shrinking?.queue[0])
  // Once the commit is blamed, a short schedule is worth more than the next test of a rare race.
  if (failure !== undefined && (shrinking === undefined || isUrgent(failure, search.tallies)))
    return continueTest(search, failure)

  const mayShrink = !mayDraw || spent.shrinking < SHRINKING_RUNS_PER_SCHEDULE * spent.schedules
  if (shrinking !== undefined && mayShrink) return [continueShrinking(search, shrinking)]
  if (!isOpen) return []

  const forBase = search.forBase.shift()
  if (forBase !== undefined) return [screen(search, forBase, 'failures')]
  const hasShare =
    plan.replay !== undefined || spent.errors < FOR_ERRORS.runs + FOR_ERRORS.share * spent.schedules
  const error = suspects.find(
    (one) =>
      isError(one) && (hasShare || standsOut(one, search.tallies)) && wantsRuns(search, one, false),
  )
  if (error !== undefined) return continueTest(search, error)
  if (mayDraw) return [draw(search)]

  const crashes = suspects.filter(({ failure: { kind } }) => plan.base && isCrashKind(kind))
  const untried = crashes.find(({ test }) => test === undefined)
  if (untried !== undefined) untried.test = newTest([...untried.witnesses])
  const crash = crashes.find((one) => wantsRuns(search, one, true))
  return crash === undefined ? [] : continueTest(search, crash)
}

/** `suspects` are worst first. Those that are not urgent take turns by kind, so that many races cannot hide a flood. */
function chooseFailure(
  search: Search,
  suspects: readonly Suspect[],
  mayDraw: boolean,
): Suspect | undefined {
  const { spent, spentOnKind } = search
  const runsOf = ({ failure }: Suspect): number => spentOnKind.get(failure.kind) ?? 0
  const failures = suspects.filter((one) => !isError(one) && wantsRuns(search, one, false))
  const beyondOwn = [...spentOnKind.values()].map((runs) => Math.max(0, runs - FOR_FAILURES.runs))
  const hasShare = !mayDraw || sum(beyondOwn) < FOR_FAILURES.share * spent.schedules
  const allowed = failures.filter((one) => hasShare || runsOf(one) < FOR_FAILURES.runs)
  const urgent = failures.filter((one) => isUrgent(one, search.tallies))
  // After the crashes comes what is closest to being blamed, however mild its kind.
  return (
    urgent.find(({ failure }) => isCrashKind(failure.kind)) ??
    urgent.sort((a, b) => (b.weight?.lead ?? 0) - (a.weight?.lead ?? 0))[0] ??
    allowed.sort((a, b) => runsOf(a) - runsOf(b))[0]
  )
}

/** Whether the suspect's test need not wait for its share of the runs. */
function isUrgent(suspect: Suspect, tallies: Tallies): boolean {
  const { failure, weight, sightings } = suspect
  const lead = weight?.lead ?? 0
  const pairs = pairsBegun(suspect)
  const isCrash = isCrashKind(failure.kind)
  if (lead >= URGENT.lead || (isCrash && pairs < URGENT.firstPairs)) return true
  if (weight?.status !== 'undecided') return seemsMoreFrequent(suspect, tallies)
  const isNeglected = sightings >= URGENT.sightings && pairs < URGENT.pairsEach * sightings
  return isNeglected || (isCrash && lead > 0)
}

function pairsBegun({ test }: Suspect): number {
  return test ? test.pairs.length + test.pairsPending : 0
}

/** Among equally bad ones, what has repeated on the commit alone comes first, and then what is seen most and tested least. */
function worstFirst(one: Suspect, other: Suspect): number {
  const neglect = (suspect: Suspect): number => suspect.sightings / (1 + pairsBegun(suspect))
  return (
    severityOf(one.failure.kind) - severityOf(other.failure.kind) ||
    (other.weight?.lead ?? 0) - (one.weight?.lead ?? 0) ||
    neglect(other) - neglect(one)
  )
}

function scheduleAt({ plan: { replay, commit, seed } }: Search, index: number): Schedule {
  if (replay) return reseeded(replay.schedule, index)
  const drawn = drawSchedule(commit.repertoire, seededRandom(seed, FIRST_DRAW_SEQUENCE + index))
  return QUIET_DRAWS.includes(index) ? withQuietStart(drawn, commit.repertoire.paceMs) : drawn
}

function draw(search: Search): RunOrder {
  const schedule = scheduleAt(search, search.spent.schedules)
  return order(search, { side: 'commit', schedule, isBrief: false }, { kind: 'draw' }, 'schedules')
}

/** Nothing is compared without a usable run of the base, so that run comes first, however short the budget is. */
function needsControl({ plan, tallies, open }: Search): boolean {
  const { runs, formed, usable } = tallies.base
  const hasTries = runs < CONTROLS.runs && runs - formed < CONTROLS.unformed
  const isBaseBusy = (): boolean => [...open.values()].some(({ order }) => order.side === 'base')
  return plan.base !== undefined && usable === 0 && hasTries && !isBaseBusy()
}

function control(search: Search): RunOrder {
  const first = CONTROLS.choices * search.tallies.base.runs
  const schedule = Array.from({ length: CONTROLS.choices }, (_, index) =>
    scheduleAt(search, first + index),
  ).reduce((best, one) => (endMsOf(one) < endMsOf(best) ? one : best))
  return order(search, { side: 'base', schedule, isBrief: true }, { kind: 'control' }, 'failures')
}

function continueTest(search: Search, suspect: Suspect): RunOrder[] {
  const test = suspect.test as Test
  const account = isError(suspect) ? 'errors' : 'failures'
  const { kind } = suspect.failure
  const runs = test.screen === 'due' ? 1 : 2
  // A run that watches a storm can take five times as long as another.
  const durationS = test.witnesses[0]?.outcome.record?.durationS ?? 0
  const cost = runs * Math.max(1, durationS / search.effort.usualRunS)
  if (!isError(suspect)) search.spentOnKind.set(kind, (search.spentOnKind.get(kind) ?? 0) + cost)
  if (test.screen === 'due') {
    const seen = bestOf(test.witnesses.filter(({ isConfirmed }) => isConfirmed))
    return [screen(search, seen.outcome, account)]
  }
  let witness = bestOf(test.witnesses)
  // A pair is fair under any schedule, so half of them try to improve on a witness that mostly misses.
  if (!search.plan.replay && 2 * witness.failed < witness.runs && search.random() < 0.5)
    witness = derivedWitness(witness.outcome, intensified(witness.schedule, search.random))
  test.rank ??= ++search.tested[kind === 'race' ? 'races' : account]
  test.pairsPending++
  witness.pending++
  const repeat = repeatOf(search, witness, suspect)
  const purpose = { kind: 'pair', pair: { suspect, test, witness, ended: {} } } as const
  // The side that starts first has a slightly different machine, so chance chooses it.
  const sides: SideName[] = search.random() < 0.5 ? ['commit', 'base'] : ['base', 'commit']
  return sides.map((side) => order(search, { ...repeat, side }, purpose, account))
}

/** All suspects that the commit's run has shown share its screen. */
function screen(search: Search, outcome: Outcome, account: keyof Spending): RunOrder {
  const { schedule, early, bySignature } = outcome
  const suspects = [...bySignature.keys()].flatMap((signature) => {
    const suspect = search.suspects.get(signature)
    return suspect?.test?.screen === 'due' ? [suspect] : []
  })
  for (const { test } of suspects) (test as Test).screen = 'running'
  const isBrief = early?.includes(endingOf(outcome)?.signature ?? '') === true
  return order(
    search,
    { side: 'base', schedule, isBrief },
    { kind: 'screen', suspects, seen: outcome },
    account,
  )
}

function continueShrinking(search: Search, suspect: Suspect): RunOrder {
  const witness = suspect.shrinking?.queue.shift() as Witness
  const run = { ...repeatOf(search, witness, suspect), side: 'commit' } as const
  return order(search, run, { kind: 'shrink', suspect, witness }, 'shrinking')
}

function repeatOf(
  { random }: Search,
  { schedule, outcome }: Witness,
  { failure }: Suspect,
): Pick<RunOrder, 'schedule' | 'isBrief'> {
  return {
    schedule: reseeded(schedule, Math.ceil(random() * 2 ** 24)),
    isBrief: outcome.early?.includes(failure.signature) === true,
  }
}

function order(
  search: Search,
  run: Omit<RunOrder, 'kind' | 'id'>,
  purpose: Purpose,
  account: keyof Spending,
): RunOrder {
  search.spent[account]++
  const id = Object.values(search.spent).reduce((sum, runs) => sum + runs)
  const runOrder = { kind: 'run', id, ...run } as const
  search.open.set(id, { order: runOrder, purpose, startedMs: undefined })
  return runOrder
}
