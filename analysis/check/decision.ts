/** Decides a check once. Its mark, headline, exit code and JUnit report all come from the stored decision. */

import { formatDurationShort, listed, plural } from '../formatting/format.ts'
import { decide, headlineOf, type Mark, type Question } from '../judgement/decide.ts'
import { describeExits, lastLinesOf } from '../judgement/failures/member-exits.ts'
import type { Decision } from '../records/decision.ts'
import type { Evidence } from '../records/evidence.ts'
import { evidenceFor, usableRun } from '../records/evidence.ts'
import { EXIT_CODES } from '../records/exit-codes.ts'
import type { FailedRun, StoredFailure } from '../records/failures.ts'
import { denying, kindOf } from '../records/findings/finding.ts'
import {
  type Attribution,
  type CaseResult,
  type CheckDecision,
  type CheckResult,
  countsText,
  overallResult,
} from './result.ts'

const NAMES_MAX = 3
const PASSED_CASE = 'a case that passed'
/** A run that ended for one of these reasons says nothing about the subject. */
const VOID_REASONS: readonly CaseResult['reason'][] = ['cpu-shortage', 'incomplete', 'interrupted']
/** Repeating the check would only repeat these findings. */
const STEPS_BY_FINDING: Readonly<Record<string, string>> = {
  'default-changed': 'these runs override that, so run the fixed cases without protocol flags',
  'change-not-built': 'to cover that, check a member program of your own',
}

/** Earlier releases did not store the decision. */
export function decisionOf(check: CheckResult): CheckDecision {
  return check.decision ?? decideCheck(check)
}

export function decideCheck(check: CheckResult): CheckDecision {
  const { cases, interrupted, against, exits = [] } = check
  const standings = cases.map((one) => ({ ...one, result: standingOf(one) }))
  const failed = standings.filter(({ result }) => result === 'failed')
  const undecided = standings.filter(({ result }) => result === 'inconclusive')
  const overall = overallResult(standings)
  const doubt = doubtAbout(check, undecided)
  const [first] = failed
  const exit = exits.find(({ run }) => first?.reason === 'exited' && isRunOf(run, first))
  const findings: Question['findings'] = [
    overall === 'failed' && 'case-failed',
    (interrupted || overall === 'inconclusive') && 'case-undecided',
    doubt !== undefined && 'unclear-failure',
  ]
  const evidence = evidenceOfCheck(check)
  const decision = decide({ evidence, findings })
  const headline = (): string => {
    if (decision.mark === 'good') return successText(check)
    if (first !== undefined)
      return `${failureText(failed, exit, against?.name)}; ${repeatStep(first)}`
    return openText(check, { doubt, undecided, evidence })
  }
  const lacksRun = evidence.some(({ isEssential, isPresent }) => isEssential && !isPresent)
  const ofCases =
    overall === 'inconclusive' || hasGap(check) ? EXIT_CODES.inconclusive : EXIT_CODES.passed
  const ofMark = {
    good: EXIT_CODES.passed,
    attention: lacksRun ? EXIT_CODES.error : ofCases,
    bad: EXIT_CODES.failed,
  }
  const exitCode = interrupted ? EXIT_CODES.interrupted : ofMark[decision.mark]
  const ofAttention = exitCode === EXIT_CODES.passed ? 'unproven' : 'inconclusive'
  return {
    outcome: ({ good: 'passed', attention: ofAttention, bad: 'failed' } as const)[decision.mark],
    exitCode,
    text: headline(),
    quote:
      first?.random?.failures[0]?.quote ??
      (first && decisiveFailure(first)?.quote) ??
      lastLinesOf((first ? exit : unexplainedExit(check))?.exits ?? []),
    failed: failed.map(({ name }) => name),
    undecided: undecided.map(({ name }) => name),
  }
}

