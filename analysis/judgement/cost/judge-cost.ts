/**
 * Judges the runs of `compare --cost`. Each measure of each phase is compared by itself, and any regression decides:
 * a phase that gets cheaper does not pay for one that gets dearer.
 *
 * There are some thirty such cells, and runs are added while one is open. A change therefore needs a confidence of
 * 99.9 % that it exceeds `LISTED_CHANGE`, and an estimate beyond the margin. Equivalence is two one-sided tests at 5 %.
 */
import { mean, sampleVariance } from 'simple-statistics'
import { formatPercent } from '../../formatting/format.ts'
import type { CostTarget } from '../../metrics/cost/cost-metrics.ts'
import { isJudged, MEASURES, mainMeasure } from '../../metrics/cost/measures.ts'
import type { ComparisonFlaw, Verdict } from '../../records/comparison.ts'
import {
  COST_MEASURES,
  COST_PHASES,
  type Cost,
  type CostChange,
  type CostMeasure,
  type CostMeasurement,
  type CostPhaseName,
  type CostRun,
} from '../../records/cost.ts'
import type { Evidence } from '../../records/evidence.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import { describeFailure } from '../failures/run-failures.ts'
import type { ComparisonEvidence } from '../verdicts/comparison.ts'
import { usableRun } from '../verdicts/decide.ts'
import { failureCountsOf, onlyUnderValgrind, undecidedRuns } from './cost-failures.ts'
import { judgedRuns, requiredOf } from './required-evidence.ts'

export type Measured = Pick<
  CostMeasurement,
  | 'members'
  | 'among'
  | 'uncountedBecause'
  | 'functions'
  | 'growth'
  | 'required'
  | 'isUnfinished'
  | 'runs'
  | 'explainingRuns'
>

/** `isGate` raises each margin to that of `compare --all`. */
export type CostCriteria = { readonly margin: number; readonly isGate?: boolean }

export type CostCell = CostChange & {
  readonly phase: CostPhaseName
  readonly measure: CostMeasure
}

export type CostJudgement = {
  readonly cost: Cost
  /** From the values alone. `settle` combines it with `evidence`. */
  readonly verdict: Verdict
  readonly evidence: ComparisonEvidence
  /** Whether more runs could change the verdict. */
  readonly isOpen: boolean
  /** The typical relative deviation of instructions between the runs of one build. */
  readonly deviation: number
}

/** A smaller change is not listed, and a regression must exceed it with confidence. */
export const LISTED_CHANGE = 0.02
export const COUNTING_FAILED = 'counting-failed'
const CONFIDENCE = { change: 0.999, suspicion: 0.99, anotherLook: 0.95, equivalence: 0.9 }
const RUNS_MIN = 2
const INTERRUPTED = 'the measurement was interrupted'
/** With this many degrees of freedom, Student's t is the normal distribution. */
const KNOWN_DEVIATION_DEGREES = 1000
/** Real copies start and leave at times that the machine decides. */
const COPY_CHANGES_DEVIATION_MIN = 0.05
/** Beside instructions, CPU time and resident memory only guard against what Valgrind does not see. */
const ROUGH_MARGIN = 0.25
/** Among copies, the CPU time of one round can be off by a fifth in all runs of a side, so it needs a second round. */
const COPY_CPU_RUNS_MIN = 4
/** A candidate that does less than this part of the base's work is not cheaper. */
const WORK_SHARE_MIN = 0.9
/** A smaller loss counts too, if the gap between the sides' runs exceeds this part and the range within each side. */
const WORK_GAP_MIN = 0.01

type Cell = CostCell & {
  /** The verdict is `equivalent` only if this cell is. */
  readonly mustBePrecise: boolean
  readonly deviation: number
  /** The interval of the logarithm of candidate ÷ base. */
  boundsAt(confidence: number): readonly [number, number]
}

