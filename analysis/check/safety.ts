/** Expectations that something is never reported. */

import { formatDurationShort } from '../formatting/format.ts'
import {
  isListed,
  runningAt,
  type Transition,
  transitionsOf,
  Views,
} from '../metrics/detection/member-lists.ts'
import {
  type Expectation,
  type ExpectationResult,
  type History,
  MARKS,
  type Period,
} from './verdict.ts'

type Rule = {
  readonly expected: string
  readonly successText: string
  /** Describes how a report breaks the rule, if it does. */
  problem(transition: Transition): string | undefined
}

export const stable: Expectation = (history, period) => {
  const running = runningAt(history, period.fromS)
  const earlierReports = history.reports.filter(({ atS }) => atS < period.fromS)
  const knownIdentities = new Set([
    null,
    ...[...earlierReports, ...history.lives].map(({ identity }) => identity),
  ])
  return never(history, period, {
    expected: 'no running member is declared dead or has to change its identity',
    successText: `no member removed in ${formatDurationShort(period.toS - period.fromS)}`,
    problem({ member, identity, before, after }) {
      if (!running.includes(member)) return undefined
      if (!knownIdentities.has(identity))
        return `reported ${member} under the new identity ${identity}`
      return isListed(before) && !isListed(after) ? `reported ${member} as ${after}` : undefined
    },
  })
}

export const staysRemoved: Expectation = (history, period) => {
  // A peer may have listed the member again between its removal and the start of this period, so check that too.
  const views = new Views(history, period.fromS)
  const running = runningAt(history, period.fromS)
  const revival = history.reports.findLast(
    (report) =>
      report.atS < period.fromS &&
      period.members.includes(report.member) &&
      running.includes(report.agent) &&
      isListed(views.status(report)),
  )
  return never(
    history,
    { ...period, fromS: revival?.atS ?? period.fromS },
    {
      expected: `${period.members.join(', ')} stays removed`,
      successText: `not revived in ${formatDurationShort(period.toS - period.fromS)}`,
      problem: (transition) => describeRevival(transition, period),
    },
  )
}

/**
 * Expects that no peer lists a member again after removing it, which is never justified on a healthy network. Each peer
 * is checked from its own first removal of the member to the end of the run.
 */
export const neverRevived: Expectation = (history, period) =>
  never(
    history,
    { ...sinceFault(history, period), toS: history.endS },
    {
      expected: `no member lists ${period.members.join(', ')} again after removing it`,
      successText: `not revived in ${formatDurationShort(history.endS - period.fromS)}`,
      problem: (transition) =>
        isListed(transition.before) ? undefined : describeRevival(transition, period),
    },
  )

export const reportedAsDead: Expectation = (history, period) =>
  never(history, sinceFault(history, period), {
    expected: `the crash of ${period.members.join(', ')} is not reported as a graceful leave`,
    successText: 'reported as dead',
    problem: ({ member, before, after }) =>
      period.members.includes(member) && isListed(before) && after === 'left'
        ? `reported the killed member ${member} as left`
        : undefined,
  })

export const reportedAsLeft: Expectation = (history, period) =>
  never(history, sinceFault(history, period), {
    expected: `every member reports ${period.members.join(', ')} as left, not as dead`,
    successText: 'reported as left',
    problem: ({ member, before, after }) =>
      period.members.includes(member) &&
      (after === 'dead' || (isListed(before) && after === 'reaped'))
        ? `reported ${member} as ${after} after it was told to leave`
        : undefined,
  })

function describeRevival({ member, after }: Transition, { members }: Period): string | undefined {
  return members.includes(member) && isListed(after)
    ? `reported the stopped member ${member} as ${after} again`
    : undefined
}

/** Extends a period back to the fault: peers can learn of a leave before the process exits. */
function sinceFault({ marks }: History, period: Period): Period {
  const fault = marks.find(({ name }) => name === MARKS.affected)
  return { ...period, fromS: fault?.atS ?? period.fromS }
}

function never(history: History, { fromS, toS }: Period, rule: Rule): ExpectationResult {
  const { expected, successText } = rule
  for (const transition of transitionsOf(history, toS)) {
    const { atS, agent } = transition
    const problem = atS < fromS ? undefined : rule.problem(transition)
    if (problem === undefined) continue
    return {
      state: 'violated',
      expected,
      observed: `${agent} ${problem}`,
      atS,
      pairs: [transition],
    }
  }
  return { state: 'met', expected, observed: successText, atS: toS }
}
