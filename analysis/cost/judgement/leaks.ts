/**
 * Tells a leak from a size. A soak repeats the work of one phase, and reads what the member holds at the start and at three
 * marks. A leak is what the candidate still gains per unit of work between the last two, beyond what the base gains.
 *
 * A short soak, or the growth in an ordinary run, only raises a suspicion. The long soak decides, or a longer one if the
 * growth has slowed without stopping.
 */
import { mean } from 'simple-statistics'
import { courseOfGrowth } from '../../metrics/resource-growth.ts'
import {
  COST_PHASES,
  type CostMeasure,
  type CostPhaseName,
  type CostRun,
  type SoakReading,
} from '../../records/cost.ts'
import { type Evidence, evidenceFor } from '../../records/evidence.ts'
import type { CostTarget } from '../metrics/cost-metrics.ts'
import { isJudged, LEAK_MEASURES, MEASURES, negligibleOf } from '../metrics/measures.ts'
import type { JudgedCell } from './cost-cells.ts'

type Soaks = Readonly<Record<CostRun['side'], readonly (readonly SoakReading[])[]>>
/** The indexes of two readings. */
type Window = readonly [from: number, to: number]

/** These are in the names of the runs. */
export const SOAK_LABELS = {
  short: 'short-soak',
  long: 'long-soak',
  longer: 'longer-soak',
} as const

const SOAK_MEASURES = [...LEAK_MEASURES, 'leakedBytes'] as const
const WINDOWS = { whole: [0, 3], warm: [1, 3], middle: [1, 2], last: [2, 3] } as const
/** Below this share, the growth may be about to stop. */
const FALLING_SHARE = 0.75
/** Two slopes that differ by less than this share come from the same growth. */
const STEADY_TOLERANCE = 0.02
/** In a soak, more goroutines, threads or descriptors count from these amounts on. */
const HANDLES_MIN = { perUnit: 0.01, inShort: 5, inLong: 10 }
/** A smaller difference of memory is no size worth a word. */
const SIZE_BYTES_MIN = 16 * 1024
/** A runtime's own tables account for less than this in a window. */
const STRAY_BYTES = 1024
/** If the base keeps memory as well, a smaller share of that is the error of the readings. */
const BASE_SHARE_MIN = 0.05

/** A join is repeated together with a leave. */
export function soakedPhaseOf(phase: CostPhaseName): CostPhaseName {
  return phase === 'join' ? 'turnover' : phase
}

/** The growth per unit of work after the warm-up. Undefined if the member does not show it. */
export function warmSlopeOf(
  readings: readonly SoakReading[],
  measure: CostMeasure,
): number | undefined {
  const slope = slopeOf(readings, measure, WINDOWS.warm)
  return Number.isNaN(slope) ? undefined : slope
}

/** Adds the cells of leaked memory. For the other resources, a long soak replaces what the ordinary runs suggest. */
export function withSoaks(
  cells: readonly JudgedCell[],
  runs: readonly CostRun[],
  hasFeatures: true | undefined,
): JudgedCell[] {
  const soaked = COST_PHASES.flatMap((phase) => {
    const long = soaksOf(runs, 'longer', phase) ?? soaksOf(runs, 'long', phase)
    const short = soaksOf(runs, 'short', phase)
    const target = (measure: CostMeasure) => ({
      phase,
      measure,
      ...(hasFeatures && { hasFeatures }),
    })
    if (long === undefined) return (short && shortCell(short, target('leakedBytes'))) ?? []
    return SOAK_MEASURES.flatMap((measure) => longCell(long, target(measure)) ?? [])
  }).filter(({ phase, measure }) => isJudged(phase, measure))
  const ordinary = cells.flatMap((cell): JudgedCell[] => {
    const soak = soaked.find(
      ({ phase, measure }) => phase === soakedPhaseOf(cell.phase) && measure === cell.measure,
    )
    if (soak === undefined) return [cell]
    if (soak.phase === cell.phase) return []
    const cleared = { ...cell, verdict: 'equivalent', worse: undefined, better: undefined } as const
    return [soak.verdict === 'equivalent' ? cleared : cell]
  })
  return [...ordinary, ...soaked]
}

export type Suspicion = {
  readonly measure: CostMeasure
  /** The faster side's growth per unit of work. */
  readonly slope: number
  /** Only the base seems to leak. */
  readonly isBetter: boolean
}

/**
 * What the short soak of a phase leaves open. Equal growth is open too if the base's may be a cache whose eviction the
 * commit has removed. Every library remembers departed peers, though.
 */
