/** Compares an answer of `explain --json` with the faults that were planted. */
import { withoutRandomSuffix } from '../../../analysis/readers/member-labels.ts'
import type { Truth } from './collect.ts'
import { FAULTS, UNUSED_ADDRESS } from './faults.ts'
import { addressOf, nameOf } from './plan.ts'

type Problem = {
  readonly member?: string | null
  readonly aliases?: readonly string[]
  readonly group?: readonly string[]
  readonly cause: string
  readonly candidates?: readonly string[]
  readonly text?: string
  readonly isCertain: boolean
}

export type Answer = {
  readonly status: string
  readonly findings: readonly Problem[]
  readonly incidents?: readonly unknown[]
}

/** From best to worst. A run with two faults gets the worse outcome. */
export const OUTCOMES = [
  'not observable',
  'right cause',
  'symptom only',
  'wrong grouping',
  'inconclusive',
  'wrong cause',
  'member missed',
  'false all-clear',
  'innocent blamed',
] as const
/** Runs without a fault are counted apart, so that they do not raise the share of right causes. */
export const HEALTHY_OUTCOMES = ['healthy', 'inconclusive', 'false alarm'] as const
type Outcome = (typeof OUTCOMES | typeof HEALTHY_OUTCOMES)[number]

export type Judgement = {
  readonly hasFault: boolean
  readonly outcome: Outcome
  /** Entries for the confusion table, one per planted fault. */
  readonly entries: readonly { readonly planted: string; readonly diagnosed: string }[]
}

type Planted = Pick<
  Truth['faults'][number],
  'name' | 'victim' | 'partner' | 'group' | 'missedObserver'
>

/** `isObserverOnly`: the answer is based on the observer's log or capture alone. */
export function judge(
  planted: readonly Planted[],
  answer: Answer,
  isObserverOnly: boolean,
  zones = 1,
): Judgement {
  const faults = planted.filter(({ name }) => FAULTS[name].causes.length > 0)
  if (faults.length === 0) {
    const outcomes: Record<string, Outcome> = { healthy: 'healthy', problems: 'false alarm' }
    const diagnosed = answer.findings[0]?.cause ?? answer.status
    return {
      hasFault: false,
      outcome: outcomes[answer.status] ?? 'inconclusive',
      entries: [{ planted: planted[0]?.name ?? 'none', diagnosed }],
    }
  }
  const isAbout = (fault: Planted) => (problem: Problem) => concerns(problem, fault, zones)
  const results = faults.map((fault) => {
    const named = answer.findings.filter(isAbout(fault)).map(causeOf)
    // One member can have several faults in turn.
    const siblings = faults.filter((other) => other !== fault && other.victim === fault.victim)
    const isMissed = (member: number): boolean =>
      !answer.findings.some(isAbout({ ...fault, group: [member] }))
    const isIncomplete = fault.name === 'mass-termination' && fault.group?.some(isMissed)
    const own = isIncomplete ? [] : withoutCausesOf(siblings, fault, named)
    return { fault, ...judgeFault(fault, own, answer.status, isObserverOnly) }
  })
  const blamesInnocent = answer.findings.some(
    (problem) =>
      problem.isCertain &&
      (problem.member || problem.group) &&
      !faults.some((fault) => isAbout(fault)(problem)),
  )
  const outcomes: Outcome[] = results.map(({ outcome }) => outcome)
  if (blamesInnocent) outcomes.push('innocent blamed')
  const observable = outcomes.filter((outcome) => outcome !== 'not observable').length
  if ((answer.incidents?.length ?? observable) !== observable) outcomes.push('wrong grouping')
  return {
    hasFault: true,
    outcome: OUTCOMES.findLast((outcome) => outcomes.includes(outcome)) as Outcome,
    entries: results.map(({ fault, diagnosed }) => ({ planted: fault.name, diagnosed })),
  }
}

export const EXCERPT_OUTCOMES = [
  'the finding',
  'a candidate',
  'not named',
  'no finding',
  'confirmed wrong cause',
] as const
const CANDIDATES_MAX = 3

