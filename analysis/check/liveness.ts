/** Expectations that views reach a state by a deadline. */

import { formatDurationShort, plural } from '../formatting/format.ts'
import {
  isListed,
  lifeAt,
  type Pair,
  pairsOf,
  runningAt,
  Views,
} from '../metrics/detection/member-lists.ts'
import type { Expectation, ExpectationResult, History, Period } from './verdict.ts'

type Goal = {
  readonly expected: string
  /** The text for a goal that was met. The time taken is appended to it. */
  readonly reached: string
  readonly deadlineS: number
  /** How long the state must last. It may be lost and regained until the deadline. */
  readonly settleS: number
  readonly pairs: readonly Pair[]
  /** How many views must be right; all by default. */
  readonly quorum?: number
  /** Describes what is wrong with one view, if anything. */
  problem(views: Views, pair: Pair): string | undefined
}

/** The expectation that is violated if views are right except for suspicions. No member is lost, so it is the mildest. */
export const LASTING_SUSPICION = 'every suspicion of a running member ends'
/** A view flaps if it suspects or removes the same peer this often. */
const FLAPS_MIN = 3

export const detected: Expectation = (history, period, { detectionS }) =>
  eventually(history, period, {
    ...removal(pairsOf(runningAt(history, period.fromS), period.members), detectionS),
    expected: `every member removes ${period.members.join(', ')}`,
    reached: 'removed by all',
  })

export const detectedByAny: Expectation = (history, period, { detectionS }) =>
  eventually(history, period, {
    ...removal(pairsOf(runningAt(history, period.fromS), period.members), detectionS),
    quorum: 1,
    expected: `some member declares ${period.members.join(' or ')} dead`,
    reached: 'first declared dead',
  })

export const isolationNoticed: Expectation = (history, period, { detectionS }) =>
  eventually(history, period, {
    ...removal(pairsOf(period.members, runningAt(history, period.fromS)), detectionS),
    expected: `${period.members.join(', ')} declares all its peers dead`,
    reached: 'the isolated member removed all peers',
  })

/**
 * Checks that members still respond. `period.members` lists a killed member, then the observers that listed it until it
 * was killed. An observer that does not report the crash has hung or stopped reporting.
 */
export const responsive: Expectation = (history, period, { detectionS }) => {
  const [victim = '', ...observers] = period.members
  return eventually(history, period, {
    ...removal(pairsOf(observers, [victim]), detectionS),
    expected: `members are still responsive: each reports a final crash of ${victim}`,
    reached: 'final crash detected',
    // A suspicion counts as a response, because some protocols cannot declare a member dead without a quorum.
    problem: (views, pair) =>
      views.status(pair) === 'suspect' ? undefined : unlessRemoved(views, pair),
  })
}

/**
 * Checks that a member without peers still responds. `period.members` lists that member, then a new member that joins
 * through it and that it must report as alive.
 */
export const admits: Expectation = (history, period, { repairS }) => {
  const [agent = '', member = ''] = period.members
  return eventually(history, period, {
    expected: `${agent} is still responsive: it reports a new member that joins through it`,
    reached: 'joined',
    deadlineS: repairS,
    settleS: 0,
    pairs: [{ agent, member }],
    problem: unlessAlive,
  })
}

export const joined: Expectation = (history, period, { repairS }) =>
  eventually(history, period, {
    expected: `every member reports the new member ${period.members.join(', ')} alive`,
    reached: 'joined',
    deadlineS: repairS,
    settleS: 0,
    pairs: pairsOf(runningAt(history, period.fromS), period.members),
    problem: unlessAlive,
  })

export const formed: Expectation = (history, period, { repairS }) =>
  eventually(history, period, agreement(history, period, repairS, 0))

export const converged: Expectation = (history, period, { repairS, settleS }) =>
  eventually(history, period, agreement(history, period, repairS, settleS))

/**
 * Expects convergence, with extra time because a failure may have to be detected first. Views that stay wrong, views that
 * flap and a lasting suspicion have different causes, so each violates a differently worded expectation.
 */
export const recovered: Expectation = (history, period, { detectionS, repairS, settleS }) => {
  const deadlineS = detectionS + repairS
  const goal = agreement(history, period, deadlineS, settleS)
  const verdict = eventually(history, period, goal)
  if (verdict.state !== 'violated') return verdict
  const within = `within ${formatDurationShort(deadlineS)}`
  // The first half of the wait still shows the faults.
  const [fromS, toS] = [period.fromS + deadlineS / 2, verdict.atS]
  const flapping = flapsOfWorstView(history, fromS, toS)
  if (flapping !== undefined && flapping.length >= FLAPS_MIN) {
    const [{ agent, member }] = flapping
    const observed = `${agent} kept flapping: it suspected or removed ${member} ${flapping.length} times in the last ${formatDurationShort(toS - fromS)} of the wait`
    const expected = `${goal.expected}, without flapping ${within}`
    return { ...verdict, expected, observed, pairs: [{ agent, member }] }
  }
  const running = runningAt(history, period.fromS)
  const ignoringSuspicions: Goal = {
    ...goal,
    problem: (views, pair) =>
      running.includes(pair.member) && views.status(pair) === 'suspect'
        ? undefined
        : goal.problem(views, pair),
  }
  const spans = [...spansOf(history, fromS, toS, ignoringSuspicions)]
  const isOnlySuspicion = spans.every(({ wrong }) => wrong.length === 0)
  return isOnlySuspicion ? { ...verdict, expected: `${LASTING_SUSPICION} ${within}` } : verdict
}

