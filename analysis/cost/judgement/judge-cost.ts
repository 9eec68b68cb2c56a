/**
 * Judges the runs of `compare --cost`. Each measure of each phase is compared by itself, and any regression decides:
 * a phase that gets cheaper does not pay for one that gets dearer.
 */

import { mean } from 'simple-statistics'
import { formatCount, formatPercent } from '../../formatting/format.ts'
import type { FailureCounts } from '../../judgement/failures/failed-runs.ts'
import type { ComparisonEvidence } from '../../judgement/findings/assess-sides.ts'
import type { SideFinding, Verdict } from '../../records/comparison.ts'
import {
  COST_MEASURES,
  COST_PHASES,
  type Cost,
  type CostActivity,
  type CostMeasurement,
  type CostPhaseName,
  type CostRun,
} from '../../records/cost.ts'
import type { Evidence } from '../../records/evidence.ts'
import { evidenceFor, usableRun } from '../../records/evidence.ts'
import type { CostTarget } from '../metrics/cost-metrics.ts'
import { isFromPlainRuns, isLeakMeasure, MEASURES, mainMeasure } from '../metrics/measures.ts'

import {
  type CostCriteria,
  cellsOf,
  type JudgedCell,
  judgeCell,
  RUNS_MIN,
  valuesOf,
} from './cost-cells.ts'
import {
  describeUndecided,
  failureCountsOf,
  findingsOfRuns,
  onlyUnderValgrind,
  undecidedRuns,
} from './cost-failures.ts'
import { costClause } from './describe-change.ts'
import { leakEvidence, withSoaks } from './leaks.ts'
import { withMemoryPriced } from './memory-price.ts'
import { cyclesPerInterval, perProbeCycle } from './probe-cycles.ts'
import { achievedPhases, judgedRuns, requiredOf, secondProfileOf } from './required-evidence.ts'

export type Measured = Pick<
  CostMeasurement,
  | 'members'
  | 'unformedMembers'
  | 'timingCommand'
  | 'among'
  | 'uncountedBecause'
  | 'functions'
  | 'growth'
  | 'changed'
  | 'unachieved'
  | 'secondProfile'
  | 'required'
  | 'isUnfinished'
  | 'runs'
  | 'explainingRuns'
  | 'soakRuns'
  | 'unjudged'
>

export type CostJudgement = {
  readonly cost: Cost
  /** The verdict from the values alone. `settle` combines it with `evidence`. */
  readonly verdict: Verdict
  readonly evidence: ComparisonEvidence
  /** Whether more runs could change the verdict. */
  readonly isOpen: boolean
  /** Whether runs without Valgrind would be enough for that. */
  readonly areCountsSettled: boolean
  /** Whether the verdict depends on a noisy measure that has changed in its only round. */
  readonly awaitsRound: boolean
  /** The typical relative deviation of instructions between the runs of one build. */
  readonly deviation: number
}

/** The prefix of the names of the runs in a smaller cluster. */
export const SMALLER_RUNS = 'smaller'
const INTERRUPTED = 'the measurement was interrupted, or its time was up'
/** A candidate that does less than this part of the base's work is not cheaper. */
const WORK_SHARE_MIN = 0.9
/** A smaller loss counts too, if the gap between the sides' runs exceeds this part and the range within each side. */
const WORK_GAP_MIN = 0.01

