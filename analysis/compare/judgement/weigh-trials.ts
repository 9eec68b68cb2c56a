/**
 * Time decides, and counts explain. An author edits to save time, so the timed runs say how much a change in the untimed
 * trials weighs:
 *
 *     RTT and CPU use                       The trials found        That is
 *     one is better, and neither is worse   anything                a note, except for memory growth
 *     one is worse                          more calls              a regression, and perhaps the cause
 *     unchanged                             more calls              a regression, unless other calls fell by as many
 *     anything                              fewer calls             a note
 *
 * A note stays in `changes`, but is no row. So it has no part in the answer, the mark or an exit code.
 */
import { sum } from 'simple-statistics'
import { tracedMargin } from '../../judgement/margins.ts'
import type { Change, Comparison, Verdict } from '../../records/comparison.ts'
import { TAIL_METRIC } from '../../records/tail.ts'
import { difference } from '../changes/shift.ts'
import { INSTRUCTIONS } from '../changes/trial-changes.ts'
import { CPU_METRIC, type RankedRow, rowsOf } from './rows.ts'
import { looksWorse } from './timing-rules.ts'

/** With `--updates`, the last two take the place of the first two. */
const TIMES = ['rtt.p50', CPU_METRIC, 'updates.latency.p50', 'updates.cpuPerUpdate']
const TAILS = ['rtt.p99', 'updates.latency.p99', TAIL_METRIC]

/** Returns the comparison's `changes`, with the notes marked. */
export function weighedChanges(comparison: Comparison): Change[] {
  const { changes = [] } = comparison
  const time = changeOfTime(comparison)
  const areCallsExchanged = time === 'unchanged' && fellByAsMany(changes.filter(isCallCount))
  const isNote = (change: Change): boolean => {
    if (time === 'better') return explainsTime(change)
    return isCallCount(change) && (change.verdict === 'improvement' || areCallsExchanged)
  }
  return changes.map((change) => (isNote(change) ? { ...change, isNote: true } : change))
}

/** A time that only looks worse is no regression, but neither does it excuse anything. */
function changeOfTime(comparison: Comparison): 'better' | 'worse' | 'unchanged' {
  const rows = rowsOf(comparison)
  const times = rows.filter(({ id }) => TIMES.includes(id))
  const all = [...times, ...rows.filter(({ id }) => TAILS.includes(id))]
  const has = (some: readonly RankedRow[], wanted: Verdict): boolean =>
    some.some(({ verdict }) => verdict === wanted)
  if (has(all, 'regression') || times.some(looksWorse)) return 'worse'
  return has(times, 'improvement') ? 'better' : 'unchanged'
}

/** Whether a tool of the untimed trials found it. A new cache may leak, so memory growth is not among these. */
function explainsTime({ kind, name }: Change): boolean {
  return kind === 'metric'
    ? name === INSTRUCTIONS
    : kind === 'syscall' || kind === 'function' || kind === 'message'
}

function isCallCount({ kind, unit }: Change): boolean {
  return kind === 'syscall' && unit === 'count'
}

/** The sums have the noise of all their calls, so they may differ by the share that a single call needs to be a change. */
function fellByAsMany(calls: readonly Change[]): boolean {
  const shifts = calls.map(difference)
  const fallen = -sum(shifts.filter((shift) => shift < 0))
  return sum(shifts) < tracedMargin('syscalls', fallen, 0)
}
