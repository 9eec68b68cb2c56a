/**
 * Finds the change points of a metric, and reports for each the commits that it lies between, its size, and anything
 * else that changed there. Outliers are excluded first, so they neither create nor move a change point.
 */

import { median } from 'simple-statistics'
import { formatPercent } from '../../formatting/format.ts'
import type { Spread } from '../../records/comparison.ts'
import type { Quantity } from '../../records/quantity.ts'
import { changePoints } from '../../statistics/change-points.ts'
import { welchEffect } from '../../statistics/effect.ts'
import { seriesNoise, strayValues } from '../../statistics/outliers.ts'
import { methodWarnings } from '../comparison/measurement-methods.ts'
import { levelOf, type Ruler, rulerOf } from '../comparison/scale.ts'
import type { HistorySeries, HistoryStep } from './history.ts'
import type { PointWithRuns } from './points.ts'

/** Minimum number of points for change point detection. Shorter series produce spurious changes. */
export const POINTS_MIN = 20
const ALPHA = 0.05
/** The smallest change that matters, as in comparisons. */
const MARGIN = 0.05
/** A relative change in baseline RTT above this is reported, because it may explain the step. */
const BARE_RTT_MOVED = 0.05

/** A point that has a value and no uncommitted changes. */
type Considered = { readonly index: number; readonly value: number }

export type Steps = Pick<HistorySeries, 'considered' | 'strays' | 'steps'>

/** Runs with uncommitted changes are excluded, because the code that they measured can no longer be identified. */
export function findSteps(
  points: readonly PointWithRuns[],
  spreads: readonly Spread[],
  quantity: Quantity,
): Steps {
  const considered = points.flatMap(({ point }, index): Considered[] => {
    const value = spreads[index]?.median ?? null
    return point.dirty || value === null ? [] : [{ index, value }]
  })
  const count = considered.length
  if (count < POINTS_MIN) return { considered: count, strays: [], steps: [] }
  const values = considered.map(({ value }) => value)
  const ruler = rulerOf(quantity, values, [], MARGIN)
  const scaled = values.map(ruler.toScale)
  const strays = new Set(strayValues(scaled))
  const kept = considered.filter((_, place) => !strays.has(place))
  const found = changePoints(scaled.filter((_, place) => !strays.has(place)))
  const edges = [0, ...found.map(({ index }) => index), kept.length]
  const sizeMin = Math.max(ruler.marginOnScale, seriesNoise(scaled))
  const steps = found.map(({ index, p }, order) => {
    const sides = {
      before: kept.slice(edges[order], index),
      after: kept.slice(index, edges[order + 2]),
    }
    return stepOf(points, sides, quantity, ruler, { p, sizeMin })
  })
  return {
    considered: count,
    strays: considered.filter((_, place) => strays.has(place)).map(({ index }) => index),
    steps,
  }
}

type Sides = { readonly before: readonly Considered[]; readonly after: readonly Considered[] }

function stepOf(
  points: readonly PointWithRuns[],
  { before, after }: Sides,
  quantity: Quantity,
  ruler: Ruler,
  { p, sizeMin }: { readonly p: number; readonly sizeMin: number },
): HistoryStep {
  const onScale = (side: readonly Considered[]) => side.map(({ value }) => ruler.toScale(value))
  const effect = welchEffect(onScale(before), onScale(after), ALPHA)
  const difference = effect?.estimate ?? 0
  const interval = effect?.interval ?? null
  const [from, to] = [before.at(-1)?.index ?? 0, after[0]?.index ?? 0]
  return {
    from,
    to,
    before: levelOf(onScale(before), ruler) ?? 0,
    after: levelOf(onScale(after), ruler) ?? 0,
    scale: ruler.scale,
    change: ruler.toChange(difference),
    interval: interval === null ? null : [ruler.toChange(interval[0]), ruler.toChange(interval[1])],
    p,
    isSlight: Math.abs(difference) < sizeMin,
    direction: difference < 0 === (quantity.better === 'lower') ? 'better' : 'worse',
    commits: commitsBetween(points[from], points[to]),
    alongside: [
      ...versionsMoved(points[from], points[to]),
      ...methodChanged(points[from], points[to]),
      ...(quantity.id.startsWith('bareRtt.') ? [] : bareRttMoved(points, { before, after })),
    ],
  }
}

function commitsBetween(
  from: PointWithRuns | undefined,
  to: PointWithRuns | undefined,
): number | null {
  const [start, end] = [from?.point.position ?? null, to?.point.position ?? null]
  return start === null || end === null ? null : end - start
}

/** `Node 24.1.0 → 24.2.0`, between the last run before and the first after. */
function versionsMoved(from: PointWithRuns | undefined, to: PointWithRuns | undefined): string[] {
  const [older, newer] = [from?.runs.at(-1)?.versions ?? {}, to?.runs[0]?.versions ?? {}]
  return Object.entries(newer)
    .filter(([name, version]) => older[name] !== undefined && older[name] !== version)
    .map(([name, version]) => `${name} ${older[name]} → ${version}`)
}

function methodChanged(...ends: readonly (PointWithRuns | undefined)[]): string[] {
  const runs = ends.flatMap((end) => end?.runs ?? [])
  return methodWarnings([{ label: '', runs }]).length > 0 ? ['a change of measurement method'] : []
}

function bareRttMoved(points: readonly PointWithRuns[], { before, after }: Sides): string[] {
  const bareRttOf = (side: readonly Considered[]) => {
    const known = side.flatMap(({ index }) =>
      (points[index]?.runs ?? []).flatMap(({ bareRttP50S }) => bareRttP50S ?? []),
    )
    return known.length === 0 ? undefined : median(known)
  }
  const [older, newer] = [bareRttOf(before), bareRttOf(after)]
  if (older === undefined || newer === undefined || older <= 0) return []
  const moved = newer / older - 1
  if (Math.abs(moved) <= BARE_RTT_MOVED) return []
  return [`baseline RTT ${moved < 0 ? '−' : '+'}${formatPercent(Math.abs(moved))}`]
}
