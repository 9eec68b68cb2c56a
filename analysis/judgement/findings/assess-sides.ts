/**
 * Finds what only the runs of two sides together can show: a side that lacks the metrics that the other has, or misses
 * more updates. Timings cannot show this, because a side that drops its work may be faster for it.
 */

import { mean, sum } from 'simple-statistics'
import { formatPercent, plural } from '../../formatting/format.ts'
import { isUnobserved, METRICS, usualMetricsOf } from '../../metrics/catalogue.ts'
import { describeRelation, relatePrograms } from '../../metrics/program-relation.ts'
import type { SideFinding } from '../../records/comparison.ts'
import type { Evidence } from '../../records/evidence.ts'
import type { Executed } from '../../records/executed.ts'
import type { UntimedTrial } from '../../records/explanation.ts'
import type { FailedRun } from '../../records/failures.ts'
import type { Command } from '../../records/findings/declaration.ts'
import {
  declarationOf,
  effectOf,
  type Finding,
  type FindingKind,
  kindOf,
  kindsWith,
  spoils,
} from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Proportion } from '../../statistics/fisher.ts'
import { meanDifference } from '../../statistics/mean-difference.ts'
import { studentTWithin } from '../../statistics/student-t.ts'
import { attribute } from '../failures/attribute.ts'
import type { FailureCounts } from '../failures/failed-runs.ts'
import { MARGINS } from '../margins.ts'
import { assessRun, findingOf, spoiledIn } from './assess-run.ts'
import { commonFindings } from './common-findings.ts'
import { heldRows } from './held-table.ts'
import { lostReports } from './lost-reports.ts'
import { isBroken } from './share-row.ts'
import { denyingIn, FULL_RUN_FAILURES, useOfRun } from './use-of-run.ts'

type Runs = readonly RunRecord[]
type Sides<T> = { readonly base: T; readonly candidate: T }

export type SideRuns = {
  /** Every attempt that is evidence about the side. */
  readonly attempts: Runs
  /** The runs whose values are compared. In a paired design, the runs at the same index form a block. */
  readonly compared: Runs
}

export type ComparisonDesign = {
  readonly command: Command
  readonly primary: readonly string[]
  readonly isPaired: boolean
}

/** One-sided levels at which a side misses clearly more, and perhaps more. The test is repeated after every block. */
const ALPHA = { clear: 0.001, suspected: 0.01 }
const RUNS_MIN = 4
/** These deny a single run its pass. A comparison's rows show whether the candidate has them worse than its base. */
const HABITS: readonly FindingKind[] = ['not-probing', 'not-probed']
/** Beyond this multiple of the base's damaged or repeated deliveries, the candidate no longer merely shares its fault. */
const WRONG_FACTOR_MAX = 10
/** The number of the candidate's runs with a finding, beside none of the base's, that denies a ✓ without blaming the commit. */
const REPEATS_MIN = { failing: 2, other: 3 }
const PERCENTILE_ID = /^updates\.(latency|full)\.(p50|p99)$/

export type ComparisonEvidence = {
  /** What the question needs for a ✓. If any of it is missing, only a regression is a verdict. Without a list there is no ✓. */
  readonly required?: readonly Evidence[] | undefined
  readonly failures?: FailureCounts | undefined
  readonly findings?: readonly SideFinding[] | undefined
  /** Why too few valid runs were left, if that is the case. */
  readonly shortfall?: string | undefined
}

/** One entry for each attempt that failed or lasted to its end. An interrupted run without a failure proves nothing. */
export function outcomesOf(
  sides: Sides<SideRuns>,
  design: ComparisonDesign,
): Sides<(FailedRun | null)[]> {
  const compared = { base: sides.base.compared, candidate: sides.candidate.compared }
  const missesMoreP = excessP(compared.candidate, compared.base, design.isPaired)
  const byComparison = failuresByComparison(compared, design, missesMoreP)
  const excused = excusedKinds(compared, missesMoreP)
  const outcomeOf = (side: keyof Sides<Runs>, record: RunRecord): (FailedRun | null)[] => {
    const isValid = compared[side].includes(record) || !useOfRun(record, design.command).problem
    // A spoiled run may have missed crashes and updates through no fault of its side.
    const ignored = isValid ? excused[side] : FULL_RUN_FAILURES
    const failed = useOfRun(record, design.command, ignored).failure ?? byComparison.get(record)
    if (failed) return [failed]
    return record.outcome === 'complete' ? [null] : []
  }
  return {
    base: sides.base.attempts.flatMap((record) => outcomeOf('base', record)),
    candidate: sides.candidate.attempts.flatMap((record) => outcomeOf('candidate', record)),
  }
}

