/**
 * Finds the members' own counters and gauges that differ between the timed runs of two sides. The run is the unit, and
 * lower counts as better.
 */
import { mean } from 'simple-statistics'
import { MARGIN_FACTORS } from '../../judgement/margins.ts'
import type { Change, CompareOptions, RunValues, Side } from '../../records/comparison.ts'
import { meanDifference } from '../../statistics/mean-difference.ts'
import { studentTQuantile, studentTWithin } from '../../statistics/student-t.ts'
import { blocksOf, type ValueReader, valuesOf } from '../metrics/compare-metric.ts'
import { BLOCKS_MIN } from '../metrics/judge.ts'
import { FAMILY_ALPHA, type Levels } from './shift.ts'

const RATES = { update: 'perUpdate', cycle: 'perCycle', second: 'perSecond' } as const

const CONFIDENCE = 0.95

type Shift = Levels & Pick<Change, 'interval'>

export function counterChanges(base: Side, candidate: Side, options: CompareOptions): Change[] {
  const runs = [...base.runs, ...candidate.runs]
  const namesOf = (kind: 'values' | 'gauges'): string[] => [
    ...new Set(runs.flatMap(({ counters }) => counters?.[kind].map(({ name }) => name) ?? [])),
  ]
  const [counterNames, gaugeNames] = [namesOf('values'), namesOf('gauges')]
  const alpha = FAMILY_ALPHA / (counterNames.length + gaugeNames.length)
  const isPaired = options.design === 'interleaved'
  const shift = (read: ValueReader, margins: number): Shift | undefined => {
    const threshold = options.margin * margins * (isPaired ? 1 : MARGIN_FACTORS.drift)
    const blocks = blocksOf(base, candidate, read)
    const before = isPaired ? blocks.map((one) => one.base) : valuesOf(base.runs, read)
    const after = isPaired ? blocks.map((one) => one.candidate) : valuesOf(candidate.runs, read)
    return shiftOf(before, after, { isPaired, threshold, alpha })
  }
  const ofCounters = counterNames.flatMap((name): Omit<Change, 'kind' | 'verdict'>[] => {
    const counterIn = ({ counters }: RunValues) => counters?.values.find((one) => one.name === name)
    const known = runs.flatMap((run) => counterIn(run) ?? []).filter(({ total }) => total !== null)
    const per =
      (['update', 'cycle'] as const).find((one) =>
        known.every((run) => run[RATES[one]] !== null),
      ) ?? 'second'
    const [levels, perSecond] = [RATES[per], RATES.second].map((rate) =>
      shift((run) => counterIn(run)?.[rate] ?? null, MARGIN_FACTORS.counter),
    )
    // The change must also hold per second, so that miscounted cycles or another probe rate alone are not listed.
    const isConfirmed =
      per !== 'cycle' || (perSecond && directionOf(perSecond)) === (levels && directionOf(levels))
    return levels && isConfirmed ? [{ name, ...levels, unit: 'count', per }] : []
  })
  const ofGauges = gaugeNames.flatMap((name) => {
    const read: ValueReader = ({ counters }) =>
      counters?.gauges.find((one) => one.name === name)?.mean ?? null
    const levels = shift(read, MARGIN_FACTORS.gauge)
    return levels ? [{ name, ...levels, unit: 'number' as const }] : []
  })
  return [...ofCounters, ...ofGauges].map((one) => ({
    kind: 'counter',
    ...one,
    verdict: directionOf(one),
  }))
}

function directionOf({ base, candidate }: Levels): Change['verdict'] {
  return candidate > base ? 'regression' : 'improvement'
}

/** The two means and the interval of their difference, if their relative difference reaches the threshold and a t test shows more than half of it. */
function shiftOf(
  before: number[],
  after: number[],
  { isPaired, threshold, alpha }: { isPaired: boolean; threshold: number; alpha: number },
): Shift | undefined {
  if (Math.min(before.length, after.length) < BLOCKS_MIN) return undefined
  const levels = { base: mean(before), candidate: mean(after) }
  // Above a hundredth of the level, asinh is a logarithm. It also takes zero and negative values.
  const unit = mean([...before, ...after].map(Math.abs)) / 100 || 1
  const scaled = (values: number[]) => values.map((value) => Math.asinh(value / unit))
  const difference = meanDifference(scaled(before), scaled(after), isPaired)
  const change = difference.mean * Math.sign(levels.candidate - levels.base)
  const p = 1 - studentTWithin((change - threshold / 2) / difference.error, difference.degrees)
  if (!(change >= threshold && p <= alpha)) return undefined
  const { mean: center, error, degrees } = meanDifference(before, after, isPaired)
  const halfWidth = studentTQuantile(CONFIDENCE, degrees) * error
  return { ...levels, interval: [center - halfWidth, center + halfWidth] }
}