/** One entry for each time that a peer stopped being alive, in the view where that happened most often. */
function flapsOfWorstView(
  history: History,
  fromS: number,
  toS: number,
): [Pair, ...Pair[]] | undefined {
  const flaps = [...new Views(history, fromS).advance(toS)].filter(
    ({ before, after }) => before === 'alive' && after !== 'alive',
  )
  const byPair = Map.groupBy<string, Pair>(flaps, ({ agent, member }) => `${agent} ${member}`)
  const [[first, ...later] = []] = [...byPair.values()].sort((a, b) => b.length - a.length)
  return first && [first, ...later]
}

/** Checks convergence again, to catch a member that its peers accepted at first but later timed out. */
export const stillConverged: Expectation = (history, period, { detectionS, repairS }) =>
  eventually(history, period, agreement(history, period, detectionS + repairS, 0))

function removal(pairs: readonly Pair[], deadlineS: number): Omit<Goal, 'expected' | 'reached'> {
  return { pairs, deadlineS, settleS: 0, problem: unlessRemoved }
}

function agreement(history: History, { fromS }: Period, deadlineS: number, settleS: number): Goal {
  const running = runningAt(history, fromS)
  const formerIdentitiesByMember = new Map(
    running.map((member) => [member, formerIdentities(history, member, fromS)]),
  )
  return {
    expected: 'every member lists exactly the running members',
    reached: 'views converged',
    deadlineS,
    settleS,
    pairs: pairsOf(running, [...new Set(history.lives.map(({ member }) => member))]),
    problem(views, pair) {
      if (!running.includes(pair.member)) return unlessRemoved(views, pair)
      const listedIdentities = views.listedIdentities(pair)
      const staleIdentity = listedIdentities.find((identity) =>
        formerIdentitiesByMember.get(pair.member)?.has(identity),
      )
      if (staleIdentity !== undefined)
        return `still listed ${staleIdentity}, the former member at ${pair.member}`
      if (listedIdentities.length > 1)
        return `listed both ${listedIdentities.join(' and ')} at ${pair.member}`
      return unlessAlive(views, pair)
    },
  }
}

/** Identities that are known to belong to earlier processes at an address. */
function formerIdentities(history: History, member: string, atS: number): Set<string | null> {
  const life = lifeAt(history, member, atS)
  if (life === undefined || life.identity === null) return new Set()
  const earlierReports = history.reports.filter(
    (report) => report.member === member && report.atS < life.startedAtS,
  )
  return new Set(
    earlierReports.map(({ identity }) => identity).filter((identity) => identity !== life.identity),
  )
}

function unlessRemoved(views: Views, pair: Pair): string | undefined {
  const status = views.status(pair)
  return isListed(status) ? `still listed ${pair.member} as ${status}` : undefined
}

function unlessAlive(views: Views, pair: Pair): string | undefined {
  const status = views.status(pair)
  if (status === 'alive') return undefined
  return status === 'unknown'
    ? `had never reported ${pair.member}`
    : `had the running member ${pair.member} as ${status}`
}

function eventually(history: History, { fromS, toS }: Period, goal: Goal): ExpectationResult {
  const expected = `${goal.expected} within ${formatDurationShort(goal.deadlineS)}`
  const after = (atS: number) => `after ${formatDurationShort(atS - fromS)}`
  const deadlineAtS = fromS + goal.deadlineS
  let metSinceS: number | undefined
  for (const span of spansOf(history, fromS, toS, goal)) {
    const [firstWrongView, ...otherWrongViews] = span.wrong
    if (firstWrongView === undefined) {
      metSinceS ??= span.fromS
      if (span.toS - metSinceS < goal.settleS) continue
      const observed = `${goal.reached} ${metSinceS === fromS ? 'at once' : after(metSinceS)}`
      return { state: 'met', expected, observed, atS: metSinceS }
    }
    metSinceS = undefined
    if (span.toS <= deadlineAtS) continue
    const atS = Math.max(deadlineAtS, span.fromS)
    const more =
      otherWrongViews.length === 0
        ? ''
        : ` (and ${plural(otherWrongViews.length, 'more wrong view')})`
    const observed = `${after(atS)}, ${firstWrongView.agent} ${firstWrongView.problem}${more}`
    return { state: 'violated', expected, observed, atS, pairs: span.wrong }
  }
  return { state: 'pending', expected, observed: `undecided ${after(toS)}`, atS: toS }
}

type WrongView = Pair & { readonly problem: string }
type Span = { readonly fromS: number; readonly toS: number; readonly wrong: readonly WrongView[] }

/** The intervals between reports, each with the views that keep the goal from being reached. */
function* spansOf(history: History, fromS: number, toS: number, goal: Goal): Generator<Span> {
  const { pairs, quorum = pairs.length } = goal
  const views = new Views(history, fromS)
  const wrongViews = () => {
    const wrong = pairs.flatMap((pair) => {
      const problem = goal.problem(views, pair)
      return problem === undefined ? [] : { ...pair, problem }
    })
    return pairs.length - wrong.length >= quorum ? [] : wrong
  }
  let currentSpan = { fromS, wrong: wrongViews() }
  for (const { atS } of views.advance(toS)) {
    yield { ...currentSpan, toS: atS }
    currentSpan = { fromS: atS, wrong: wrongViews() }
  }
  yield { ...currentSpan, toS }
}
