/** Moves the threads of another process to real-time priority, and back. */
import { getPriority } from 'node:os'
import {
  SCHED_FIFO,
  SCHED_FLAG_RESET_ON_FORK,
  SCHED_OTHER,
  SCHED_RR,
} from '../../../agent/transport/linux/constants.ts'
import { setScheduling } from '../../../agent/transport/linux/schedule.ts'
import { namesIn, readScheduling, readText } from '../process-info.ts'

const COMPILER_THREAD = /^(?:(?:node-)?V8Worker|C[12] Compiler)/
/** A new thread or process starts at ordinary priority, so none gets real-time priority without being watched. */
const flags = SCHED_FLAG_RESET_ON_FORK

export function threadsOf(pid: number): number[] {
  return namesIn(`/proc/${pid}/task`).map(Number)
}

/** Whether V8 or HotSpot compiles in this thread. V8's also help to collect garbage. */
export function isCompilerThread(tid: number): boolean {
  return COMPILER_THREAD.test(readText(`/proc/${tid}/comm`))
}

/**
 * A thread is `kept` as it is if it has a policy of its own, or if it is nicer than we are. So is a compiler, which works for
 * milliseconds at a time: a thread of equal priority could not preempt it.
 */
export function raiseThread(
  pid: number,
  tid: number,
  priority: number,
): 'raised' | 'kept' | 'refused' {
  const { policy, nice = 0 } = readScheduling(pid, tid) ?? {}
  if (policy !== SCHED_OTHER || nice > getPriority() || isCompilerThread(tid)) return 'kept'
  if (setScheduling(tid, { policy: SCHED_RR, flags, priority })) return 'raised'
  const hasExited = readScheduling(pid, tid) === undefined
  return hasExited ? 'kept' : 'refused'
}

/** Lowers the thread only if it has the policy `from`. */
export function lowerThread(pid: number, tid: number, from = SCHED_RR): void {
  const { policy, nice = 0 } = readScheduling(pid, tid) ?? {}
  // The flag stays, because clearing it needs CAP_SYS_NICE.
  if (policy === from) setScheduling(tid, { flags, nice })
}

export function isRealtime(pid: number, tid: number): boolean {
  const policy = readScheduling(pid, tid)?.policy
  return policy === SCHED_FIFO || policy === SCHED_RR
}

/** The thread's CPU time. Zero if it has exited, or if the kernel does not keep that. */
export function threadTimeS(pid: number, tid: number): number {
  const [usedNs] = readText(`/proc/${pid}/task/${tid}/schedstat`).split(' ')
  return Number(usedNs) / 1e9
}