export function judgeCost(stored: Measured, criteria: CostCriteria): CostJudgement {
  const second = secondProfileOf(stored)
  const profiles = [
    judgeProfile(stored, criteria),
    ...(second ? [judgeProfile(second, criteria, true)] : []),
  ]
  const cells = profiles.flatMap((one) => one.cells)
  const values = profiles.flatMap((one) => one.values)
  const undecided = cells.filter(({ verdict }) => verdict === 'inconclusive')
  const mayBeWorse = undecided.filter(({ worse }) => worse === 'suspicion')
  const shortfall = shortfallOf([...judgedRuns(stored), ...(second?.runs ?? [])], values)
  const has = (verdict: Verdict): boolean => cells.some((cell) => cell.verdict === verdict)
  const undone = profiles.flatMap((one) => one.lessWork)
  const isSaving = has('improvement') && !has('regression')
  const lessWork =
    undone.length === 0 && isSaving ? omittedWorkFindings(judgedRuns(stored)) : undone
  const isUndecided =
    mayBeWorse.length > 0 ||
    undecided.some(({ mustBePrecise, better }) => mustBePrecise || better === 'suspicion')
  const opposite = isSaving ? oppositeFindings(stored, cells, criteria) : []
  const verdict = has('regression')
    ? 'regression'
    : shortfall !== undefined || lessWork.length > 0 || opposite.length > 0
      ? 'inconclusive'
      : has('improvement')
        ? 'improvement'
        : isUndecided
          ? 'inconclusive'
          : 'equivalent'
  const isPromising = undecided.some(
    ({ worse, better }) => worse ?? (verdict !== 'improvement' && better),
  )
  const hidden = profiles.flatMap((one) => one.hidden)
  const doubted = [...(verdict === 'improvement' ? mayBeWorse : []), ...hidden]
  const doubts = verdict === 'regression' ? [] : doubted.slice(0, 1).map(doubtAbout)
  const undecidedExplainingRun = [undecidedText(stored.explainingRuns ?? []) ?? []]
    .flat()
    .map((message): SideFinding => ({ code: 'cost-undecided', message, advice: null }))
  const deviations = cells
    .filter(({ mustBePrecise }) => mustBePrecise)
    .map((cell) => cell.deviation)
  const cycles = cyclesPerInterval(stored.runs)
  const [first, ofSecond] = profiles.map((one) => phasesOf(perProbeCycle(one.cells, cycles)))
  const features = stored.secondProfile?.features
  return {
    cost: {
      ...factsOf(stored),
      phases: first ?? [],
      functions: perProbeCycle(stored.functions, cycles),
      ...(features && ofSecond && { secondProfile: { features, phases: ofSecond } }),
    },
    verdict,
    evidence: {
      required: [
        ...values,
        ...profiles.flatMap((one) => one.leaks),
        ...runEvidence(stored, second),
      ],
      failures: failureCountsOfBoth(stored, second),
      findings: [
        ...findingsOfRuns([...stored.runs, ...(second?.runs ?? [])]),
        ...lessWork,
        ...opposite,
        ...unachievedFindings(stored),
        ...doubts,
        ...undecidedExplainingRun,
        ...onlyUnderValgrind(stored),
        ...(second ? onlyUnderValgrind(second) : []),
        ...failedCounting(stored),
      ],
      shortfall:
        shortfall ??
        undecidedText(stored.runs) ??
        undecidedText(second?.runs ?? []) ??
        (stored.isUnfinished && INTERRUPTED),
    },
    isOpen:
      verdict !== 'regression' && (verdict === 'inconclusive' || doubts.length > 0 || isPromising),
    areCountsSettled:
      shortfall === undefined &&
      lessWork.length === 0 &&
      !undecided.some(
        (cell) =>
          !isFromPlainRuns(cell.measure) && (cell.mustBePrecise || cell.worse || cell.better),
      ),
    awaitsRound:
      verdict !== 'regression' &&
      cells.some(
        (cell) =>
          cell.witness === 'awaited' &&
          cell.verdict === 'inconclusive' &&
          (cell.change > 0 || verdict !== 'improvement'),
      ),
    deviation: deviations.toSorted((a, b) => a - b)[Math.floor(deviations.length / 2)] ?? 0,
  }
}

/** What the judgement takes over from the measurement as it is. */
function factsOf(stored: Measured): Omit<Cost, 'phases' | 'functions'> {
  const { members, unformedMembers, among, uncountedBecause, timingCommand } = stored
  const { growth, changed, unjudged, unachieved } = stored
  return {
    members,
    among,
    ...(unformedMembers && { unformedMembers }),
    ...(uncountedBecause !== undefined && { uncountedBecause }),
    ...(timingCommand && { timingCommand }),
    ...(growth && { growth }),
    ...(changed && { changed }),
    ...(unjudged && { unjudged }),
    ...(unachieved && { unachieved }),
  }
}

/** The judgement of a measurement that has stopped. Until a long soak has ended, a pool that is filling looks like a leak. */
export function concludeCost(stored: Measured, criteria: CostCriteria): CostJudgement {
  const judgement = judgeCost(stored, criteria)
  if (!stored.isUnfinished || judgement.verdict !== 'regression') return judgement
  const isUnconfirmed = cellsOf(judgement.cost)
    .filter(({ verdict }) => verdict === 'regression')
    .every(({ measure, soakedWork }) => isLeakMeasure(measure) && soakedWork === undefined)
  return isUnconfirmed ? { ...judgement, verdict: 'inconclusive' } : judgement
}

function judgeProfile(stored: Measured, criteria: CostCriteria, hasFeatures?: true) {
  const measured = { ...stored, runs: judgedRuns(stored) }
  const { soakRuns = [] } = stored
  const cells = withSoaks(cellsIn(measured, criteria, hasFeatures), soakRuns, hasFeatures)
  const hidden = hiddenByRestOfBase(measured, cells)
  const excused = hidden.flatMap(({ phase }) =>
    COST_MEASURES.map((measure) => ({ phase, measure })),
  )
  const values = valueEvidence(measured, [...cells, ...excused]).map((one) =>
    hasFeatures ? evidenceFor(`${one.name} with optional features`, one.isPresent) : one,
  )
  const leaks = leakEvidence(soakRuns)
  return { cells, hidden, values, leaks, lessWork: lessWorkFindings(measured.runs) }
}

