/**
 * Configures Linux's scheduler so that the protocol thread runs as soon as it is woken: precise timers, a lower
 * priority for the telemetry thread, and real-time priority on request.
 *
 * Without real-time priority, which needs privileges, the protocol thread keeps the normal scheduling class and time
 * slice. A slice of 100 µs made the peer preempt the prober that had just woken it, adding 90 µs to every idle RTT.
 * To check: give THIS_THREAD a time slice in the same way as the telemetry thread below, then
 * `swimbench compare HEAD --probe-interval 1s`.
 */
import { errorName, PR_SET_TIMERSLACK, SCHED_FIFO, SCHED_FLAG_RESET_ON_FORK } from './constants.ts'
import type { Libc } from './libc.ts'
import { LONGEST_SLICE_NS, schedule } from './schedule.ts'

/**
 * The telemetry thread's nice value, which still gives it a tenth of a busy core. With SCHED_IDLE it would get almost
 * nothing, and on a busy machine could not even respond to a shutdown.
 */
const BACKGROUND_NICE = 10
/**
 * The telemetry thread's time slice. A long one lets the protocol thread preempt it.
 * To check: `npm run bench -- rtt --part fast` ("lag p99"), with and without it.
 */
const BACKGROUND_SLICE_NS = LONGEST_SLICE_NS
/** The lowest real-time priority (sched(7)): above every normal thread, and below all other real-time ones. */
const REALTIME_PRIORITY = 1
const THIS_THREAD = 0
const REALTIME_ADVICE =
  'run as root, grant CAP_SYS_NICE, or raise the limit (ulimit -r 1, or LimitRTPRIO=1 in a systemd unit)'

export type Priority = {
  /** The id of the thread whose priority is lowered; undefined when there is none. */
  readonly backgroundThread: number | undefined
  /**
   * Requests SCHED_FIFO for the calling thread. At one probe per millisecond on two cores, it reduces skipped cycles to
   * a tenth (`npm run bench -- rtt --part fast`). It needs privileges, and a refusal is an error, because a run without
   * it would measure something else.
   */
  readonly isRealtime: boolean
}

export const ORDINARY: Priority = { backgroundThread: undefined, isRealtime: false }

/** Applies the priorities. Returns the reason if real-time priority was refused, and otherwise undefined. */
export function requestPriority(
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