/** The runs that look healthy by themselves, and fail only beside the other side's. */
function failuresByComparison(
  sides: Sides<Runs>,
  design: ComparisonDesign,
  missesMoreP: number,
): Map<RunRecord, FailedRun> {
  const { base, candidate } = sides
  return new Map([
    ...(design.isPaired ? unmeasuredRuns(base, candidate, design.primary) : []),
    ...(design.isPaired ? unmeasuredRuns(candidate, base, design.primary) : []),
    ...missedUpdates(sides, design, missesMoreP),
    ...cutUpdates(sides),
    ...silencedRuns(sides),
    ...(design.command === 'bisect' ? unansweredRuns(sides) : []),
  ])
}

/**
 * The kinds of finding that do not fail a side's runs: normally those that both sides share. Blame goes to the side with more
 * failed runs, so where the candidate has a shared fault far worse, that fault must fail its runs alone.
 */
function excusedKinds(sides: Sides<Runs>, missesMoreP: number): Sides<readonly FindingKind[]> {
  const shared = sharedKinds(sides)
  const candidateMissesMore = missesMoreP <= ALPHA.clear
  const candidateDamagesMore = wrongIn(sides.candidate) > WRONG_FACTOR_MAX * wrongIn(sides.base)
  return {
    base: candidateMissesMore ? FULL_RUN_FAILURES : shared,
    candidate: candidateDamagesMore ? [] : shared,
  }
}

/** Missed crashes, failures to recover and findings of updates that both sides have alike. They leave the timings comparable, so they fail neither side. */
function sharedKinds(sides: Sides<Runs>): FindingKind[] {
  return FULL_RUN_FAILURES.filter((kind) => kind !== 'saturated' && isShared(sides, kind))
}

function isShared(sides: Sides<Runs>, kind: FindingKind): boolean {
  const rates = ratesOf(sides, { code: kind })
  const { status } = attribute({ ...rates, isRelative: true })
  return status === 'known' || (status === 'fixed' && rates.candidate.failed > 0)
}

/** The findings of the compared runs that deny the result a ✓. One that spoils metrics stands only if they are primary. */
export function findingsOfSides(
  sides: Sides<Runs>,
  { command, primary }: Omit<ComparisonDesign, 'isPaired'>,
): SideFinding[] {
  const shared = sharedKinds(sides)
  const habits = HABITS.filter((kind) => isShared(sides, kind))
  const findings = Object.entries(sides).flatMap(([side, runs]): SideFinding[] => {
    const found = runs.map((record) => [
      ...denyingIn(record, command).filter(
        (one) => !habits.includes(one.code) && (!isOfMetrics(one) || affects(one, record, primary)),
      ),
      ...assessRun(record, shared),
    ])
    return commonFindings(found, `the ${side}'s`).map((one): SideFinding => {
      const isOfSubject = declarationOf(one.code).fault === 'subject'
      const rates = ratesOf(sides, one)
      // A commit may repair its base.
      if (isOfSubject && !isOfMetrics(one) && rates.candidate.failed === 0)
        return { code: 'only-in-base', message: one.message, advice: null }
      return {
        ...one,
        ...(isOfMetrics(one) && { isUnmeasured: true }),
        ...(side === 'candidate' && isOfSubject && isNew(rates) && { isNew: true }),
      }
    })
  })
  const isListed = ({ code }: Finding): boolean => findings.some((one) => one.code === code)
  findings.push(...newFindings(sides, command).filter((one) => !isListed(one)))
  for (const { message } of commonFindings(
    sides.base.map((run) => assessRun(run, habits)),
    "the base's",
  ))
    findings.push({
      code: 'shared-habit',
      message: `${message}; the candidate does the same`,
      advice: null,
    })
  if (!shared.includes('crashes-missed')) findings.push(...missedCrashes(sides.candidate, primary))
  if (sides.base.some(printsOnlyIds) || !sides.candidate.some(printsOnlyIds)) return findings
  const message =
    'only the candidate reports just the ids of its updates, so it may be cutting them'
  return [...findings, { code: 'updates-unchecked', message, advice: null }]
}