/**
 * Only the first problem can earn a hit, so that several problems do not add up to more candidates. Any problem can be
 * a confirmed wrong cause. An excerpt rarely names its writer, so the member is judged only if the problem has one.
 */
export function judgeExcerpt(
  fault: Planted,
  { findings: problems }: Answer,
  zones = 1,
): { outcome: (typeof EXCERPT_OUTCOMES)[number]; blamesInnocent: boolean } {
  const { causes, symptoms = [] } = FAULTS[fault.name]
  const accepted = [...causes, ...symptoms, 'unreachable', 'flapping', 'unknown']
  const confirmed = problems.filter(({ isCertain }) => isCertain)
  const blamesInnocent = confirmed.some(
    (one) => one.member && one.member !== 'excerpt' && !concerns(one, fault, zones),
  )
  const [first] = problems
  if (confirmed.some((one) => !accepted.includes(causeOf(one))))
    return { outcome: 'confirmed wrong cause', blamesInnocent }
  if (first === undefined) return { outcome: 'no finding', blamesInnocent }
  if (causes.includes(causeOf(first))) return { outcome: 'the finding', blamesInnocent }
  const { candidates = [] } = first
  const isCandidate =
    candidates.length <= CANDIDATES_MAX && candidates.some((one) => causes.includes(one))
  return { outcome: isCandidate ? 'a candidate' : 'not named', blamesInnocent }
}

/** Flapping is a symptom, unless the problem says that the process was down each time. */
function causeOf({ cause, text = '' }: Problem): string {
  return cause === 'flapping' && text.includes('the process was down') ? 'down' : cause
}

function withoutCausesOf(
  others: readonly Planted[],
  fault: Planted,
  named: readonly string[],
): string[] {
  const accepted = ({ name }: Planted): string[] => [
    ...FAULTS[name].causes,
    ...(FAULTS[name].symptoms ?? []),
  ]
  return named.filter(
    (cause) => accepted(fault).includes(cause) || !others.flatMap(accepted).includes(cause),
  )
}

function judgeFault(
  fault: Planted,
  named: readonly string[],
  status: string,
  isObserverOnly: boolean,
): { outcome: Outcome; diagnosed: string } {
  const { causes, symptoms = [] } = FAULTS[fault.name]
  // Listing several causes earns nothing: one false cause makes the answer wrong.
  const wrong = named.find((cause) => ![...causes, ...symptoms, 'unknown'].includes(cause))
  if (wrong !== undefined) return { outcome: 'wrong cause', diagnosed: wrong }
  const right = named.find((cause) => causes.includes(cause))
  if (right !== undefined) return { outcome: 'right cause', diagnosed: right }
  if (named[0] !== undefined) return { outcome: 'symptom only', diagnosed: named[0] }
  if (isObserverOnly && fault.missedObserver) {
    return { outcome: 'not observable', diagnosed: 'not observable' }
  }
  if (status === 'problems') return { outcome: 'member missed', diagnosed: 'missed' }
  return { outcome: status === 'healthy' ? 'false all-clear' : 'inconclusive', diagnosed: status }
}

function concerns(
  { member, aliases = [], group = [], cause }: Problem,
  fault: Planted,
  zones: number,
): boolean {
  const { involves, causes } = FAULTS[fault.name]
  if (fault.name === 'cluster-loss') return !member && group.length === 0
  // Neither side of a partition is the faulty one.
  if ((involves === 'cluster' || fault.name.endsWith('partition')) && causes.includes(cause))
    return true
  const members =
    fault.group ?? (involves === 'partner' ? [fault.victim, fault.partner] : [fault.victim])
  const identities = members.flatMap((number) => [nameOf(number), addressOf(number, zones)])
  if (fault.name === 'wrong-address') identities.push(UNUSED_ADDRESS)
  const isAffected = (name: string): boolean =>
    identities.includes(withoutRandomSuffix(name).replace(/:\d+$/, ''))
  return member
    ? [member, ...aliases].some(isAffected)
    : group.length > 0 && group.every(isAffected)
}
