/** The row of a share that each run counts, such as that of the answered requests, and whether the candidate's has fallen. */
import { sum } from 'simple-statistics'
import type { Row } from '../../records/comparison.ts'
import { meanDifference } from '../../statistics/mean-difference.ts'
import { studentTWithin } from '../../statistics/student-t.ts'
import { MARGINS } from '../margins.ts'

export type Sides<T> = Readonly<Record<'base' | 'candidate', T>>
export type Share = { readonly all: number; readonly good: number }

/** `maybe-fewer`: more runs should show it. `denied`: it is established, and need not be a fault, so it only denies the mark. */
export type Fall = 'held' | 'fewer' | 'maybe-fewer' | 'denied'

/** In standard errors of the counts. Against a base that loses nothing, these are about ten requests and four. */
export const Z_MIN = { clear: 3.1, suspected: 2 }
/** One-sided, for the test between runs. */
const P_MAX = 0.005
const VERDICTS = {
  held: 'equivalent',
  fewer: 'regression',
  'maybe-fewer': 'inconclusive',
  denied: 'inconclusive',
} as const

export function heldRow(
  { base, candidate }: Sides<number>,
  fall: Fall,
  text: Pick<Row, 'id' | 'name' | 'clause'> & Partial<Row>,
): Row {
  return {
    unit: 'share',
    better: 'higher',
    scale: 'difference',
    base,
    candidate,
    change: candidate - base,
    interval: null,
    margin: MARGINS.replies,
    verdict: VERDICTS[fall],
    looksWorse: fall === 'maybe-fewer',
    ...text,
  }
}

export function onEachSide<From, To>(
  { base, candidate }: Sides<From>,
  to: (side: From) => To,
): Sides<To> {
  return { base: to(base), candidate: to(candidate) }
}

/** For a row of `heldRow`. No further run can earn the candidate a pass. */
export function isBroken({ verdict, looksWorse }: Row): boolean {
  return verdict !== 'equivalent' && looksWorse === false
}

/** Losses come in bursts, so a fall must show between the runs as well as in the counts. */
export function fallOf({ base, candidate }: Sides<readonly Share[]>): Fall {
  const fall = shareOf(base) - shareOf(candidate)
  const pooled = shareOf([...base, ...candidate])
  const weight = 1 / totalOf(base, 'all') + 1 / totalOf(candidate, 'all')
  const z = fall / Math.sqrt(pooled * (1 - pooled) * weight)
  const sharesOf = (side: readonly Share[]): number[] => side.map((one) => shareOf([one]))
  const [before, after] = [sharesOf(base), sharesOf(candidate)]
  const worse = after.filter((share) => share < Math.min(...before)).length
  if (fall < MARGINS.replies || z < Z_MIN.suspected) return 'held'
  const { mean, error, degrees } = meanDifference(after, before, false)
  const p = (1 - studentTWithin(mean / error, degrees)) / 2
  if (z >= Z_MIN.clear && (p <= P_MAX || (shareOf(base) === 1 && 2 * worse > after.length)))
    return 'fewer'
  return worse > 1 ? 'maybe-fewer' : 'held'
}

export function shareOf(shares: readonly Share[]): number {
  return totalOf(shares, 'good') / totalOf(shares, 'all')
}

function totalOf(shares: readonly Share[], field: keyof Share): number {
  return sum(shares.map((one) => one[field]))
}
