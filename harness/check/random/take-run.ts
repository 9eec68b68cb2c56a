/** The half of the search's machine that learns from a run. search.ts explains the terms. */
import { LOADS } from '../../../analysis/check/random/schedule.ts'
import {
  answersTo,
  type Failure,
  isRelative,
} from '../../../analysis/judgement/failures/failure.ts'
import { cover } from './coverage.ts'
import type { Outcome } from './runner.ts'
import {
  newTest,
  type OpenPair,
  type Purpose,
  type Request,
  type Search,
  wantsRuns,
} from './search-state.ts'
import { afterRun, type Clock, startShrinking } from './shrinking.ts'
import {
  firstRetestOf,
  hides,
  isAmongSignatures,
  isError,
  RETEST_AT,
  type SideName,
  type Suspect,
  type Tally,
  type Test,
  weigh,
  witnessOf,
} from './suspect.ts'
import { countRepeat, sightedWitness, witnessesOf } from './witness.ts'

const WITNESSED_SIGHTINGS_MAX = 50
/** The base runs the schedule of each sighting of a suspicious failure, up to this sighting. */
const SCREENED_SIGHTINGS_MAX = 8

/** Closes the run, and updates the tallies and every suspect. There is no outcome if the run was cancelled. */
export function takeRun(
  search: Search,
  id: number,
  outcome: Outcome | undefined,
  clock: Clock,
): Request[] {
  const run = search.open.get(id)
  if (run === undefined) return []
  search.open.delete(id)
  const { purpose, startedMs } = run
  const { side } = run.order
  const suspectsBefore = search.suspects.size
  if (outcome !== undefined && purpose.kind !== 'shrink') count(search.tallies[side], outcome)
  const requests: Request[] = []
  switch (purpose.kind) {
    case 'draw':
      cover(search.coverage, outcome, startedMs === undefined ? undefined : clock.nowMs - startedMs)
      if (outcome !== undefined) requests.push(...takeDrawn(search, outcome))
      break
    case 'screen':
      for (const { test, failure } of purpose.suspects)
        (test as Test).screen = outcome?.bySignature.has(failure.signature) ? 'cleared' : 'passed'
      if (outcome) search.matches.push({ commit: purpose.seen, base: outcome, isFresh: false })
      break
    case 'pair':
      takeHalfOfPair(search, purpose.pair, side, outcome)
      break
    case 'shrink':
      requests.push(...takeShrinkRun(search, purpose, outcome, clock))
      break
  }
  // A failure that only the repeats of another show is a suspect too.
  if (outcome !== undefined && side === 'commit' && purpose.kind === 'pair')
    for (const other of outcome.failures.filter(({ signature }) => !search.suspects.has(signature)))
      requests.push(...sight(search, other, outcome))
  for (const suspect of search.suspects.values()) requests.push(...review(search, suspect, clock))

  const name = outcome?.record?.id
  if (name === undefined) return requests
  const repeated =
    purpose.kind === 'pair' ? purpose.pair.suspect : purpose.kind === 'shrink' && purpose.suspect
  const isRepeat =
    repeated && side === 'commit' && outcome?.bySignature.has(repeated.failure.signature)
  if (isRepeat || search.suspects.size > suspectsBefore) search.kept.add(name)
  else requests.push({ kind: 'discard', run: name })
  return requests
}

function count(tally: Tally, { bySignature, exercised, hasFormed, doubt }: Outcome): void {
  tally.runs++
  if (hasFormed) tally.formed++
  if (hasFormed && doubt === undefined) tally.usable++
  for (const kind of exercised) tally.exercised.add(kind)
  for (const signature of bySignature.keys())
    tally.shown.set(signature, (tally.shown.get(signature) ?? 0) + 1)
}

function takeDrawn(search: Search, outcome: Outcome): Request[] {
  const { plan, tallies, offered, forBase } = search
  const requests = [...outcome.bySignature.values()].flatMap((one) => sight(search, one, outcome))
  if (outcome.failures.some((one) => needsAnotherScreen(search, one))) forBase.push(outcome)
  if (plan.base === undefined || outcome.doubt || outcome.failures[0]) return requests
  // A commit must not pass by ignoring a load.
  const ignored = LOADS.filter(
    (load) =>
      outcome.schedule.steps.some(({ kind }) => kind === load) &&
      !tallies.commit.exercised.has(load) &&
      !offered.has(load),
  )
  for (const load of ignored) offered.add(load)
  if (ignored.length > 0) forBase.push(outcome)
  return requests
}

/** A crashing commit ends many runs while the base makes one, so the base's runs must not wait for each other. */
function needsAnotherScreen({ suspects }: Search, { signature }: Failure): boolean {
  const { sightings = 0, weight } = suspects.get(signature) ?? {}
  return (
    weight?.status === 'undecided' && weight.isSuspicious && sightings <= SCREENED_SIGHTINGS_MAX
  )
}