/** A crash that is never detected has no detection time, so the times of the other runs would flatter the candidate. */
function missedCrashes(candidate: Runs, primary: readonly string[]): SideFinding[] {
  const missed = candidate.filter((record) => findingOf(record, 'crashes-missed')).length
  if (missed === 0 || !primary.some((id) => id.startsWith('detection.'))) return []
  const message = `the detection times leave out the crashes that ${missed} of the candidate's ${plural(candidate.length, 'run')} missed`
  return [{ code: 'crashes-missed', message, advice: null, isUnmeasured: true }]
}

/**
 * The findings that deny a run its ✓, and that only the candidate repeats, or that it has more often than chance explains.
 * Whatever else is compared, such a commit is not as good as its base.
 */
function newFindings(sides: Sides<Runs>, command: Command): SideFinding[] {
  const kinds = kindsWith(command, 'none', 'weigh', 'deny').filter(
    (kind) => effectOf(kind) !== 'none',
  )
  return candidatesOwn(sides, kinds)
}

/** If the candidate causes the loss of its runs, for example by its own load, the runs that are left flatter it. */
export function findingsOfDiscarded({ base, candidate }: Sides<SideRuns>): SideFinding[] {
  const discarded = candidate.attempts.filter((record) => !candidate.compared.includes(record))
  const kinds = ['cpu-overload' as const, ...kindsWith('compare', 'discard', 'void')].filter(
    (kind) => discarded.some((record) => findingOf(record, kind)),
  )
  // The first is the cause of any others.
  return candidatesOwn({ base: base.attempts, candidate: candidate.attempts }, kinds).slice(0, 1)
}

/**
 * The sides share the machine, the adapter and our instruments. So a kind that is usually the fault of those is the commit's
 * doing too, if it keeps to the candidate. That takes more repeats, and is no regression.
 */
function candidatesOwn(sides: Sides<Runs>, kinds: readonly FindingKind[]): SideFinding[] {
  const found = sides.candidate.map((record) => assessRun(record, kinds))
  return commonFindings(found, "the candidate's", () => true).flatMap((finding) => {
    const rates = ratesOf(sides, finding)
    const isOfSubject = declarationOf(finding.code).fault === 'subject'
    const repeats = effectOf(finding.code) === 'fail' ? REPEATS_MIN.failing : REPEATS_MIN.other
    const runsMin = isOfSubject
      ? repeats
      : Math.max(REPEATS_MIN.other, (rates.candidate.runs + 1) / 2)
    const isOwn = isNew(rates) || (rates.base.failed === 0 && rates.candidate.failed >= runsMin)
    return isOwn
      ? { ...finding, advice: null, ...(isOfSubject && isNew(rates) && { isNew: true }) }
      : []
  })
}

/** How many runs of each side have a finding of this kind. */
function ratesOf(
  { base, candidate }: Sides<Runs>,
  { code }: Pick<Finding, 'code'>,
): Sides<Proportion> {
  const rateIn = (runs: Runs): Proportion => ({
    runs: runs.length,
    failed: runs.filter((record) => findingOf(record, kindOf(code))).length,
  })
  return { base: rateIn(base), candidate: rateIn(candidate) }
}

function isNew(rates: Sides<Proportion>): boolean {
  return attribute({ ...rates, isRelative: true }).status === 'new'
}

/** Whether it means that we failed to measure certain metrics. */
function isOfMetrics({ code }: Finding): boolean {
  return code === 'packets-unobserved' || declarationOf(code).spoils !== undefined
}

function affects(finding: Finding, record: RunRecord, primary: readonly string[]): boolean {
  return primary.some((id) =>
    finding.code === 'packets-unobserved' ? isUnobserved(id, record) : spoils(finding, id),
  )
}

/** What each side ran, as findings. The same build on both sides is the purpose of an A/A test, so callers skip that. */
export function findingsOfPrograms(base?: Executed, candidate?: Executed): SideFinding[] {
  const relation = relatePrograms(base, candidate)
  const text = describeRelation(relation)
  if (text === undefined) return []
  if ('path' in relation) return [{ code: 'shared-file', ...text }]
  const { adaptersDiffer, dataDiffers } = relation
  if (adaptersDiffer) return [{ code: 'adapters-differ', ...text }]
  return [{ code: 'identical-programs', ...text, ...(dataDiffers && { dataDiffers }) }]
}

