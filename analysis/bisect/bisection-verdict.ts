/** The headline of a bisection's report. Its word follows from the stored outcome alone, as the exit code does. */

import { IDLE_NOTE } from '../compare/report/comparison-verdict.ts'
import { tailClause } from '../compare/tail/tail-row.ts'
import { asSentence, presentOf, type VerdictBlock } from '../documents/document.ts'
import { plural } from '../formatting/format.ts'
import { changeText, isTooWide, TOO_FEW_RUNS } from '../formatting/metric-text.ts'
import { decide, headlineOf } from '../judgement/decide.ts'
import { describeFailures, quoteOf } from '../judgement/failures/run-failures.ts'
import { METRICS } from '../metrics/catalogue.ts'
import { findingsOfCommits } from '../metrics/commit-settings.ts'
import { otherKindMetrics } from '../metrics/inference/match-kinds.ts'
import { describeRelation, relatePrograms } from '../metrics/program-relation.ts'
import type { Bisection, BisectionStep } from '../records/bisection.ts'
import type { Decision } from '../records/decision.ts'
import { denying } from '../records/findings/finding.ts'
import { TAIL_METRIC } from '../records/tail.ts'
import type { Proportion } from '../statistics/fisher.ts'
import {
  bisectionQuestion,
  hasUnfinishedCosts,
  isOnlyProbable,
  stepWithOtherFailure,
} from './bisection-question.ts'
import { commitsAfter, undoneCommits } from './confirm.ts'
import { soughtFailure, startsFailing } from './failure-search.ts'
import { CommitGraph, GOOD } from './graph.ts'

const WORDS: Readonly<Record<Bisection['outcome'], string>> = {
  found: 'Found',
  range: 'Narrowed down',
  'no-difference': 'No difference',
  undecided: 'Undecided',
  interrupted: 'Interrupted',
}
const FAILURE_VERBS = {
  exit: 'crashing',
  convergence: 'failing',
  updates: 'failing to carry the updates',
}
const SUSPECTS_NAMED = 8
const NO_STACK_NOTE =
  'The crash has no stack, so it is only probably the same bug in every commit. To be certain, build with stack traces or a sanitizer.'

const UNFINISHED_NOTE =
  'Some costs are unfinished, so the commits may differ only in when they do the work.'

/** What the search follows, in words. */
type SoughtChange = {
  /** `rtt.p50 rose by 20 %` */
  readonly change: string
  readonly evidence: string
  /** `same` is the whole headline if GOOD and BAD are alike, and `unclear` if the runs did not decide that. */
  readonly same?: string
  readonly unclear: string
  readonly quote?: readonly string[]
}

export function bisectionVerdict(bisection: Bisection): VerdictBlock {
  const { outcome, decision = decideBisection(bisection) } = bisection
  const { quote } = soughtIn(bisection)
  return {
    ...headlineOf(decision),
    word: WORDS[outcome],
    // The word alone would hide a doubt about the culprit.
    ...(outcome === 'found' && decision.mark === 'attention' && { isLabelled: true }),
    ...(quote && { quote }),
  }
}

function soughtIn(bisection: Bisection): SoughtChange {
  return (
    caseChange(bisection) ??
    errorChange(bisection) ??
    failureChange(bisection) ??
    metricChange(bisection)
  )
}

