/**
 * Separates waiting from active time, and counts waits by their length. A waiting call, such as epoll_wait, that returns
 * within 50 µs found work ready and counts as active: under a tracer even such a call takes 8 to 37 µs. Other calls that
 * can block, such as a receive or an accept, count as waits if they took at least a millisecond.
 * To check: `swimbench trace-syscalls :9000 --tool strace --filter all` shows how many waits were how long.
 */

import type { CallNature } from '../../records/call-kinds.ts'
import type { WaitRow } from '../../records/syscall-report.ts'
import type { Syscall } from '../readers/syscall.ts'

const MICROSECOND = 1e3
const MILLISECOND = 1e6

/** A waiting call that returns sooner did not block. */
const READY_NS_MAX = 50 * MICROSECOND
const BLOCKED_NS_MIN = MILLISECOND

const LENGTHS: readonly { readonly length: WaitRow['length']; readonly toNs: number }[] = [
  { length: 'ready', toNs: READY_NS_MAX },
  { length: 'short', toNs: MILLISECOND },
  { length: 'tick', toNs: 100 * MILLISECOND },
  { length: 'idle', toNs: Number.POSITIVE_INFINITY },
]

/** One thread's calls of one name so far, and how many of them blocked. */
export type BlockingHistory = { calls: number; blocked: number }

/**
 * A thread that blocks in at least this share of its receives is assumed to use a blocking socket, so its receives
 * count as waits even if they took less than a millisecond.
 */
const BLOCKING_SHARE = 0.25
const BLOCKED_MIN = 3

/** Whether the call counts as waiting time. A call that blocked is also counted in `history`. */
export function isWaiting(
  { name, nature }: { readonly name: string; readonly nature: CallNature },
  { durationNs, result }: Pick<Syscall, 'durationNs' | 'result'>,
  history: BlockingHistory,
): boolean {
  // Only a futex wake returns a positive number, which is the count of threads that it woke.
  if (nature.kind === 'wait') return durationNs >= READY_NS_MAX && !(name === 'futex' && result > 0)
  if (!nature.mayBlock || durationNs < READY_NS_MAX) return false
  if (durationNs >= BLOCKED_NS_MIN) {
    history.blocked += 1
    return true
  }
  const blockedMin = Math.max(BLOCKED_MIN, BLOCKING_SHARE * history.calls)
  return nature.kind === 'receive' && history.blocked >= blockedMin
}

/** Counts waits by their length. */
export class Waits {
  readonly #bins = LENGTHS.map((bin) => ({ ...bin, calls: 0, totalNs: 0, timedOut: 0 }))

  add(durationNs: number, timedOut: boolean): void {
    for (const bin of this.#bins) {
      if (durationNs >= bin.toNs) continue
      bin.calls += 1
      bin.totalNs += durationNs
      if (timedOut) bin.timedOut += 1
      return
    }
  }

  rows(): WaitRow[] {
    return this.#bins.map(({ length, toNs, calls, totalNs, timedOut }, index) => ({
      length,
      fromS: (LENGTHS[index - 1]?.toNs ?? 0) / 1e9,
      toS: Number.isFinite(toNs) ? toNs / 1e9 : null,
      calls,
      totalS: totalNs / 1e9,
      timedOut,
    }))
  }
}