function sight(search: Search, failure: Failure, outcome: Outcome): Request[] {
  const { plan, tallies, suspects } = search
  const { signature } = failure
  const isOnBase = isAmongSignatures(failure, tallies.base.shown)
  // An error means something only if the base lacks it, or if it is the point of the repeated schedule.
  const isSought = answersTo(failure, plan.replay?.schedule.signature ?? '')
  if (isRelative(failure.kind) && (plan.base ? isOnBase : !isSought)) return []
  const suspect = suspects.get(signature) ?? {
    failure,
    sightings: 0,
    witnesses: [],
    test: plan.base && !isOnBase ? newTest([]) : undefined,
    retestAt: firstRetestOf(failure),
    weight: undefined,
    shrinking: undefined,
  }
  suspects.set(signature, suspect)
  suspect.sightings++
  const isRetest = isDueForRetest(search, suspect)
  if (isRetest) {
    suspect.test = newTest([])
    suspect.retestAt = 2 * suspect.sightings
  }
  if (isRetest || suspect.sightings <= WITNESSED_SIGHTINGS_MAX) {
    const witnesses = plan.replay
      ? [sightedWitness(outcome)]
      : witnessesOf(
          failure,
          outcome,
          plan.commit.repertoire.hasUncheckedBuild === true && mayRepeatUnchecked(suspect),
        )
    suspect.witnesses.push(...witnesses)
    suspect.test?.witnesses.push(...witnesses)
  }
  // A schedule that never repeated the failure could not be shrunk, so this one is tried.
  if (suspect.shrinking?.phase === 'done' && suspect.shrinking.original.failed === 0 && !plan.base)
    suspect.shrinking = undefined
  return suspect.sightings === 1 && !isError(suspect)
    ? [{ kind: 'save', suspect, news: 'found' }]
    : []
}

/** A failure may need the run-time checks, so only one schedule is tried without them until that has worked. */
function mayRepeatUnchecked({ witnesses }: Suspect): boolean {
  const unchecked = witnesses.filter(({ schedule }) => schedule.unchecked)
  return unchecked.length === 0 || unchecked.some(({ isConfirmed }) => isConfirmed)
}

/** A known signature may have gained a second cause, so its test starts again whenever its sightings have doubled. */
function isDueForRetest(search: Search, suspect: Suspect): boolean {
  const { sightings, retestAt, weight, test } = suspect
  const { commit, base } = search.tallies
  // Many known failures must leave time for the search.
  const isCrowded = 3 * base.runs > commit.runs && sightings < RETEST_AT.precise
  const isBusy =
    test !== undefined &&
    (test.screen === 'running' || test.pairsPending > 0 || wantsRuns(search, suspect, false))
  return (
    weight?.status === 'known' &&
    !isError(suspect) &&
    sightings >= retestAt &&
    !isCrowded &&
    !isBusy
  )
}

function takeHalfOfPair(
  { tallies, matches }: Search,
  { suspect, test, witness, ended }: OpenPair,
  side: SideName,
  outcome: Outcome | undefined,
): void {
  ended[side] = outcome
  if (!('commit' in ended && 'base' in ended)) return
  test.pairsPending--
  witness.pending--
  const { commit, base } = ended
  if (commit === undefined || base === undefined) return
  test.pairs.push({ commit, base })
  matches.push({ commit, base, isFresh: true })
  const { failure } = suspect
  const isShown = commit.bySignature.has(failure.signature)
  countRepeat(witness, commit, isShown)
  if (!isShown) return
  if (!base.bySignature.has(failure.signature) && hides(base, failure, tallies)) witness.hidden++
  if (test.witnesses.includes(witness)) return
  test.witnesses.push(witness)
  suspect.witnesses.push(witness)
}

function takeShrinkRun(
  search: Search,
  { suspect, witness }: Extract<Purpose, { kind: 'shrink' }>,
  outcome: Outcome | undefined,
  clock: Clock,
): Request[] {
  const { shrinking, failure } = suspect
  if (outcome !== undefined)
    countRepeat(witness, outcome, outcome.bySignature.has(failure.signature))
  if (shrinking === undefined || search.isOver) return []
  afterRun(shrinking, search.effort, clock)
  return shrinking.phase === 'done' ? [{ kind: 'save', suspect, news: 'shrunk' }] : []
}

/** Any run can change a suspect's weight, because it may show that the base has the failure. */
function review(search: Search, suspect: Suspect, clock: Clock): Request[] {
  const { plan, tallies, matches, effort, random } = search
  const wasNew = suspect.weight?.status === 'new'
  if (plan.base && !wasNew) suspect.weight = weigh(suspect, tallies, effort.pairs, matches)
  const isNew = suspect.weight?.status === 'new'
  if ((isNew || !plan.base) && !plan.replay && !search.isOver)
    suspect.shrinking ??= startShrinking(witnessOf(suspect), plan.commit, random, effort, clock)
  return isNew && !wasNew ? [{ kind: 'save', suspect, news: 'new' }] : []
}