export function decideBisection(bisection: Bisection): Decision {
  const { outcome, reason, confidence, id } = bisection
  const isOver = reason === undefined && outcome !== 'interrupted'
  const sentences = isOver
    ? [
        ...resultText(bisection, soughtIn(bisection)),
        undoneText(bisection),
        confidence === null
          ? undefined
          : `Confidence ${confidenceText(confidence)}${assumptionText(bisection)}.`,
      ]
    : [
        reason && `The search stopped at ${reason}.`,
        `${reason ? 'When that is fixed' : 'To continue'}, repeat the command with --resume ${id}`,
      ]
  const isUnexplained = isOver && (outcome === 'no-difference' || outcome === 'undecided')
  if (isUnexplained && bisection.isIdle && !bisection.error && !soughtFailure(bisection.steps))
    sentences.push(`${IDLE_NOTE}.`)
  if (isOnlyProbable(bisection)) sentences.push(NO_STACK_NOTE)
  if (isOver && hasUnfinishedCosts(bisection)) sentences.push(UNFINISHED_NOTE)
  const others = denying(bisection.warnings, 'bisect').filter(
    ({ code }) => code !== 'cost-unfinished',
  )
  if (isOver) sentences.push(...others.map(({ message }) => `${asSentence(message)}.`))
  const doubtful = outcome === 'found' ? stepWithOtherFailure(bisection) : undefined
  if (doubtful) sentences.push(otherFailureText(doubtful))
  return decide(bisectionQuestion(bisection), presentOf(sentences).join(' '))
}

function undoneText(bisection: Bisection): string | undefined {
  const undone = undoneCommits(bisection)
  const first = bisection.commits.find(({ sha }) => undone.includes(sha))
  if (first === undefined || bisection.suspects.length === 0) return undefined
  return `${first.sha.slice(0, 8)} behaved like ${shortName(bisection.bad)} too, but a commit after it did not.`
}

/** The confidence is that of the measured commits. Any other could have undone the change, before a later one repeated it. */
function assumptionText(bisection: Bisection): string {
  const later = commitsAfter(
    bisection.suspects.map(({ sha }) => sha),
    bisection,
  )
  const unknown = later.filter(
    (sha) => !bisection.steps.some((step) => step.sha === sha && step.verdict === 'bad'),
  ).length
  return unknown === 0
    ? ''
    : `, unless the change was undone in ${unknown === 1 ? 'the one later commit that was' : `one of the ${unknown} later commits that were`} not judged`
}

function otherFailureText({ sha, otherFailure }: BisectionStep): string {
  return `The runs that judged ${sha.slice(0, 8)} had a failure that the search does not follow: ${otherFailure}.`
}

function resultText(bisection: Bisection, sought: SoughtChange): (string | undefined)[] {
  const { outcome, culprit, suspects, steps, good, bad, oldBase } = bisection
  const { change, evidence } = sought
  const [before, after] = [shortName(good), shortName(bad)]
  const base = oldBase?.slice(0, 8)
  if (culprit) {
    const parents = parentsOf(bisection, culprit.sha)
    return [
      `${change} at ${culprit.sha.slice(0, 8)} “${culprit.subject}”.`,
      parents.length > 1 ? 'It is a merge, and none of its parents behaves like it.' : undefined,
      programText(bisection, parents[0] ?? good.sha, culprit.sha, 'At that commit and its parent'),
      evidence,
    ]
  }
  if (outcome === 'range') {
    const names = suspects.slice(0, SUSPECTS_NAMED).map(({ sha }) => sha.slice(0, 8))
    const isSkipped = ({ sha, verdict }: BisectionStep): boolean =>
      verdict === 'skipped' && suspects.some((suspect) => suspect.sha === sha)
    const skipped = steps.filter(isSkipped).length
    const cause = base
      ? `A merged branch began at ${base}, which already behaves like ${after}.`
      : skipped > 0
        ? `${plural(skipped, 'commit')} had to be skipped, so no single commit can be named.`
        : `The runs could not tell them apart. Try ${moreRuns(bisection)}.`
    const list = `${names.join(', ')}${suspects.length > names.length ? ' and others' : ''}`
    return [`${change} at one of ${plural(suspects.length, 'commit')}: ${list}.`, cause, evidence]
  }
  if (base) {
    const advice = `To search the commits that only ${before} has, run swimbench bisect ${base} ${before}.`
    const fork = `their common ancestor ${base} was not found to behave like ${before}`
    return [`${after} does not descend from ${before}, and ${fork}.`, evidence, advice]
  }
  if (steps[0]?.sameAs)
    return [`${before} and ${after} build the same program. There is no commit to find.`]
  const programs = programText(bisection, good.sha, bad.sha, `At ${before} and ${after}`)
  return [(outcome === 'no-difference' && sought.same) || sought.unclear, programs]
}