export function judgeCost(stored: Measured, criteria: CostCriteria): CostJudgement {
  const measured = { ...stored, runs: judgedRuns(stored) }
  const { runs, members, among, uncountedBecause, functions, growth } = measured
  const cells = COST_PHASES.flatMap((phase) =>
    COST_MEASURES.flatMap((measure) => cellOf(measured, phase, measure, criteria) ?? []),
  )
  const undecided = cells.filter(({ verdict }) => verdict === 'inconclusive')
  const isWorse = (cell: Cell, confidence: number): boolean =>
    cell.change >= cell.margin && cell.boundsAt(confidence)[0] > 0
  const isBetter = (cell: Cell, confidence: number): boolean =>
    1 / (1 + cell.change) >= 1 + cell.margin && cell.boundsAt(confidence)[1] < 0
  const mayBeWorse = undecided.filter((cell) =>
    cell.mustBePrecise
      ? cell.boundsAt(CONFIDENCE.equivalence)[1] >= Math.log1p(cell.margin)
      : isWorse(cell, CONFIDENCE.suspicion),
  )
  const hidden = hiddenByRestOfBase(measured, cells)
  const excused = hidden.flatMap(({ phase }) =>
    COST_MEASURES.map((measure) => ({ phase, measure })),
  )
  const values = valueEvidence(measured, [...cells, ...excused])
  const shortfall = shortfallOf(runs, values)
  const lessWork = lessWorkFlaws(runs)
  const has = (verdict: Verdict): boolean => cells.some((cell) => cell.verdict === verdict)
  const isUndecided =
    mayBeWorse.length > 0 ||
    undecided.some((cell) => cell.mustBePrecise || isBetter(cell, CONFIDENCE.suspicion))
  const verdict = has('regression')
    ? 'regression'
    : shortfall !== undefined || lessWork.length > 0
      ? 'inconclusive'
      : has('improvement')
        ? 'improvement'
        : isUndecided
          ? 'inconclusive'
          : 'equivalent'
  const isPromising = undecided.some(
    (cell) =>
      isWorse(cell, CONFIDENCE.anotherLook) ||
      (verdict !== 'improvement' && isBetter(cell, CONFIDENCE.anotherLook)),
  )
  const doubted = [...(verdict === 'improvement' ? mayBeWorse : []), ...hidden]
  const doubts = verdict === 'regression' ? [] : doubted.slice(0, 1).map(doubtAbout)
  const undecidedExplainingRun = [undecidedText(stored.explainingRuns ?? []) ?? []]
    .flat()
    .map((message) => ({ kind: 'cost-undecided', message, advice: null }))
  const deviations = cells
    .filter(({ mustBePrecise }) => mustBePrecise)
    .map((cell) => cell.deviation)
  return {
    cost: {
      members,
      among,
      ...(uncountedBecause !== undefined && { uncountedBecause }),
      phases: phasesOf(cells),
      functions,
      ...(growth && { growth }),
    },
    verdict,
    evidence: {
      required: [...values, ...runEvidence(stored)],
      failures: failureCountsOf(stored),
      flaws: [
        ...lessWork,
        ...doubts,
        ...undecidedExplainingRun,
        ...onlyUnderValgrind(stored),
        ...failedCounting(stored),
      ],
      shortfall: shortfall ?? undecidedText(stored.runs) ?? (stored.isUnfinished && INTERRUPTED),
    },
    isOpen:
      verdict !== 'regression' && (verdict === 'inconclusive' || doubts.length > 0 || isPromising),
    deviation: deviations.toSorted((a, b) => a - b)[Math.floor(deviations.length / 2)] ?? 0,
  }
}

/**
 * The question asked for instructions if any run was counted. CPU time then still gives the verdict, but no ✓. A subject
 * that is known beforehand to be uncountable has no counted run.
 */
export function failedCounting({ uncountedBecause, runs }: Measured): ComparisonFlaw[] {
  if (uncountedBecause === undefined || !runs.some(({ isCounted }) => isCounted)) return []
  const message = 'counting instructions failed, so the cost was judged by CPU time alone'
  return [{ kind: COUNTING_FAILED, message, advice: null }]
}

