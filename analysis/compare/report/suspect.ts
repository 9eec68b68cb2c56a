/** Chooses what a headline names as the cause of a timed change. Time decides, and the number of a call is the last resort. */

import type { Change, Comparison, Row, Verdict } from '../../records/comparison.ts'
import type { TailCause } from '../../records/tail.ts'
import { DELAY_PART_MIN, placeText } from '../../round-trips/sites.ts'
import { rttChangeS } from '../changes/rtt-cause.ts'
import { difference } from '../changes/shift.ts'
import { CPU_METRIC } from '../judgement/rows.ts'

export type Suspect = Change | TailCause

/** Whatever takes less of a change in the RTT would send its reader to the wrong place. */
const PART_WORTH_NAMING = 0.1

/**
 * The measured change in time that a cause of `row` explains, which it cannot exceed. CPU use is no time, but a headline about it has
 * the RTT beside it. It is 0 if there is none.
 */
export function measuredChangeS({ unit, base, candidate }: Row, comparison: Comparison): number {
  if (unit === 'seconds' && base !== null && candidate !== null) return candidate - base
  return rttChangeS(comparison) ?? 0
}

/** `id` and `verdict` are those of the metric to explain. Each kind of change is listed with its largest time first. */
export function suspectOf(
  { id, verdict }: { readonly id: string; readonly verdict: Verdict },
  comparison: Comparison,
): Suspect | undefined {
  const changes = (comparison.changes ?? []).filter((one) => one.verdict === verdict)
  const functions = changes.filter(({ kind, isIncidental }) => kind === 'function' && !isIncidental)
  const calls = changes.filter(({ kind }) => kind === 'syscall')
  const changeS = rttChangeS(comparison) ?? 0
  const followsRtt = verdict === 'regression' ? changeS > 0 : changeS < 0
  const isOfRtt = id.startsWith('rtt.') || (id === CPU_METRIC && functions.length === 0)
  if (!isOfRtt || !followsRtt) return functions[0] ?? calls[0]

  const takes =
    (part: number) =>
    (change: Change): boolean => {
      const timeS = change.unit === 'seconds' ? change : change.timeS
      return timeS === undefined || difference(timeS) / changeS >= part
    }
  const site = comparison.rttCause?.site
  // If the probe waits for another thread, the work of that thread is the cost. Without root, such a wait may have only its call.
  const isForThread = site?.waitsFor === 'thread' || (site && placeText(site) === 'futex')
  const isOfSite = ({ name }: Change): boolean =>
    site?.activity === 'works' ? name === site.function : isForThread === true
  // Only a site is known to lie inside the round trip, and a tracer inflates the time of a call.
  return (
    functions.filter(isOfSite).find(takes(DELAY_PART_MIN)) ??
    (site && placeText(site) !== '' ? site : undefined) ??
    functions.find(takes(DELAY_PART_MIN)) ??
    calls.find(({ unit }) => unit === 'seconds') ??
    site ??
    [...functions, ...calls].find(takes(PART_WORTH_NAMING))
  )
}