export function suspicionsIn(
  runs: readonly CostRun[],
  phase: CostPhaseName,
  mayLackEviction: boolean,
): Suspicion[] {
  const soaks = soaksOf(runs, 'short', phase)
  if (soaks === undefined) return []
  const [readings = []] = soaks.candidate
  return SOAK_MEASURES.flatMap((measure) => {
    const [base, candidate] = slopesOf(soaks, measure, WINDOWS.warm)
    const excess = excessOf(soaks, measure, WINDOWS.warm)
    // A table that was allocated in one piece may only be waiting to double.
    const step = excessOf(soaks, measure, WINDOWS.whole) * workIn(readings, WINDOWS.whole)
    const { negligible } = MEASURES[measure]
    const isMemory = measure === 'leakedBytes'
    const least = isMemory ? negligible : HANDLES_MIN.inShort / workIn(readings, WINDOWS.warm)
    const isWorse = excess >= least || (isMemory && step >= SIZE_BYTES_MIN)
    const isGrowing =
      mayLackEviction &&
      isMemory &&
      phase !== 'turnover' &&
      Math.min(...candidate) >= 2 * negligible
    const isBetter = -excess >= least && !isWorse && !isGrowing
    const isOpen = isWorse || isGrowing || isBetter
    return isOpen ? { measure, slope: Math.max(0, ...base, ...candidate), isBetter } : []
  })
}

export function hasLongSoak(runs: readonly CostRun[], phase: CostPhaseName): boolean {
  return soaksOf(runs, 'long', phase) !== undefined
}

/** Whether the long soak of a phase ended undecided, or with growth that had slowed but not stopped. */
export function isStillFalling(runs: readonly CostRun[], phase: CostPhaseName): boolean {
  const soaks = soaksOf(runs, 'long', phase)
  return SOAK_MEASURES.some((measure) => {
    const cell = soaks && longCell(soaks, { phase, measure })
    if (cell === undefined || cell.verdict === 'equivalent') return false
    return cell.verdict === 'inconclusive' || (soaks && hasFallen(soaks, measure))
  })
}

/** The runs of the soaks that have readings of both sides. */
function finishedSoaks(runs: readonly CostRun[]): CostRun[] {
  const bySoak = Map.groupBy(runs, ({ name }) => name.replace(/-(?:base|candidate)-.*/, ''))
  return [...bySoak.values()]
    .filter(
      (ofSoak) =>
        new Set(ofSoak.flatMap(({ side, readings }) => (readings ? side : []))).size === 2,
    )
    .flat()
}

/** Each soak that was begun must have finished. */
export function leakEvidence(runs: readonly CostRun[]): Evidence[] {
  const finished = finishedSoaks(runs)
  const failed = runs.filter((run) => !finished.includes(run))
  const reason = failed.findLast(({ spoiledBy }) => spoiledBy)?.spoiledBy
  return runs.length === 0
    ? []
    : [evidenceFor('the check for leaks', failed.length === 0, reason ? { reason } : {})]
}

function soaksOf(
  runs: readonly CostRun[],
  length: keyof typeof SOAK_LABELS,
  phase: CostPhaseName,
): Soaks | undefined {
  const [base = [], candidate = []] = (['base', 'candidate'] as const).map((side) =>
    runs
      .filter((run) => run.side === side && run.name.includes(SOAK_LABELS[length]))
      .flatMap(({ readings }) => (readings?.[phase] ? [readings[phase]] : [])),
  )
  return base.length > 0 && candidate.length > 0 ? { base, candidate } : undefined
}

function shortCell(soaks: Soaks, target: CostTarget): JudgedCell | undefined {
  const cell = cellOf(soaks, target, WINDOWS.warm)
  const excess = excessOf(soaks, target.measure, WINDOWS.warm)
  if (cell === undefined || Math.abs(excess) < MEASURES[target.measure].negligible) return cell
  return suspected(cell, excess)
}

function longCell(soaks: Soaks, target: CostTarget): JudgedCell | undefined {
  const { measure } = target
  const cell = cellOf(soaks, target, WINDOWS.last)
  if (cell === undefined) return undefined
  const [readings = []] = soaks.candidate
  const [soakedWork, lastWork] = [workIn(readings, WINDOWS.whole), workIn(readings, WINDOWS.last)]
  const least =
    measure === 'leakedBytes'
      ? Math.max(negligibleOf(measure), STRAY_BYTES / lastWork, BASE_SHARE_MIN * cell.base)
      : Math.max(
          HANDLES_MIN.perUnit,
          Math.min(negligibleOf(measure, lastWork), HANDLES_MIN.inLong / lastWork),
        )
  const last = excessOf(soaks, measure, WINDOWS.last)
  const middle = excessOf(soaks, measure, WINDOWS.middle)
  // The paces are those of the side that grows faster in the end.
  const course = courseOfGrowth(Math.sign(last) * middle, Math.abs(last), least)
  if (course === 'slowing') return suspected(cell, last)
  if (course === 'leaking')
    return { ...cell, verdict: last > 0 ? 'regression' : 'improvement', soakedWork }
  // The gap has widened in both windows, but unevenly, and while memory was freed. Only a longer soak can tell why.
  const gap = gapBetween(...netSlopesOf(soaks, measure, WINDOWS.last))
  if (Math.min(gap, middle) >= least) return suspected(cell, gap)
  const size = excessOf(soaks, measure, WINDOWS.whole) * soakedWork
  const sizeMin = measure === 'leakedBytes' ? SIZE_BYTES_MIN : HANDLES_MIN.inShort
  return size >= sizeMin ? { ...cell, size: Math.round(size), soakedWork } : cell
}

