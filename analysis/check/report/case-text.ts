/** The wording of a case's result, shared by progress lines, reports and JUnit. */

import { type Block, type Fact, presentOf, type Tone } from '../../documents/document.ts'
import { plural } from '../../formatting/format.ts'
import { symbolOf } from '../../judgement/decide.ts'
import { markOfCase } from '../decision.ts'
import type { Attribution, CaseEvent, CaseResult, Reason, Result } from '../result.ts'

type Appearance = { readonly mark: string; readonly tone?: Tone }

/** The results that are neither a pass nor a failure have symbols of their own. */
const OTHER_APPEARANCES: Partial<Record<Result, Appearance>> = {
  'not-guaranteed': { mark: '-' },
  inconclusive: { mark: '?', tone: 'attention' },
  'not-simulated': { mark: '·', tone: 'attention' },
}

const ADVICE: Partial<Record<Reason | `${CaseResult['name']} ${Reason}`, string>> = {
  'graceful-leave wrong-state':
    'If the protocol has no separate state for a leave, pass --not-guaranteed graceful-leave.',
  'cut-link false-positive':
    'This needs indirect probes or relayed heartbeats. If the design has neither, pass --not-guaranteed cut-link.',
  'short-partition not-converged':
    'Members must keep contacting recently dead peers for a while. If a death is final by design, pass --not-guaranteed short-partition.',
  'short-pause false-positive':
    'If the design tolerates only shorter pauses, state that with --tolerated-pause.',
  'cpu-shortage': 'Stop other work on this machine, or lower --jobs.',
  'not-formed':
    'Each member must join through its seeds, and report every peer by address in a "member" event. Check that its output is flushed.',
  'no-effect':
    'If the implementation sends no such packets, exempt the case with --not-guaranteed.',
  exited: "The timeline page links to the member's output.",
  leak: 'If departed members are kept for longer by design, state that with --retention.',
}

export function appearanceOf(result: Result): Appearance {
  const tone = markOfCase(result)
  return OTHER_APPEARANCES[result] ?? { mark: symbolOf(tone), tone }
}

/** `failed 3 of 3`, or for simulated runs `passed 20 of 20 seeds`. Inconclusive repeats are not counted. */
export function resultText(
  result: Result,
  runs: readonly Pick<CaseResult['runs'][number], 'result' | 'seed'>[],
): string {
  const count = runs.filter((run) => run.result === result).length
  if (runs[0]?.seed !== undefined && count > 0) {
    const preposition = result === 'failed' || result === 'passed' ? '' : ' on'
    return `${result}${preposition} ${count} of ${plural(runs.length, 'seed')}`
  }
  if (result !== 'failed' || runs.length === 0) return result
  return `failed ${count} of ${runs.filter((run) => run.result !== 'inconclusive').length}`
}

/**
 * `failed 4 of 18 (new), and 4 in another way`. With a base, it counts the failure that was attributed, as the headline
 * does.
 */
export function standingText({ result, runs, against }: CaseResult): string {
  if (against === undefined) return resultText(result, runs)
  const { status, commit } = against
  if (commit.failed === 0 || runs.length === 0) return `${resultText(result, runs)} (${status})`
  const total = runs[0]?.seed === undefined ? commit.runs : plural(commit.runs, 'seed')
  const others = runs.filter((run) => run.result === 'failed').length - commit.failed
  return `failed ${commit.failed} of ${total} (${status})${others > 0 ? `, and ${others} in another way` : ''}`
}

/** Explains the statuses that neither blame nor clear the commit. */
export function statusMeaning(against: Attribution | undefined): string | undefined {
  if (against?.status === 'inconclusive')
    return 'It has repeated on this commit, but the runs were too few to blame it.'
  if (against?.status !== 'flaky') return undefined
  return against.isProbable
    ? 'The base has a failure that is probably the same, but without a stack or in another function.'
    : 'It has repeated too seldom to blame or clear this commit.'
}

export function eventFact({ atS, text }: CaseEvent): Fact {
  return [`${atS.toFixed(2)} s`.padStart('Expected'.length), text]
}

export function caseFacts({
  name,
  expected,
  observed,
  exemption,
  reason,
  events,
  approximations = [],
}: CaseResult): Fact[] {
  const fact = (label: string, text: string | null | undefined): Fact | undefined =>
    text ? [label, text] : undefined
  return presentOf([
    fact('Expected', expected),
    fact('Observed', observed),
    ...events.map(eventFact),
    fact('Exempt', exemption),
    ...approximations.map((text) => fact('Model', text)),
    fact(
      'Advice',
      exemption === null && reason !== null
        ? (ADVICE[`${name} ${reason}`] ?? ADVICE[reason])
        : null,
    ),
  ])
}

export function repeatBlock({ repeat, approximations }: CaseResult): Block {
  const label = approximations === undefined ? 'Repeat    ' : 'On real processes: '
  return { kind: 'text', text: [label, { text: repeat, look: 'code' }], isUnbroken: true }
}
