/**
 * Counts how often a timer wakes a process that then has nothing to read or write.
 *
 * One timer can end the waits of several threads, as in Go's scheduler. So the calls of all threads are divided into
 * wake-ups: each begins with the wait that ends a rest of the whole process. It had work if any of its calls moved data.
 */
import type { CallNature } from '../../records/call-kinds.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'
import type { Syscall } from '../readers/syscall.ts'

/** On a busy machine, threads take up to a time slice to hand over to each other. A longer silence is a rest. */
const REST_NS_MIN = 5e6
/** A faster timer shows in a thread's waits of about equal length, down to this one. */
const TICK_NS_MIN = 500e3
/** Threads wake each other with one byte in a pipe, or the eight of an eventfd. A timerfd also gives eight. */
const SIGNAL_BYTES: readonly number[] = [1, 8]
/** A JVM's own housekeeping lets about 25 locks a second time out, which its application cannot change. */
const RUNTIME_LOCKS_PER_SECOND = 40

/** The length of a thread's previous wait that may have been a tick. */
export type TickHistory = { tickNs: number }

/** What a call shows about its wake-up. The highest of them counts. */
const [NOTHING, LOCK_TIMED_OUT, TIMER, WORK] = [0, 1, 2, 3] as const
type Sign = typeof NOTHING | typeof LOCK_TIMED_OUT | typeof TIMER | typeof WORK

export class TimerWakeUps {
  /** By sign, including the wake-up in progress. */
  readonly #counts: [number, number, number, number] = [1, 0, 0, 0]
  #sign: Sign = NOTHING
  #lastEndNs = 0
  /** A trace without reads and writes cannot show that there was no work. */
  #seesData = false

  /** Takes timed calls in the order of their ends. */
  add(call: Syscall, nature: CallNature, isWait: boolean, thread: TickHistory): void {
    const { startNs, durationNs } = call
    const endNs = startNs + durationNs
    if (isWait && durationNs >= TICK_NS_MIN) {
      const restNs = Math.min(durationNs, endNs - this.#lastEndNs)
      const isTick = Math.abs(durationNs - thread.tickNs) < durationNs / 4
      if (restNs >= REST_NS_MIN || (isTick && restNs > durationNs / 2)) {
        this.#sign = NOTHING
        this.#counts[NOTHING] += 1
      }
      thread.tickNs = durationNs
    }
    this.#lastEndNs = Math.max(this.#lastEndNs, endNs)
    this.#seesData ||= nature.carries
    const sign = signOf(call, nature, isWait)
    if (sign <= this.#sign) return
    this.#counts[this.#sign] -= 1
    this.#counts[sign] += 1
    this.#sign = sign
  }

  report(spanS: number): Pick<SyscallReport, 'timerWakeUps'> {
    const [, byLock, byTimer, withWork] = this.#counts
    const idle = byTimer + (byLock > RUNTIME_LOCKS_PER_SECOND * spanS ? byLock : 0)
    return this.#seesData && idle > 0 ? { timerWakeUps: { idle, withWork } } : {}
  }
}

function signOf(call: Syscall, nature: CallNature, isWait: boolean): Sign {
  const { name, result, errno } = call
  if (nature.carries && result > 0) {
    if (nature.isOfSockets || !SIGNAL_BYTES.includes(result)) return WORK
    return call.descriptor().includes('timerfd') ? TIMER : NOTHING
  }
  if (!isWait) return NOTHING
  if (nature.kind === 'receive') return errno === 'EAGAIN' ? TIMER : NOTHING
  if (nature.isPoll || name.includes('nanosleep')) return result === 0 ? TIMER : NOTHING
  return nature.kind === 'wait' && errno === 'ETIMEDOUT' ? LOCK_TIMED_OUT : NOTHING
}
