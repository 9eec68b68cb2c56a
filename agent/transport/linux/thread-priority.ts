/**
 * What the protocol thread asks of Linux's scheduler, to run as soon as it is woken: exact timers, a lower
 * priority for the telemetry thread beside it, and real-time priority where the user asks for it.
 *
 * Without the last, the protocol thread has an ordinary scheduling class and time slice. A slice of 100 µs
 * made the peer preempt the prober that had just woken it, which cost 90 µs of every idle round trip;
 * SCHED_FIFO needs privileges.
 * To check: give THIS_THREAD a slice as the telemetry thread gets one below, then
 * `swimbench compare HEAD --probe-interval 1s`.
 */
import { errorName, PR_SET_TIMERSLACK, SCHED_FIFO, SCHED_FLAG_RESET_ON_FORK } from './constants.ts'
import type { Libc } from './libc.ts'
import { LONGEST_SLICE_NS, schedule } from './schedule.ts'

/**
 * Of the telemetry thread. It still gets a tenth of a busy core; with SCHED_IDLE it would get next to
 * nothing, and on a busy machine could not even be told to stop.
 */
const BACKGROUND_NICE = 10
/**
 * Of the telemetry thread, which the protocol thread may then interrupt.
 * To check: `npm run bench:rtt -- --part fast` ("lag p99"), with and without it.
 */
const BACKGROUND_SLICE_NS = LONGEST_SLICE_NS
/** The lowest real-time priority (sched(7)): before every ordinary thread, after all others that are real-time. */
const REALTIME_PRIORITY = 1
const THIS_THREAD = 0
const REALTIME_ADVICE =
  'run as root, grant CAP_SYS_NICE, or raise the limit (ulimit -r 1, or LimitRTPRIO=1 in a systemd unit)'

export type Priority = {
  /** The id of the thread whose priority is lowered; undefined when there is none. */
  readonly backgroundThread: number | undefined
  /**
   * SCHED_FIFO for the calling thread. At a probe every millisecond on two cores it makes skipped cycles a
   * tenth of what they are (`npm run bench:rtt -- --part fast`). It needs privileges; whoever asks for it in
   * vain gets an error, because a run without it would measure something else.
   */
  readonly isRealtime: boolean
}

export const ORDINARY: Priority = { backgroundThread: undefined, isRealtime: false }

/** Returns why real-time priority was refused, or undefined when all is well. */
export function askForPriority(
  libc: Libc,
  addressOf: (bytes: Uint8Array) => number,
  { backgroundThread, isRealtime }: Priority,
): string | undefined {
  // Otherwise the kernel may end a sleep up to 50 µs late (prctl(2)).
  libc.prctl(PR_SET_TIMERSLACK, 1)
  if (backgroundThread !== undefined) {
    const background = { nice: BACKGROUND_NICE, sliceNs: BACKGROUND_SLICE_NS }
    schedule(libc, addressOf, backgroundThread, background)
  }
  if (!isRealtime) return undefined
  const realtime = {
    policy: SCHED_FIFO,
    flags: SCHED_FLAG_RESET_ON_FORK,
    priority: REALTIME_PRIORITY,
  }
  if (schedule(libc, addressOf, THIS_THREAD, realtime)) return undefined
  return `SCHED_FIFO ${errorName(libc.errno())}: ${REALTIME_ADVICE}`
}
