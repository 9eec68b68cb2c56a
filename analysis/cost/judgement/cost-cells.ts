/**
 * Compares one measure of one phase between the runs of the two sides.
 *
 * There are some fifty such cells, and runs are added while one is open. A change therefore needs a confidence of
 * 99.9 % that it exceeds `LISTED_CHANGE`, and an estimate beyond the margin. Equivalence is two one-sided tests at 5 %.
 */
import { mean, sampleVariance } from 'simple-statistics'
import { MARGINS, SECTION_MARGINS } from '../../judgement/margins.ts'
import { isChange, verdictOf } from '../../judgement/rule.ts'
import type { Verdict } from '../../records/comparison.ts'
import type { CostMeasure } from '../../records/cost.ts'
import {
  COST_MEASURES,
  type Cost,
  type CostChange,
  type CostMeasurement,
  type CostRun,
} from '../../records/cost.ts'
import { studentTQuantile } from '../../statistics/student-t.ts'
import type { CostTarget } from '../metrics/cost-metrics.ts'
import {
  isJudged,
  isLeakMeasure,
  isUsuallyZero,
  MEASURES,
  mainMeasure,
  negligibleOf,
} from '../metrics/measures.ts'

/** `isGate` raises each margin to that of `compare --all`. */
export type CostCriteria = { readonly margin: number; readonly isGate?: boolean }

export type CostCell = CostChange & CostTarget

export type JudgedCell = CostCell & {
  /** The verdict is `equivalent` only if this cell is. */
  readonly mustBePrecise: boolean
  readonly deviation: number
  /** How strongly an undecided cell points to each direction. A `suspicion` keeps the verdict open, and a `hint` adds runs. */
  readonly worse?: Lead | undefined
  readonly better?: Lead | undefined
  /** Set for a change in a noisy measure. Only `found` lets it stand. */
  readonly witness?: Witness
}

/** `awaited`: only one round has measured the change. */
type Witness = 'found' | 'awaited' | 'missing'
type Lead = 'suspicion' | 'hint'
type Runs = Pick<CostMeasurement, 'runs' | 'among' | 'uncountedBecause'>

/** A smaller change is not listed, and a regression must exceed it with confidence. */
export const LISTED_CHANGE = 0.02
export const RUNS_MIN = 2
const CONFIDENCE = { change: 0.999, suspicion: 0.99, hint: 0.95, equivalence: 0.9 }
/** With this many degrees of freedom, Student's t is the normal distribution. */
const KNOWN_DEVIATION_DEGREES = 1000
/** Real copies start and leave at times that the machine decides. */
const COPY_CHANGES_DEVIATION_MIN = 0.05
/** Among copies, the CPU time of one round can be off by a fifth in all runs of a side, so it needs a second round. */
const COPY_CPU_RUNS_MIN = 4
/** A buffer that grows once may do so in any phase, and some phases make only a few dozen allocations. */
const STRAY_ALLOCATIONS = 2.5
/**
 * A phase must block for `factor` times as long. One stall of the machine can hit two runs, so a difference of less than
 * `clear` times the negligible value needs `runs` of them.
 */
const BLOCKING = { factor: 3, clear: 10, runs: 3 }

/** Each noisy measure, and its exact counterpart. */
const EXACT: Partial<Record<CostMeasure, CostMeasure>> = {
  cpuS: 'instructions',
  residentBytes: 'liveBytes',
}

/** The cells of both profiles. */
export function cellsOf({
  phases,
  secondProfile,
}: Pick<Cost, 'phases' | 'secondProfile'>): CostCell[] {
  const cellsIn = (all: Cost['phases']): CostCell[] =>
    all.flatMap((phase) =>
      COST_MEASURES.flatMap((measure) => {
        const change = phase[measure]
        return change === undefined ? [] : [{ ...change, phase: phase.name, measure }]
      }),
    )
  const ofSecond = cellsIn(secondProfile?.phases ?? [])
  return [...cellsIn(phases), ...ofSecond.map((cell) => ({ ...cell, hasFeatures: true as const }))]
}

export function findCell(cost: Cost, target: CostTarget): CostCell | undefined {
  return cellsOf(cost).find(
    ({ phase, measure, hasFeatures }) =>
      phase === target.phase && measure === target.measure && hasFeatures === target.hasFeatures,
  )
}

/** Whether the change is large enough to mention, and outside the spread of the repeats. */
export function isListed({ measure, change, interval: [low, high], verdict }: CostCell): boolean {
  if (verdict === 'regression' || verdict === 'improvement') return true
  return !isUsuallyZero(measure) && Math.abs(change) >= LISTED_CHANGE && (low > 0 || high < 0)
}

/**
 * The largest change with this verdict. Instructions come first unless another measure has changed far more, because
 * they lead most surely to a function. A leak has no bound, so it comes before all.
 */