export function cellsOf({ phases }: Pick<Cost, 'phases'>): CostCell[] {
  return phases.flatMap((phase) =>
    COST_MEASURES.flatMap((measure) => {
      const change = phase[measure]
      return change === undefined ? [] : [{ ...change, phase: phase.name, measure }]
    }),
  )
}

/** Whether the change is large enough to mention, and outside the spread of the repeats. */
export function isListed({ change, interval: [low, high], verdict }: CostChange): boolean {
  if (verdict === 'regression' || verdict === 'improvement') return true
  return Math.abs(change) >= LISTED_CHANGE && (low > 0 || high < 0)
}

/**
 * The largest change with this verdict. Instructions come first unless another measure has changed far more, because
 * only they lead to a function.
 */
export function leadingCell(cost: Pick<Cost, 'phases'>, verdict: Verdict): CostCell | undefined {
  const weight = ({ change, measure }: CostCell): number =>
    Math.abs(Math.log1p(change)) * (measure === 'instructions' ? 3 : 1)
  return cellsOf(cost)
    .filter((cell) => cell.verdict === verdict)
    .toSorted((a, b) => weight(b) - weight(a))[0]
}

/** The values of one measure in the runs of one side. Those of counted runs repeat best, so they exclude the others. */
export function valuesOf(
  runs: readonly CostRun[],
  side: CostRun['side'],
  phase: CostPhaseName,
  measure: CostMeasure,
): number[] {
  const having = runs.filter((run) => run.phases[phase]?.[measure] !== undefined)
  const isCounted = having.some((run) => run.isCounted)
  return having
    .filter((run) => run.side === side && run.isCounted === isCounted)
    .map((run) => Math.max(MEASURES[measure].negligible, run.phases[phase]?.[measure] ?? 0))
}

function cellOf(
  measured: Measured,
  phase: CostPhaseName,
  measure: CostMeasure,
  criteria: CostCriteria,
): Cell | undefined {
  const { runs, among } = measured
  const base = valuesOf(runs, 'base', phase, measure).map(Math.log)
  const candidate = valuesOf(runs, 'candidate', phase, measure).map(Math.log)
  const count = Math.min(base.length, candidate.length)
  if (!isJudged(phase, measure) || count < RUNS_MIN) return undefined
  const isMain = measure === mainMeasure(measured)
  const isRough = !isMain && (measure === 'cpuS' || measure === 'residentBytes')
  const margin = Math.max(
    criteria.margin,
    criteria.isGate ? MEASURES[measure].gateMargin : 0,
    isRough ? ROUGH_MARGIN : 0,
  )
  const isByClock = among === 'copies' && (phase === 'join' || phase === 'turnover')
  const deviationMin = Math.max(
    MEASURES[measure].deviationMin,
    isByClock ? COPY_CHANGES_DEVIATION_MIN : 0,
  )
  const degrees = base.length + candidate.length - 2
  const squares = (values: number[]): number => sampleVariance(values) * (values.length - 1)
  const deviation = Math.sqrt((squares(base) + squares(candidate)) / degrees)
  const estimate = mean(candidate) - mean(base)
  const boundsAt = (confidence: number): readonly [number, number] => {
    const reach =
      Math.sqrt(1 / base.length + 1 / candidate.length) *
      Math.max(
        studentTQuantile(confidence, degrees) * deviation,
        studentTQuantile(confidence, KNOWN_DEVIATION_DEGREES) * deviationMin,
      )
    return [estimate - reach, estimate + reach]
  }
  const [low, high] = boundsAt(CONFIDENCE.change)
  const verdict = cellVerdict(estimate, boundsAt, margin)
  const isTooEarly =
    isRough && measure === 'cpuS' && among === 'copies' && count < COPY_CPU_RUNS_MIN
  return {
    phase,
    measure,
    base: Math.exp(mean(base)),
    candidate: Math.exp(mean(candidate)),
    change: Math.expm1(estimate),
    interval: [Math.expm1(low), Math.expm1(high)],
    margin,
    verdict: isTooEarly && verdict !== 'equivalent' ? 'inconclusive' : verdict,
    runs: count,
    mustBePrecise: isMain && (among === 'peers' || phase === 'idle'),
    deviation,
    boundsAt,
  }
}