function hasFallen(soaks: Soaks, measure: CostMeasure): boolean {
  const [middle, last] = [
    excessOf(soaks, measure, WINDOWS.middle),
    excessOf(soaks, measure, WINDOWS.last),
  ]
  return middle * last > 0 && Math.abs(last) < FALLING_SHARE * Math.abs(middle)
}

function suspected(cell: JudgedCell, excess: number): JudgedCell {
  return { ...cell, verdict: 'inconclusive', [excess > 0 ? 'worse' : 'better']: 'suspicion' }
}

/** An equivalent cell with the slopes of the window. Undefined unless every run has the measure. */
function cellOf(soaks: Soaks, target: CostTarget, window: Window): JudgedCell | undefined {
  const [base, candidate] = slopesOf(soaks, target.measure, window)
  if ([...base, ...candidate].some(Number.isNaN)) return undefined
  const { negligible } = MEASURES[target.measure]
  const changeOf = (after: number, before: number): number =>
    Math.max(negligible, after) / Math.max(negligible, before) - 1
  return {
    ...target,
    base: Math.max(0, mean(base)),
    candidate: Math.max(0, mean(candidate)),
    change: changeOf(mean(candidate), mean(base)),
    interval: [
      changeOf(Math.min(...candidate), Math.max(...base)),
      changeOf(Math.max(...candidate), Math.min(...base)),
    ],
    margin: 0,
    verdict: 'equivalent',
    runs: Math.min(base.length, candidate.length),
    mustBePrecise: false,
    deviation: 0,
  }
}

/** How much faster the candidate grows than the base. Memory that shrinks does not grow. */
function excessOf(soaks: Soaks, measure: CostMeasure, window: Window): number {
  const [base, candidate] = slopesOf(soaks, measure, window)
  const growing = (slopes: number[]): number[] => slopes.map((slope) => Math.max(0, slope))
  return gapBetween(growing(base), growing(candidate))
}

/** By how much all values of the candidate exceed all of the base's. Negative if they are all below, and 0 if they overlap. */
export function gapBetween(base: readonly number[], candidate: readonly number[]): number {
  const above = Math.min(...candidate) - Math.max(...base)
  return above > 0 ? above : Math.min(0, Math.max(...candidate) - Math.min(...base))
}

/**
 * Both sides may free something else in the last window, such as expired tombstones, and that hides a leak. If the gap between
 * them widens exactly as it did in the window before, what they freed is added back.
 */
function slopesOf(soaks: Soaks, measure: CostMeasure, window: Window): [number[], number[]] {
  const [base, candidate] = netSlopesOf(soaks, measure, window)
  if (window !== WINDOWS.last) return [base, candidate]
  const [before, gap] = [excessOf(soaks, measure, WINDOWS.middle), gapBetween(base, candidate)]
  const isSteady = Math.abs(gap - before) < STEADY_TOLERANCE * Math.abs(before)
  const freed = isSteady ? Math.max(0, -mean(base), -mean(candidate)) : 0
  return [base.map((slope) => slope + freed), candidate.map((slope) => slope + freed)]
}

function netSlopesOf(soaks: Soaks, measure: CostMeasure, window: Window): [number[], number[]] {
  const of = (all: Soaks['base']): number[] => all.map((one) => slopeOf(one, measure, window))
  return [of(soaks.base), of(soaks.candidate)]
}

/** NaN if a reading lacks the measure. */
function slopeOf(readings: readonly SoakReading[], measure: CostMeasure, window: Window): number {
  const level = measure === 'leakedBytes' ? 'liveBytes' : measure
  const [from = NaN, to = NaN] = window.map((index) => readings[index]?.levels[level])
  return (to - from) / workIn(readings, window)
}

function workIn(readings: readonly SoakReading[], [from, to]: Window): number {
  return (readings[to]?.work ?? NaN) - (readings[from]?.work ?? NaN)
}