export function leadingCell(
  cost: Pick<Cost, 'phases' | 'secondProfile'>,
  verdict: Verdict,
): CostCell | undefined {
  const weight = ({ change, measure }: CostCell): number =>
    Math.abs(Math.log1p(change)) * (measure === 'instructions' || isUsuallyZero(measure) ? 3 : 1)
  const rank = ({ measure }: CostCell): number =>
    Number(verdict !== 'equivalent' && isLeakMeasure(measure)) *
    // A leaked goroutine or thread also keeps memory, and is the cause of that.
    (measure === 'leakedBytes' ? 1 : 2)
  const cells = cellsOf(cost).filter((cell) => cell.verdict === verdict)
  // Waking up takes CPU time, and a busy machine hides much of the wait itself.
  const isFromWaiting = ({ phase, measure }: CostCell): boolean =>
    verdict !== 'equivalent' &&
    measure === 'cpuS' &&
    cells.some((one) => one.phase === phase && one.measure === 'blockedS')
  return cells
    .filter((cell) => !isFromWaiting(cell))
    .toSorted((a, b) => rank(b) - rank(a) || weight(b) - weight(a))[0]
}

/** The values of one measure in the runs of one side, each at least the negligible one. */
export function valuesOf(
  runs: readonly CostRun[],
  side: CostRun['side'],
  target: CostTarget,
): number[] {
  const least = negligibleIn(runs, target)
  return rawValuesOf(runs, side, target).map((value) => Math.max(least, value))
}

/** Those of counted runs repeat best, so they exclude the others. */
function rawValuesOf(
  runs: readonly CostRun[],
  side: CostRun['side'],
  { phase, measure }: CostTarget,
): number[] {
  const having = runs.filter((run) => run.phases[phase]?.[measure] !== undefined)
  const isCounted = having.some((run) => run.isCounted)
  return having
    .filter((run) => run.side === side && run.isCounted === isCounted)
    .map((run) => Math.max(0, run.phases[phase]?.[measure] ?? 0))
}

function negligibleIn(runs: readonly CostRun[], target: CostTarget): number {
  return negligibleOf(target.measure, workIn(runs, target))
}

/** Infinite for a file of 0.7.0, which does not say. */
function workIn(runs: readonly CostRun[], { phase }: CostTarget): number {
  return Math.min(...runs.flatMap(({ work }) => work?.[phase] ?? []))
}

/** How far the runs of both sides are apart, in a whole phase. */
function rangeOfTotals(runs: readonly CostRun[], target: CostTarget): number {
  const values = [...rawValuesOf(runs, 'base', target), ...rawValuesOf(runs, 'candidate', target)]
  return (Math.max(...values) - Math.min(...values)) * workIn(runs, target)
}

/** Undefined if the measure is not judged in the phase, or too few runs have it. */
export function judgeCell(
  measured: Runs,
  target: CostTarget,
  criteria: CostCriteria,
): JudgedCell | undefined {
  const [base, candidate] = [
    valuesOf(measured.runs, 'base', target),
    valuesOf(measured.runs, 'candidate', target),
  ]
  if (!isJudged(target.phase, target.measure) || Math.min(base.length, candidate.length) < RUNS_MIN)
    return undefined
  return isUsuallyZero(target.measure)
    ? byDifference(measured.runs, target)
    : byRatio(measured, target, criteria, base.map(Math.log), candidate.map(Math.log))
}

