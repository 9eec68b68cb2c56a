/** Describes a problem: its summary, its evidence, and how to confirm and fix it. */

import { plural } from '../../formatting/format.ts'
import { parseAddress } from '../../readers/member-labels.ts'
import type { Diagnosis } from '../diagnose.ts'
import { spanOf } from '../history/events.ts'
import type { Place, Problem } from '../model/problem.ts'
import { adviceContext, hostsIn, readableName, writerText } from './advice-context.ts'
import { candidatesText, conditionalFixes, nextStep } from './candidate-texts.ts'
import { CAUSE_TEXTS, NETWORK_TEXTS } from './cause-texts.ts'
import { evidenceSummary } from './evidence-summary.ts'
import { namesText } from './evidence-text.ts'
import { spanText } from './time-text.ts'
import { VARIANT_TEXTS } from './variant-texts.ts'

export type ProblemText = {
  /** The member and the cause, in one line. */
  readonly text: string
  /** The cause alone. */
  readonly summary: string
  /** The causes that still fit. Empty if there is only one. */
  readonly candidates: string
  readonly evidence: string
  readonly confirm: string
  readonly fix: string
  /** False if `fix` has an alternative for each of `candidates`. */
  readonly hasOneFix: boolean
}

export function describeProblem(problem: Problem, diagnosis: Diagnosis): ProblemText {
  const { cause, variant, isCertain, evidence, candidates } = problem
  const context = adviceContext(problem, diagnosis)
  const texts = {
    ...CAUSE_TEXTS[cause](context),
    ...(problem.member === undefined && !problem.isUnattributed && NETWORK_TEXTS[cause]?.(context)),
    ...(variant && VARIANT_TEXTS[variant](context)),
  }
  const { summary, confirm = nextStep(candidates, context) } = texts
  const onlyFix = candidates[0] === cause ? undefined : texts.fix
  const fix = onlyFix ?? conditionalFixes(candidates, context, texts.fix)
  const { fromS, toS } = spanOf(evidence)
  const parts = [evidenceSummary(problem, diagnosis), spanText(fromS, toS, diagnosis)]
  const title = titleOf(problem, diagnosis)
  const isLink = isAboutLink(problem)
  const pitfall = context.pitfalls[variant ?? cause]
  return {
    text: `${title}${isLink ? ` or ${writerText(`${problem.otherEnd}`, diagnosis.history)}` : ''}: ${summary}${isCertain ? '' : ` (${caveatOf(problem, diagnosis)})`}`,
    summary,
    candidates: candidatesText(candidates),
    evidence: parts.filter((part) => part !== '').join(', '),
    confirm:
      isLink && texts.confirm ? `test both ends from a third member, and ${confirm}` : confirm,
    hasOneFix: onlyFix !== undefined,
    fix: pitfall === undefined ? fix : `${fix}. ${pitfall}`,
  }
}

/** Returns a title such as `13 members in subnet 10.0.3.0/24`, or the members' names if they share no location. */
export function groupTitle(members: readonly string[], places: readonly Place[]): string {
  const locations = places.map(
    ({ kind, name }) => `${kind === 'node' ? 'on' : 'in'} ${kind} ${name}`,
  )
  return `${plural(members.length, 'member')} ${locations.join(', ') || `(${namesText(members)})`}`
}

/** Whether the cause describes the path between two members, and the input does not show at which end. */
function isAboutLink({ cause, otherEnd }: Problem): boolean {
  return otherEnd !== undefined && ['tcp-blocked', 'mtu', 'unknown'].includes(cause)
}

function caveatOf(problem: Problem, { history }: Diagnosis): string {
  const { writers } = history
  if (problem.cause === 'packet-loss' && writers.size === 1 && writers.has(problem.member ?? '')) {
    return 'unconfirmed: its log alone cannot rule out loss in the whole cluster'
  }
  if (isAboutLink(problem)) return 'unconfirmed: either end could be at fault'
  const { otherEnd } = problem
  return otherEnd && problem.cause !== 'bad-seed'
    ? `unconfirmed: the fault could also be at ${writerText(otherEnd, history)}`
    : 'unconfirmed'
}

/** Returns the subject of the problem as a title, such as `node-4 (10.88.0.4)`. */
function titleOf(problem: Problem, diagnosis: Diagnosis): string {
  const { member, aliases, cause, isUnattributed } = problem
  if (member === undefined && problem.group !== undefined) {
    const { scope } =
      diagnosis.incidents.find(({ findings: problems }) => problems[0] === problem) ?? {}
    return groupTitle(problem.group, scope?.kind === 'group' ? scope.places : [])
  }
  if (member === undefined) return isUnattributed ? 'Unidentified member' : 'Whole cluster'
  const file = diagnosis.history.namesakeFile(member)
  if (file !== undefined) return `The member that wrote ${file}`
  const name = readableName([member, ...aliases], diagnosis.history) ?? member
  const alias = name === member ? hostsIn(aliases).join(', ') : member
  return alias && !parseAddress(name) && !['name-conflict', 'address-change'].includes(cause)
    ? `${name} (${alias})`
    : name
}
