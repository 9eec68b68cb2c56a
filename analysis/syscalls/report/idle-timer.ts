/** Says so if a timer wakes the process far more often than it has work. */
import { formatNumber } from '../../formatting/format.ts'
import type { SyscallReport } from '../../records/syscall-report.ts'

/** memberlist's default timers give about 1.3 idle wake-ups for each with work, and a read timeout of 100 ms about 3. */
const IDLE_RATIO_MIN = 2
/** A gossip timer of 200 ms is usual, and costs little. */
const PER_SECOND_MIN = 6
const COUNT_MIN = 20

export function idleTimerText({ timerWakeUps, spanS }: SyscallReport): string | undefined {
  if (timerWakeUps === undefined || spanS === null) return undefined
  const { idle, withWork } = timerWakeUps
  if (idle < Math.max(COUNT_MIN, PER_SECOND_MIN * spanS, IDLE_RATIO_MIN * withWork))
    return undefined
  const rate = (count: number): string => formatNumber(count / spanS)
  const work = withWork === 0 ? '' : `, against ${rate(withWork)} wake-ups with work`
  return `A timer wakes the process ${rate(idle)} times a second with nothing to read or write${work}. To save CPU time, look for a short read timeout, sleep or ticker`
}