/** The values are logarithms. */
function byRatio(
  measured: Runs,
  target: CostTarget,
  criteria: CostCriteria,
  base: number[],
  candidate: number[],
): JudgedCell {
  const { phase, measure } = target
  const { among } = measured
  const count = Math.min(base.length, candidate.length)
  const isMain = measure === mainMeasure(measured)
  const isRough = !isMain && (measure === 'cpuS' || measure === 'residentBytes')
  const margin = Math.max(
    criteria.margin,
    criteria.isGate ? (SECTION_MARGINS[measure] ?? 0) : 0,
    isRough ? MARGINS.rough : 0,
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
  const intervalAt = (confidence: number): readonly [number, number] => {
    const [low, high] = boundsAt(confidence)
    return [Math.expm1(low), Math.expm1(high)]
  }
  const isSame =
    measure === 'allocations' && rangeOfTotals(measured.runs, target) <= STRAY_ALLOCATIONS
  const claim = isSame ? 'equivalent' : ratioVerdict(estimate, boundsAt, margin)
  const isTooEarly =
    isRough && measure === 'cpuS' && among === 'copies' && count < COPY_CPU_RUNS_MIN
  const witness = isTooEarly ? undefined : witnessOf(claim, margin, measured, target, criteria)
  const isDoubted = isChange(claim) && (isTooEarly || (witness ?? 'found') !== 'found')
  const mustBePrecise = isMain && (among === 'peers' || phase === 'idle')
  const leadTo = (sign: 1 | -1): Lead | undefined =>
    (['suspicion', 'hint'] as const).find(
      (lead) =>
        sign * estimate >= Math.log1p(margin) &&
        boundsAt(CONFIDENCE[lead]).every((bound) => sign * bound > 0),
    )
  const reachesMargin = boundsAt(CONFIDENCE.equivalence)[1] >= Math.log1p(margin)
  return {
    ...target,
    base: Math.exp(mean(base)),
    candidate: Math.exp(mean(candidate)),
    change: Math.expm1(estimate),
    interval: intervalAt(CONFIDENCE.change),
    equivalenceInterval: intervalAt(CONFIDENCE.equivalence),
    margin,
    verdict: isDoubted ? 'inconclusive' : claim,
    ...(witness && { witness }),
    runs: count,
    mustBePrecise,
    deviation,
    worse: mustBePrecise && reachesMargin ? 'suspicion' : leadTo(1),
    // A saving that only a rough measure suggests is no reason to withhold the verdict.
    better: isRough ? leadTo(-1) && 'hint' : leadTo(-1),
  }
}

/**
 * CPU time and resident memory depend on the state of the machine, which all runs of one round share. Those runs can agree with
 * each other and all be off, so a change needs a second witness: the exact measure of the same thing, or a later round.
 * Undefined if none is needed, or if an earlier release did not record the rounds.
 */
function witnessOf(
  claim: Verdict,
  margin: number,
  measured: Runs,
  target: CostTarget,
  criteria: CostCriteria,
): Witness | undefined {
  const exact = EXACT[target.measure]
  const rounds = Map.groupBy(measured.runs, ({ round }) => round)
  if (exact === undefined || !isChange(claim) || rounds.has(undefined)) return undefined
  if (judgeCell(measured, { ...target, measure: exact }, criteria)?.verdict === claim)
    return 'found'
  const changes = [...rounds.values()].flatMap((runs) => {
    const [base, candidate] = [valuesOf(runs, 'base', target), valuesOf(runs, 'candidate', target)]
    if (base.length === 0 || candidate.length === 0) return []
    return mean(candidate.map(Math.log)) - mean(base.map(Math.log))
  })
  if (changes.length < 2) return 'awaited'
  const sign = claim === 'regression' ? 1 : -1
  return changes.filter((one) => sign * one >= Math.log1p(margin)).length >= 2 ? 'found' : 'missing'
}

function ratioVerdict(
  estimate: number,
  boundsAt: (confidence: number) => readonly [number, number],
  margin: number,
): Verdict {
  const least = Math.log1p(Math.min(LISTED_CHANGE, margin / 2))
  const [low, high] = boundsAt(CONFIDENCE.change)
  return verdictOf({
    change: estimate,
    interval: boundsAt(CONFIDENCE.equivalence),
    margin: Math.log1p(margin),
    isEstablished: low > least || high < -least,
  })
}

/**
 * Judges waiting and leaks. Chance only adds to them, so a side is worse if even its least value exceeds the other side's
 * median: by a wide margin for waiting, and by a leak that is not negligible.
 */
function byDifference(runs: readonly CostRun[], target: CostTarget): JudgedCell {
  const least = negligibleIn(runs, target)
  const sideOf = (side: CostRun['side']) => {
    const sorted = rawValuesOf(runs, side, target).sort((a, b) => a - b)
    const [min = 0, median = 0, max = 0] = [sorted[0], sorted[sorted.length >> 1], sorted.at(-1)]
    return { min, median, max, runs: sorted.length }
  }
  const [base, candidate] = [sideOf('base'), sideOf('candidate')]
  const count = Math.min(base.runs, candidate.runs)
  const isWaiting = target.measure === 'blockedS'
  const factor = isWaiting ? BLOCKING.factor : 1
  const exceeds = (one: number, other: number, times = 1): boolean =>
    one >= factor * other + times * least
  const times = isWaiting && count < BLOCKING.runs ? BLOCKING.clear : 1
  const [worse, better] = [exceeds(candidate.min, base.min), exceeds(base.min, candidate.min)]
  // The base's best run may have been lucky. If its typical run waits as long, more runs are all that is called for.
  const lead = isWaiting && candidate.min < base.median + least ? 'hint' : 'suspicion'
  const difference = candidate.min - base.min
  const verdict = verdictOf({
    change: difference,
    interval: worse || better ? null : [difference],
    margin: (factor - 1) * Math.min(base.min, candidate.min) + least,
    isEstablished:
      exceeds(candidate.min, base.median, times) || exceeds(base.min, candidate.median, times),
  })
  const changeOf = (after: number, before: number): number =>
    Math.max(least, after) / Math.max(least, before) - 1
  return {
    ...target,
    base: base.min,
    candidate: candidate.min,
    change: changeOf(candidate.min, base.min),
    interval: [changeOf(candidate.min, base.max), changeOf(candidate.max, base.min)],
    margin: factor - 1,
    verdict,
    runs: count,
    mustBePrecise: false,
    deviation: 0,
    worse: worse ? lead : undefined,
    better: better ? 'hint' : undefined,
  }
}