/** A check stores its decision in the form of earlier releases. This is the form that all results share. */
export function sharedDecisionOf(check: CheckResult): Decision {
  const { outcome, text, exitCode } = decisionOf(check)
  const marks = {
    passed: 'good',
    unproven: 'attention',
    inconclusive: 'attention',
    failed: 'bad',
  } as const
  return { mark: marks[outcome], sentence: text, exitCodes: { none: exitCode } }
}

export function markOfCheck(check: CheckResult): Mark {
  return headlineOf(sharedDecisionOf(check)).tone
}

/** A case gets a ✓ for a run that met all its expectations. */
export function markOfCase(result: CaseResult['result']): Mark {
  const evidence = [evidenceFor('a run that passed', result === 'passed')]
  return headlineOf(decide({ evidence, findings: [result === 'failed' && 'case-failed'] })).tone
}

export function isUsable({ reason }: Pick<CaseResult, 'reason'>): boolean {
  return !VOID_REASONS.includes(reason)
}

/** A case that passed, and a usable run of each side. The fixed cases and the random case each need their own. */
function evidenceOfCheck(check: CheckResult): Evidence[] {
  const { cases, against } = check
  const fixed = cases.filter(({ random }) => random === undefined)
  const random = cases.find((one) => one.random)?.random
  const hasFixedRun = fixed.some((one) => [one, ...one.runs].some(isUsable))
  // If the budget ended over a failure that may be new, that failure is the result, however few runs got further.
  const isCutShort = random?.failures[0]?.against?.status === 'inconclusive'
  const canRunBase = against?.problem === undefined && against?.neverStarted === undefined
  const hasBaseRun = against?.usableRuns !== 0 && (isCutShort || random?.base?.usable !== 0)
  // Without a base, a failure that fails no case, such as a logged error, cannot fail the check either.
  const hasFailedCase = cases.some(({ result }) => result === 'failed')
  const ofBase = (name: string): Evidence =>
    hasFailedCase
      ? usableRun(canRunBase && hasBaseRun, name)
      : evidenceFor(`a usable run of ${name}`, canRunBase && hasBaseRun)
  return [
    usableRun((hasFixedRun || fixed.length === 0) && (isCutShort || random?.judged !== 0)),
    ...(against && hasFailures(check) ? [ofBase(against.name)] : []),
    evidenceFor(PASSED_CASE, cases.filter(({ result }) => result === 'passed').length),
  ]
}

/** A commit without failures has no new ones, whatever its base did. Only a failure needs the base to be judged. */
function hasFailures({ cases }: CheckResult): boolean {
  return cases.some(
    ({ result, shown = [], random }) =>
      result === 'failed' ||
      result === 'not-guaranteed' ||
      shown.length > 0 ||
      (random?.failures.length ?? 0) > 0 ||
      !!random?.rareErrors,
  )
}

/** `10 passed, 4 failed, and 31 of 35 random runs judged in 2m`, for a line below the table. */
export function countsOfCheck({ cases, durationS, interrupted }: CheckResult): string {
  const fixed = cases.filter(({ random }) => random === undefined)
  const counts = [
    ...(fixed.length > 0 ? [countsText(fixed)] : []),
    ...cases.flatMap(({ random }) => (random ? randomRunsText(random) : [])),
  ]
  return `${counts.join(', and ')} in ${formatDurationShort(durationS)}${interrupted ? ' (interrupted)' : ''}`
}

/** The headline of a check that has a good mark. */
function successText({ cases, against }: CheckResult): string {
  if (against !== undefined) {
    const having = (status: string): string =>
      namesOf(cases.filter((one) => one.against?.status === status))
    return [
      `This commit has no new failure since ${against.name}`,
      having('known') && `, which fails too in ${having('known')}`,
      having('fixed') && `, and it fixes ${having('fixed')}`,
    ].join('')
  }
  const random = cases.find((one) => one.random)?.random
  if (random && cases.length === 1)
    return `The random case passed, with ${plural(random.judged, 'run')} judged`
  const [passed = [], ...excused] = (['passed', 'not-guaranteed', 'not-simulated'] as const).map(
    (result) => cases.filter((one) => one.result === result),
  )
  if (passed.length === cases.length)
    return `${passed.length > NAMES_MAX ? 'All ' : ''}${namesOf(passed)} passed`
  return `${namesOf(passed)} passed, and ${excusedText(excused.flat())}`
}