/** The scenario's usual metrics. If swimbench could not measure a side's RTT, CPU time is judged too. */
export function defaultPrimary(sides: Sides<Runs>): readonly string[] {
  const usual = usualMetricsOf([...sides.base, ...sides.candidate])
  const needsCpu = usual.includes('rtt.p50') && isMostlySpoiled(sides, 'rtt.p50')
  return needsCpu ? [...usual, 'cpu.perAgent'] : usual
}

export function isMostlySpoiled(sides: Sides<Runs>, metric: string): boolean {
  return Object.values(sides).some(
    (runs) => 2 * runs.filter((record) => spoiledIn(record)(metric)).length > runs.length,
  )
}

/** A comparison also lists these among its warnings. */
export function findingsWithAdvice(findings: readonly SideFinding[]): Finding[] {
  return findings.flatMap(({ code, message, advice }) =>
    advice === null ? [] : { code, message, advice },
  )
}

export function hasAnyMetric(run: RunRecord | undefined, ids: readonly string[]): boolean {
  return METRICS.some(({ id, of }) => ids.includes(id) && run && (of(run) ?? null) !== null)
}

/**
 * The runs of a side that never has a primary metric, in the blocks where the other side has one. Such a commit no
 * longer answers probes or detects crashes. Different implementations may simply report different things.
 */
function unmeasuredRuns(
  runs: Runs,
  others: Runs,
  primary: readonly string[],
): [RunRecord, FailedRun][] {
  const isOurFailure = (run: RunRecord): boolean => primary.some(spoiledIn(run))
  if (runs.some((run) => hasAnyMetric(run, primary) || isOurFailure(run))) return []
  const symptom = `had no ${primary.join(' or ')}`
  const detail = primary.some((metric) => metric.startsWith('detection.'))
    ? 'the other side detected its crashes in the same time'
    : 'the other side was measured with the same settings'
  return runs
    .filter(
      (run, at) =>
        run.implementation.name === others[at]?.implementation.name &&
        hasAnyMetric(others[at], primary),
    )
    .map((run) => [run, failure(run, 'convergence', symptom, detail)])
}

function silencedRuns({ base, candidate }: Sides<Runs>): [RunRecord, FailedRun][] {
  return candidate.flatMap((record) => {
    const lost = lostReports(base, record)
    if (lost.length === 0) return []
    const symptom = `stopped reporting ${lost.join(' and ')}`
    return [[record, failure(record, 'convergence', symptom, 'the base reported them')]]
  })
}

/** A comparison has a row for this. A search follows it as a failure, or skips the commit. */
function unansweredRuns(sides: Sides<Runs>): [RunRecord, FailedRun][] {
  const row = heldRows(sides).find(isBroken)
  if (row === undefined) return []
  const symptom = row.name === 'Requests answered' ? 'lost replies' : 'changed its probes'
  return sides.candidate.map((run) => [run, failure(run, 'convergence', symptom, row.clause)])
}

function failure(
  { id, config }: RunRecord,
  name: FailedRun['name'],
  symptom: string,
  detail: string,
  advice: string | null = null,
): FailedRun {
  const common = { run: id, nodes: config.nodes, exits: [], isAtStart: false }
  return { name, ...common, symptom, detail, signature: symptom, advice }
}

/** `p` is that of the test that the candidate misses more. */
function missedUpdates(
  { base, candidate }: Sides<Runs>,
  { primary, isPaired }: ComparisonDesign,
  p: number,
): Map<RunRecord, FailedRun> {
  const failures = new Map<RunRecord, FailedRun>()
  const fail = (record: RunRecord, symptom: string, detail: string, advice?: string) =>
    failures.set(record, failure(record, 'updates', symptom, detail, advice))
  for (const record of p <= ALPHA.clear ? candidate : [...base, ...candidate]) {
    const missed = `${formatPercent(missedOf(record))} of deliveries were missed`
    const unknownId = primary.find((id) => fallsOnMissing(record, id))
    if (missedOf(record) === 1)
      fail(record, 'delivered no update', missed, 'swimbench run with the same flags says why')
    else if (unknownId !== undefined)
      fail(
        record,
        `had no ${unknownId}`,
        missed,
        'Use a lower --updates rate, or name other metrics with --primary',
      )
  }
  const failMisses = (worse: Runs, better: Runs, runs: Runs): void => {
    const [more, fewer] = [worse, better].map((side) => formatPercent(mean(side.map(missedOf))))
    for (const record of runs.filter((run) => !failures.has(run) && missedOf(run) > 0))
      fail(record, 'missed more updates', `${more} of deliveries, against ${fewer}`)
  }
  if (p <= ALPHA.clear) failMisses(candidate, base, candidate)
  else if (excessP(base, candidate, isPaired) <= ALPHA.clear) failMisses(base, candidate, base)
  // One failed run keeps the verdict open, without blaming the candidate.
  else if (p <= ALPHA.suspected)
    failMisses(candidate, base, candidate.toSorted((a, b) => missedOf(b) - missedOf(a)).slice(0, 1))
  return failures
}