function cellsIn(measured: Measured, criteria: CostCriteria, hasFeatures?: true): JudgedCell[] {
  const { unachieved } = measured
  const cells = achievedPhases(COST_PHASES, unachieved).flatMap((phase) =>
    COST_MEASURES.flatMap(
      (measure) =>
        judgeCell(measured, { phase, measure, ...(hasFeatures && { hasFeatures }) }, criteria) ??
        [],
    ),
  )
  return withMemoryPriced(cells, measured, criteria)
}

/** The profiles are different experiments, so their runs are not pooled. The one in which the candidate fails more counts. */
function failureCountsOfBoth(stored: Measured, second: Measured | undefined): FailureCounts {
  const [first, other] = [failureCountsOf(stored), second && failureCountsOf(second)]
  return other && other.candidate.failed > first.candidate.failed ? other : first
}

/** An improvement must not turn into a regression in the smaller cluster. */
function oppositeFindings(
  stored: Measured,
  cells: readonly JudgedCell[],
  criteria: CostCriteria,
): SideFinding[] {
  const { growth, explainingRuns = [] } = stored
  if (growth === undefined) return []
  const { phase, measure, hasFeatures, members } = growth
  const runs = explainingRuns.filter(({ name }) => name.includes(SMALLER_RUNS))
  const headline = cells.find(
    (cell) => cell.phase === phase && cell.measure === measure && cell.hasFeatures === hasFeatures,
  )
  const worse =
    headline && growth.change >= Math.max(criteria.margin, headline.margin)
      ? growth
      : cellsIn({ ...stored, runs }, criteria, hasFeatures).find(
          ({ verdict }) => verdict === 'regression',
        )
  if (worse === undefined) return []
  const message = `the change depends on the size: at ${formatCount(members)} members, ${costClause(worse)}`
  return [{ code: 'cost-opposite', message, advice: null }]
}

function unachievedFindings({ unachieved }: Measured): SideFinding[] {
  if (unachieved === undefined) return []
  const message = `the base ${unachieved.symptom} in the ${unachieved.phase} phase, so only the phases before it are compared`
  return [{ code: 'cost-unachieved', message, advice: null }]
}

/**
 * The question asked for instructions if any run was counted. CPU time then still gives the verdict, but no ✓. A subject
 * that is known beforehand to be uncountable has no counted run.
 */
export function failedCounting({ uncountedBecause, runs }: Measured): SideFinding[] {
  if (uncountedBecause === undefined || !runs.some(({ isCounted }) => isCounted)) return []
  const message = 'counting instructions failed, so the cost was judged by CPU time alone'
  return [{ code: 'counting-failed', message, advice: null }]
}

function phasesOf(cells: readonly JudgedCell[]): Cost['phases'] {
  return COST_PHASES.flatMap((name) => {
    const entries = cells
      .filter(({ phase }) => phase === name)
      .map((cell) => {
        const {
          phase,
          measure,
          hasFeatures,
          mustBePrecise,
          deviation,
          worse,
          better,
          witness,
          ...change
        } = cell
        return [measure, change]
      })
    return entries.length === 0 ? [] : { name, ...Object.fromEntries(entries) }
  })
}

/** A usable run of each side, and each required measure in enough runs of both. */
function valueEvidence(measured: Measured, present: readonly CostTarget[]): Evidence[] {
  const usable = (['base', 'candidate'] as const).map((side) =>
    usableRun(
      measured.runs.some((run) => run.side === side && Object.keys(run.phases).length > 0),
      `the ${side}`,
    ),
  )
  const byMeasure = Map.groupBy(requiredOf(measured), ({ measure }) => measure)
  const values = [...byMeasure].map(([measure, required]) => {
    const missing = required.filter(
      ({ phase }) => !present.some((one) => one.phase === phase && one.measure === measure),
    )
    const phases = (missing.length > 0 ? missing : required).map(({ phase }) => phase)
    const name = `${MEASURES[measure].heading} (${phases.join(', ')})`
    return evidenceFor(name, required.length - missing.length, { needed: required.length })
  })
  return [...usable, ...values]
}

function shortfallOf(runs: readonly CostRun[], values: readonly Evidence[]): string | undefined {
  if (values.every(({ isPresent }) => isPresent)) return undefined
  const cause = runs.findLast(({ spoiledBy }) => spoiledBy !== undefined)?.spoiledBy
  return `too few runs have the values that a verdict needs${cause === undefined ? '' : ` (${cause})`}`
}

