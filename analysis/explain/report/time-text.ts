/** Times as reports print them and as `--at` reads them. */

import { ABSENT } from '../../formatting/format.ts'
import type { Diagnosis } from '../diagnose.ts'

type Clock = Pick<Diagnosis, 'clock'>

/** `2026-01-31 03:14:15 UTC`, or `12.3 s` since the start of a run. */
export function timeText(atS: number, { clock }: Clock, digits: 0 | 3 = 0): string {
  if (clock === 'relative') return `${atS.toFixed(digits || 1)} s`
  const iso = isoTime(atS, { clock })
  return iso === null ? ABSENT : `${iso.slice(0, digits === 0 ? 19 : 23).replace('T', ' ')} UTC`
}

export function isoTime(atS: number | undefined, { clock }: Clock): string | null {
  const date = new Date(Math.round((atS ?? Number.NaN) * 1000))
  return clock !== 'utc' || Number.isNaN(date.getTime()) ? null : date.toISOString()
}

/** `at …` or `from … to …`; empty without timestamps. */
export function spanText(fromS: number, toS: number, diagnosis: Clock): string {
  const [from, to] = [timeText(fromS, diagnosis), timeText(toS, diagnosis)]
  if (from === ABSENT) return ''
  if (from === to) return `at ${from}`
  const isSameDay = diagnosis.clock === 'utc' && from.slice(0, 10) === to.slice(0, 10)
  return isSameDay ? `from ${from.slice(0, 19)} to ${to.slice(11)}` : `from ${from} to ${to}`
}