function cellVerdict(estimate: number, boundsAt: Cell['boundsAt'], margin: number): Verdict {
  const limit = Math.log1p(margin)
  const least = Math.log1p(Math.min(LISTED_CHANGE, margin / 2))
  const [low, high] = boundsAt(CONFIDENCE.change)
  if (estimate >= limit && low > least) return 'regression'
  if (estimate <= -limit && high < -least) return 'improvement'
  const isWithin = boundsAt(CONFIDENCE.equivalence).every((bound) => Math.abs(bound) < limit)
  return isWithin ? 'equivalent' : 'inconclusive'
}

function phasesOf(cells: readonly Cell[]): Cost['phases'] {
  return [...Map.groupBy(cells, ({ phase }) => phase)].map(([name, ofPhase]) => {
    const entries = ofPhase.map(
      ({ measure, base, candidate, change, interval, margin, verdict, runs }) => [
        measure,
        { base, candidate, change, interval, margin, verdict, runs },
      ],
    )
    return { name, ...Object.fromEntries(entries) }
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
    return { name, isPresent: missing.length === 0 }
  })
  return [...usable, ...values]
}

function shortfallOf(runs: readonly CostRun[], values: readonly Evidence[]): string | undefined {
  if (values.every(({ isPresent }) => isPresent)) return undefined
  const cause = runs.findLast(({ spoiledBy }) => spoiledBy !== undefined)?.spoiledBy
  return `too few runs have the values that a verdict needs${cause === undefined ? '' : ` (${cause})`}`
}

/** What the runs must show besides their values. */
function runEvidence({ runs, isUnfinished }: Measured): Evidence[] {
  return [
    { name: 'the last round of runs', isPresent: !isUnfinished },
    { name: 'the cause of every failure', isPresent: undecidedRuns(runs).length === 0 },
  ]
}

function undecidedText(runs: readonly CostRun[]): string | undefined {
  const [{ side, undecided } = {}] = undecidedRuns(runs)
  if (undecided === undefined) return undefined
  return `under Valgrind, ${describeFailure(undecided, `the ${side}`)}. That has not happened without Valgrind, but nothing shows that Valgrind is the cause`
}

function lessWorkFlaws(runs: readonly CostRun[]): ComparisonFlaw[] {
  const kinds = [
    ['idle', 'probes less often'],
    ['updates', 'receives fewer updates'],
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
    return [{ kind: 'less-work', message, advice: null }]
  })
}

/**
 * The phases that the base performed without a value, because version 0.7.0 dropped one that was mostly the cost of resting.
 * A commit that removes a busy loop has them. That is an improvement, although such a phase may also have become dearer.
 */
function hiddenByRestOfBase(measured: Measured, cells: readonly Cell[]): CostTarget[] {
  const { runs } = measured
  const measure = mainMeasure(measured)
  const cellAt = (phase: CostPhaseName): Cell | undefined =>
    cells.find((cell) => cell.phase === phase && cell.measure === measure)
  if (cellAt('idle')?.verdict !== 'improvement') return []
  const ofBase = runs.filter(({ side }) => side === 'base')
  return COST_PHASES.filter(
    (phase) =>
      cellAt(phase) === undefined &&
      ofBase.every((run) => run.phases[phase] !== undefined) &&
      valuesOf(runs, 'candidate', phase, measure).length >= RUNS_MIN,
  ).map((phase) => ({ phase, measure }))
}

function doubtAbout({ phase, measure }: CostTarget): ComparisonFlaw {
  const message = `a regression of ${MEASURES[measure].noun} in the ${phase} phase is not ruled out`
  return { kind: 'cost-undecided', message, advice: null }
}
