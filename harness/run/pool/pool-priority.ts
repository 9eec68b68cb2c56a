/**
 * Raises the priority of the one thread that timestamps the events and injects the faults of all clusters in a pool.
 * At ordinary priority, a CPU burst in one cluster delays that thread enough to invalidate every run.
 */
import { availableParallelism } from 'node:os'
import {
  SCHED_FIFO,
  SCHED_FLAG_RESET_ON_FORK,
  SCHED_OTHER,
} from '../../../agent/transport/linux/constants.ts'
import { type Scheduling, setScheduling } from '../../../agent/transport/linux/schedule.ts'
import { isHostProcess } from '../../machine/host-process.ts'
import { readScheduling } from '../../machine/process-info.ts'

/** The lowest real-time priority, as for the virtual switches. Child processes do not inherit it. */
const REALTIME: Scheduling = { policy: SCHED_FIFO, flags: SCHED_FLAG_RESET_ON_FORK, priority: 1 }

/** The number of results that have not been disposed of. */
let holders = 0

/**
 * Gives the main thread real-time priority until every result is disposed of. Does nothing without the privilege, in a
 * program that uses swimbench as a library, if the user has set a policy or a nice value, or on a single core, where it
 * would stall the members.
 */
export function raisePriority(): Disposable | undefined {
  if (holders === 0 && !(mayRaise() && setScheduling(process.pid, REALTIME))) return undefined
  holders++
  return {
    [Symbol.dispose]() {
      if (--holders > 0 || setScheduling(process.pid, {})) return
      // Without CAP_SYS_NICE, a thread cannot clear SCHED_FLAG_RESET_ON_FORK, so the second attempt keeps that flag.
      setScheduling(process.pid, { flags: SCHED_FLAG_RESET_ON_FORK })
    },
  }
}

function mayRaise(): boolean {
  const original = readScheduling(process.pid, process.pid)
  const isOrdinary = original?.policy === SCHED_OTHER && original.nice === 0
  return isOrdinary && !isHostProcess() && availableParallelism() > 1
}