/** Undefined unless the search is for a conformance case. */
function caseChange(bisection: Bisection): SoughtChange | undefined {
  const { metric: name, steps } = bisection
  const [good, bad] = [bisection.case?.good, steps[0]?.caseRuns]
  if (good === undefined || bad === undefined) return undefined
  const starts = startsFailing({ good, bad })
  const evidence = `It failed in ${ratesText(bisection, good, bad)}.`
  const more = moreRuns(bisection)
  const { observed } = starts ? bad : good
  return {
    change:
      (starts ? good : bad).failed === 0
        ? `${name} ${starts ? 'starts' : 'stops'} failing`
        : `${name} begins to fail ${starts ? 'more' : 'less'} often`,
    evidence,
    same:
      good.failed > 0
        ? `${name} always failed at both ends. ${evidence}`
        : `${name} never failed. For a rarer failure, try ${more}. ${evidence}`,
    unclear: `It is unclear whether ${name} fails more often at one end. Try ${more}. ${evidence}`,
    ...(observed !== null && { quote: [observed] }),
  }
}

function errorChange(bisection: Bisection): SoughtChange | undefined {
  const { base: good, candidate: bad } = bisection.steps[0]?.matching ?? {}
  if (bisection.error === undefined || good === undefined || bad === undefined) return undefined
  const starts = startsFailing({ good, bad })
  const error = `“${bisection.error}”`
  const evidence = `It appeared in ${ratesText(bisection, good, bad)}.`
  return {
    change:
      (starts ? good : bad).failed === 0
        ? `Members ${starts ? 'start' : 'stop'} logging ${error}`
        : `Members begin to log ${error} ${starts ? 'more' : 'less'} often`,
    evidence,
    same: `No member logged ${error}. ${evidence} Give the signature as in a record's errors, with the scenario that produced it.`,
    unclear: `It is unclear whether one end logs ${error} more often. ${evidence} Try ${moreRuns(bisection)}.`,
  }
}

/** Undefined unless BAD's runs fail more often than GOOD's. */
function failureChange(bisection: Bisection): SoughtChange | undefined {
  const [ends] = bisection.steps
  if (ends?.failures?.blamed !== 'candidate') return undefined
  const { base, candidate } = ends.matching ?? ends.failures
  const verb = FAILURE_VERBS[ends.failures.candidate.example?.name ?? 'convergence']
  const evidence = `That happened in ${ratesText(bisection, base, candidate)}.`
  const example = describeFailures(ends.failures.candidate, shortName(bisection.bad))
  return {
    change: `The cluster starts ${verb}${base.failed > 0 ? ' more often' : ''}`,
    evidence: `${evidence} ${example}.`,
    unclear: `It is unclear whether the cluster is ${verb} more often. ${evidence} Try ${moreRuns(bisection)}.`,
    quote: quoteOf([ends.failures.candidate]),
  }
}