/** Describes cases that did not pass, and fail no check. */
function excusedText(cases: readonly CaseResult[]): string {
  const namesWith = (result: CaseResult['result']): string =>
    namesOf(cases.filter((one) => one.result === result))
  return [
    namesWith('failed') && `the base fails too in ${namesWith('failed')}`,
    namesWith('not-guaranteed') &&
      `the implementation does not promise to pass ${namesWith('not-guaranteed')}`,
    namesWith('not-simulated') && `${namesWith('not-simulated')} cannot be simulated`,
  ]
    .filter((text) => text !== '')
    .join(', and ')
}

type OpenPoints = {
  readonly doubt: string | undefined
  readonly undecided: readonly CaseResult[]
  readonly evidence: readonly Evidence[]
}

/** The headline of a check that neither failed nor passed. */
function openText(check: CheckResult, { doubt, undecided, evidence }: OpenPoints): string {
  const resume = 'continue it with --resume latest'
  if (doubt !== undefined) {
    const { code } = check.warnings?.find(({ message }) => message === doubt) ?? {}
    const step = (code && STEPS_BY_FINDING[code]) ?? 'read the details below, and repeat the check'
    return `${doubt.replace(/^the /, 'The ')}; ${check.interrupted ? resume : step}`
  }
  if (check.interrupted) return `The check was interrupted; ${resume}`
  if (undecided.length > 0)
    return `${namesOf(undecided)} could not be decided; read why below, and repeat the check`
  const [missing] = evidence.filter(({ isPresent }) => !isPresent)
  if (missing?.name !== PASSED_CASE)
    return `The check lacks ${missing?.name ?? 'evidence'}; read why below, and repeat it`
  return `No case passed, because ${excusedText(check.cases) || 'none was run'}; choose others with --case`
}

function repeatStep({ name, random }: CaseResult): string {
  return random ? 'repeat it with the command below' : `repeat it with --case ${name}`
}

/** `31 of 35 random runs judged` */
function randomRunsText({ judged, schedules }: NonNullable<CaseResult['random']>): string {
  return `${judged} of ${plural(schedules, 'random run')} judged`
}

/** `failed 6 of 6 runs, against 0 of 6 on main` */
export function attributionText({ commit, base }: Attribution, baseName: string): string {
  return `failed ${commit.failed} of ${plural(commit.runs, 'run')}, against ${base.failed} of ${base.runs} on ${baseName}`
}

/** A case's table counts all of its failed runs, and an attribution only those with one signature. */
function caseAttributionText({ runs }: CaseResult, against: Attribution, baseName: string): string {
  const others = runs.filter(({ result }) => result === 'failed').length - against.commit.failed
  const text = attributionText(against, baseName)
  return others > 0 ? `${text}, and ${others} more in other ways` : text
}

/** A failure that is not the commit's counts like one that is not guaranteed. */
export function standingOf({
  result,
  against,
}: Pick<CaseResult, 'result' | 'against'>): CaseResult['result'] {
  if (against?.status === 'known' || against?.status === 'flaky') return 'not-guaranteed'
  if (against?.status === 'new') return 'failed'
  return against?.status === 'inconclusive' ? 'inconclusive' : result
}

/**
 * Whether nothing was shown, or something went wrong that leaves the check undecided. A flaky failure, or a change that the cases do not reach, only
 * denies the ✓, as in an inconclusive comparison.
 */
function hasGap(check: CheckResult): boolean {
  const { cases } = check
  return (
    cases.every(({ result, against }) => result !== 'passed' && against === undefined) ||
    cases.some(({ random }) => random?.caveat) ||
    unexplainedExit(check) !== undefined ||
    denying(check.warnings, 'check').some(({ code }) => kindOf(code) !== 'change-not-built')
  )
}