/** A constant prefix is a failure only against a base that is known to print more. */
function cutUpdates({ base, candidate }: Sides<Runs>): [RunRecord, FailedRun][] {
  const known = base.flatMap((record) => checkedChars(record) ?? [])
  if (known.length === 0) return []
  const baseChars = Math.min(...known)
  return candidate.flatMap((record) => {
    const chars = record.updates?.prefixChars
    if (chars === undefined || chars >= baseChars) return []
    const detail = `members printed ${chars} characters of each update, against ${baseChars}`
    const advice = 'If the member shortens payloads only to print them, make it print all of each'
    return [[record, failure(record, 'updates', 'cut its updates', detail, advice)]]
  })
}

/** How much of every payload is known to have arrived intact. Records before 0.6.0 do not say. */
function checkedChars(record: RunRecord): number | undefined {
  const { updates } = record
  if (updates?.damaged !== 0 || printsOnlyIds(record)) return undefined
  const hasDeliveries = updates.missed !== null && updates.missed < 1
  return hasDeliveries ? (updates.prefixChars ?? updates.bytes) : undefined
}

function printsOnlyIds({ updates }: RunRecord): boolean {
  return !!updates?.unchecked && updates.prefixChars === undefined
}

/** The deliveries that were damaged or repeated. */
function wrongIn(runs: Runs): number {
  return sum(runs.map(({ updates }) => (updates?.damaged ?? 0) + (updates?.repeated ?? 0)))
}

function missedOf({ updates }: RunRecord): number {
  return updates?.missed ?? 0
}

function fallsOnMissing({ updates }: RunRecord, id: string): boolean {
  const [, field, percentile] = PERCENTILE_ID.exec(id) ?? []
  if (updates === undefined || field === undefined) return false
  const { missing, rough } = updates[field as 'latency' | 'full']
  return missing > 0 && rough[percentile as 'p50' | 'p99'] === null
}

/** The p-value of a t test that `one` misses more than `other`. Square roots even out the variance of rare misses. */
function excessP(one: Runs, other: Runs, isPaired: boolean): number {
  const isMeasured = [...one, ...other].every(({ updates }) => updates !== undefined)
  if (!isMeasured || Math.min(one.length, other.length) < RUNS_MIN) return 1
  if (mean(one.map(missedOf)) - mean(other.map(missedOf)) < MARGINS.missedUpdates) return 1
  const [more = [], fewer = []] = [one, other].map((runs) => runs.map(missedOf).map(Math.sqrt))
  const { mean: excess, error, degrees } = meanDifference(fewer, more, isPaired)
  return (1 - studentTWithin(excess / error, degrees)) / 2
}

/**
 * A tracer can itself get a member declared dead, so that never blames a commit. It denies the ✓ only if it happened in
 * several trials of the candidate, and in none of the base. A Go trial has a second cluster for its memory, and counts once.
 */
export function findingsOfTrials(trials: readonly UntimedTrial[] = []): SideFinding[] {
  const affected = trials.filter(({ dropped }) => dropped !== undefined)
  const count = new Set(affected.map(({ name }) => name.replace(/-memory$/, ''))).size
  if (count < 2 || affected.some(({ side }) => side === 'base')) return []
  const message = `in ${count} untimed trials of the candidate and none of the base, a running member was declared dead or long suspected, or an unknown one was listed`
  const advice = `Look for a member that freezes or keeps a wrong member list: ${affected[0]?.dropped}.`
  return [{ code: 'members-dropped', message, advice }]
}