function metricChange(bisection: Bisection): SoughtChange {
  const { steps, culprit, unit, good, bad, tail } = bisection
  const kind = otherKindMetrics(bisection.requestKinds).find(({ id }) => id === bisection.metric)
  const name = bisection.metric === TAIL_METRIC ? 'the share of slow probes' : bisection.metric
  const metric = kind ? `RTT p50 of ${kind.title}` : name
  const subject = bisection.metric === TAIL_METRIC ? asSentence(metric) : metric
  const [before, after] = [shortName(good), shortName(bad)]
  const changeAt = (sha: string | undefined): number =>
    steps.find((step) => step.sha === sha)?.change ?? 0
  const [from, to] = culprit
    ? [changeAt(parentsOf(bisection, culprit.sha)[0]), changeAt(culprit.sha)]
    : [0, changeAt(bad.sha)]
  const size = unit ? to - from : (1 + to) / (1 + from) - 1
  const overall = steps[0] ? `${changeOf(steps[0], unit)} (${rangeOf(steps[0], unit)})` : ''
  const failing = steps.find(({ failures }) => failures !== undefined)
  const counts = failing?.failures ? [failing.failures.candidate, failing.failures.base] : []
  const failures = counts
    .map((count, index) => describeFailures(count, index ? before : `${failing?.sha.slice(0, 8)}`))
    .flatMap((text) => (text ? ` ${text}.` : []))
    .join('')
  const margin = marginText(bisection)
  return {
    change: `${subject} ${size > 0 ? 'rose' : 'fell'} by ${signed(Math.abs(size), unit).replace('+', '')}`,
    evidence: `From ${before} to ${after} it changed by ${overall}${tail ? `: ${tailClause(tail)}` : ''}.${failures}`,
    same: `${subject} did not change by more than ${margin} from ${before} to ${after}, so there is no commit to find. It differs by ${overall}.${failures}`,
    unclear: `It is unclear whether ${before} and ${after} differ in ${metric} by more than ${margin}: ${overall}. Try ${moreRuns(bisection)}.${failures}`,
    ...(failing && { quote: quoteOf(counts) }),
  }
}

function parentsOf(bisection: Bisection, sha: string): string[] {
  const parents = new CommitGraph(bisection).parentsOf(sha)
  return parents.map((parent) => (parent === GOOD ? bisection.good.sha : parent))
}

/** Says if two commits ran the same program, or differ in their adapters, defaults or build settings. */
function programText(
  { programs = {} }: Bisection,
  one: string,
  other: string,
  place: string,
): string | undefined {
  const relation = describeRelation(relatePrograms(programs[one], programs[other]))
  const sentences = [
    ...(relation ? [`${place}, ${relation.message}.`] : []),
    ...findingsOfCommits(programs[one], programs[other]).map(
      ({ message, advice }) => `Compared with ${one.slice(0, 8)}, ${message}. ${advice}`,
    ),
  ]
  return sentences.join(' ') || undefined
}

function ratesText({ good, bad }: Bisection, ofGood: Proportion, ofBad: Proportion): string {
  return `${failedRuns(ofGood)} runs at ${shortName(good)}, and in ${failedRuns(ofBad)} at ${shortName(bad)}`
}

function moreRuns({ looks, case: search }: Bisection): string {
  const most = looks.at(-1) ?? 0
  return search ? `--runs ${4 * most}` : `--blocks ${2 * most}`
}

export function failedRuns({ failed, runs }: Proportion): string {
  return `${failed} of ${runs}`
}

export function shortName({ name, sha }: Bisection['good']): string {
  return sha.startsWith(name) ? sha.slice(0, 8) : name
}

export function marginText({ metric, margin, unit, tail }: Bisection): string {
  const absolute = unit && METRICS.find(({ id }) => id === metric)?.marginAbsolute
  return signed(tail?.margin ?? absolute ?? margin, unit).replace('+', '')
}

export function changeOf({ change }: BisectionStep, unit: Bisection['unit']): string {
  return change === null ? '' : signed(change, unit)
}

export function rangeOf({ interval }: BisectionStep, unit: Bisection['unit']): string {
  if (interval === null) return ''
  if (unit === undefined && isTooWide(interval)) return TOO_FEW_RUNS
  return `${signed(interval[0], unit)} … ${signed(interval[1], unit)}`
}

function signed(change: number, unit: Bisection['unit']): string {
  if (unit !== undefined) return changeText({ scale: 'difference', unit }, change)
  const size = Math.abs(change)
  return `${change < 0 ? '−' : '+'}${(100 * size).toFixed(size >= 1 ? 0 : 1).replace(/\.0$/, '')} %`
}

/** Values above 99.9 % are shown as `> 99.9 %`, because the statistical model does not justify more precision. */
export function confidenceText(confidence: number): string {
  return confidence > 0.999 ? '> 99.9 %' : `${(Math.floor(1000 * confidence) / 10).toFixed(1)} %`
}