/** Why a check without a failed case still has no ✓. */
function doubtAbout(check: CheckResult, undecided: readonly CaseResult[]): string | undefined {
  const { cases, against } = check
  const needsBase = hasFailures(check)
  if (needsBase && against?.neverStarted !== undefined)
    return `${against.name} never started, so nothing was compared: ${against.neverStarted}`
  const [unclear] = against
    ? [...undecided, ...cases].flatMap((one) => unclearText(one, against.name))
    : []
  if (unclear !== undefined) return unclear
  const caveat = cases.find(({ random }) => random)?.random?.caveat
  if (caveat) return caveat
  const exit = unexplainedExit(check)
  if (exit !== undefined) return `In ${exit.run}, ${exitText(exit)}`
  const [finding] = denying(check.warnings, 'check')
  if (finding !== undefined) return finding.message.replace(/^in /, 'In ')
  if (!needsBase) return undefined
  return against?.problem && `${against.name} could not be run, so nothing was compared`
}

/** Describes the failures of a case that are neither blamed on the commit nor certainly known. */
function unclearText(result: CaseResult, baseName: string): string[] {
  const { name, random } = result
  return [result, ...(random?.failures ?? [])].flatMap(({ against, observed }) => {
    if (against?.status !== 'inconclusive' && against?.status !== 'flaky') return []
    const counts = `${random ? `${observed}: it` : name} ${caseAttributionText(result, against, baseName)}`
    return against.isProbable
      ? `${counts}, but the two failures are only probably the same, because they have no stack or differ in a name`
      : `${counts}, which neither blames nor clears this commit`
  })
}

/** An exit in a run that no failed case accounts for, such as one that was discarded. */
function unexplainedExit({ cases, exits = [] }: CheckResult): FailedRun | undefined {
  return exits.find(({ run }) => !cases.some((one) => one.result === 'failed' && isRunOf(run, one)))
}

function failureText(
  failed: readonly CaseResult[],
  exit: FailedRun | undefined,
  baseName = '',
): string {
  const [{ name, observed, signature, against, random }] = failed as [CaseResult]
  const found = random?.failures[0]?.found
  if (found !== undefined) {
    const onBase = against && ` (${baseName}: ${against.base.failed} of ${against.base.runs})`
    return `${against ? 'New failure' : 'Failure'} in ${found.failed} of ${plural(found.runs, 'run')}${onBase ?? ''}: ${observed}`
  }
  // The case is described by its worst failure, which may be a known one.
  const lesser = signature !== undefined && against?.signature !== signature && against?.signature
  const location = decisiveFailure(failed[0] as CaseResult)?.location
  const where = location === undefined ? '' : `, at ${location}`
  const cause = `${lesser || (exit === undefined ? observed : exitText(exit))}${where}`
  if (against !== undefined)
    return `New failure in ${namesOf(failed)}: ${cause} (${name} ${caseAttributionText(failed[0] as CaseResult, against, baseName)})`
  return `${namesOf(failed)} failed${failed.length > 1 ? `, first ${name}` : ''}: ${cause}`
}

/** The failure that is blamed on the commit, or else the case's worst. */
function decisiveFailure({ shown = [], against }: CaseResult): StoredFailure | undefined {
  return shown.find(({ signature }) => signature === against?.signature) ?? shown[0]
}

/** Describes a run's exit. It leaves out the member's age, because times count from the start of the case. */
function exitText({ exits, nodes }: FailedRun): string {
  return describeExits(
    exits.map((exit) => ({ ...exit, afterS: null })),
    nodes,
  )
}

function isRunOf(run: string, { runs }: CaseResult): boolean {
  return runs.some(({ folder }) => folder?.split(/[/\\]/).at(-1) === run)
}

function namesOf(cases: readonly CaseResult[]): string {
  if (cases.length > NAMES_MAX) return plural(cases.length, 'case')
  return listed(
    cases.map(({ name, random }) =>
      random && cases[0]?.against?.status === 'known'
        ? plural(random.failures.length, 'random failure')
        : name,
    ),
  )
}