/** What the runs must show besides their values. */
function runEvidence(stored: Measured, second: Measured | undefined): Evidence[] {
  const { runs, isUnfinished } = stored
  const undecided = [...undecidedRuns(runs), ...undecidedRuns(second?.runs ?? [])]
  return [
    evidenceFor('the last round of runs', !isUnfinished),
    evidenceFor('the cause of every failure', undecided.length === 0),
  ]
}

function undecidedText(runs: readonly CostRun[]): string | undefined {
  const [failure] = undecidedRuns(runs).flatMap((run) => describeUndecided(run) ?? [])
  if (failure === undefined) return undefined
  return `under Valgrind, ${failure}. That has not happened without Valgrind, but nothing shows that Valgrind is the cause`
}

function lessWorkFindings(runs: readonly CostRun[]): SideFinding[] {
  const kinds = [
    ['idle', 'probes less often'],
    ['updates', 'receives fewer updates'],
    ['suspicion', 'refutes fewer suspicions or relays fewer probes'],
  ] as const
  return kinds.flatMap(([phase, symptom]) => {
    const [base = [], candidate = []] = ['base', 'candidate'].map((side) =>
      runs.filter((run) => run.side === side).flatMap((run) => run.done?.[phase] ?? []),
    )
    if (base.length === 0 || candidate.length === 0) return []
    const share = mean(candidate) / mean(base)
    const rangeOf = (values: number[]): number => Math.max(...values) - Math.min(...values)
    const gap = Math.min(...base) - Math.max(...candidate)
    const isSteadyLoss =
      phase === 'updates' &&
      gap > Math.max(WORK_GAP_MIN * mean(base), rangeOf(base), rangeOf(candidate))
    if (!(share < WORK_SHARE_MIN || isSteadyLoss)) return []
    const message = `the candidate ${symptom}, and so does only ${formatPercent(share)} of the base's work`
    return [{ code: 'less-work', message, advice: null }]
  })
}

/**
 * Copies run by their own timers, so a member that stops probing looks cheap. Turnover comes last, and shows a late stop too.
 * Without reported probes, fewer packets may also be the saving itself, so they only leave the answer open.
 */
function omittedWorkFindings(runs: readonly CostRun[]): SideFinding[] {
  const findings = (['idle', 'turnover'] as const).flatMap((phase): SideFinding[] => {
    const ratesOf = (side: CostRun['side'], kind: keyof CostActivity): number[] =>
      runs.flatMap((run) => (run.side === side ? (run.activity?.[phase]?.[kind] ?? []) : []))
    const kind = ratesOf('base', 'probes').some((rate) => rate > 0) ? 'probes' : 'packets'
    const [base, candidate] = [ratesOf('base', kind), ratesOf('candidate', kind)]
    if (base.length === 0 || candidate.length === 0) return []
    const share = mean(candidate) / mean(base)
    if (!(share < WORK_SHARE_MIN && Math.max(...candidate) < Math.min(...base))) return []
    const message = `the candidate sends only ${formatPercent(share)} of the base's ${kind} in the ${phase} phase, so its saving may be omitted work`
    if (kind === 'probes') return [{ code: 'less-work', message, advice: null }]
    const advice =
      'Check that its members keep probing: compare without --cost, and with --duration 30s.'
    return [{ code: 'cost-undecided', message, advice }]
  })
  return findings.slice(0, 1)
}

/**
 * The phases that the base performed without a value, because version 0.7.0 dropped one that was mostly the cost of resting.
 * A commit that removes a busy loop has them. That is an improvement, although such a phase may also have become dearer.
 */
function hiddenByRestOfBase(measured: Measured, cells: readonly JudgedCell[]): CostTarget[] {
  const { runs } = measured
  const measure = mainMeasure(measured)
  const cellAt = (phase: CostPhaseName): JudgedCell | undefined =>
    cells.find((cell) => cell.phase === phase && cell.measure === measure)
  if (cellAt('idle')?.verdict !== 'improvement') return []
  const ofBase = runs.filter(({ side }) => side === 'base')
  return COST_PHASES.filter(
    (phase) =>
      cellAt(phase) === undefined &&
      ofBase.every((run) => run.phases[phase] !== undefined) &&
      valuesOf(runs, 'candidate', { phase, measure }).length >= RUNS_MIN,
  ).map((phase) => ({ phase, measure }))
}

function doubtAbout({ phase, measure }: CostTarget): SideFinding {
  const message = `a regression of ${MEASURES[measure].noun} in the ${phase} phase is not ruled out`
  return { code: 'cost-undecided', message, advice: null }
}
