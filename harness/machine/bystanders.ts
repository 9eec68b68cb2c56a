/**
 * Deprioritizes the processes that only wait during a measurement: the npx that started the harness, and the harness
 * itself. Both wake occasionally and work briefly, on several cores during garbage collection, which would delay a
 * datagram that arrives meanwhile. Their priority is restored on every kind of exit; after a SIGKILL, npx exits too.
 */
import { SCHED_BATCH, SCHED_OTHER } from '../../agent/transport/linux/constants.ts'
import { setScheduling } from '../../agent/transport/linux/schedule.ts'
import { comeForward, standBack } from '../../agent/transport/linux/stand-back.ts'
import { runCommand, wrapSpawns } from './command.ts'
import { isHostProcess } from './host-process.ts'
import { findLauncher } from './launcher.ts'
import {
  isRunning,
  type ProcessInfo,
  readProcess,
  readScheduling,
  readText,
  readThreads,
} from './process-info.ts'

const SHORTEST_SLICE_NS = 100_000

/** One for each run under way. They share an exit listener, because Node warns of more than ten. */
const pendingRestores = new Set<() => void>()

function restorePending(): void {
  for (const restore of pendingRestores) restore()
}

/** Lowers their priority until the result is disposed of. Does nothing on systems that do not support it. */
export function deprioritizeBystanders(): Disposable {
  if (isHostProcess()) return { [Symbol.dispose]() {} }
  const launcher = findLauncher()
  const restorers = [
    ...(launcher === undefined ? [] : [deprioritizeThreads(launcher)]),
    ...deprioritizeSelf(),
  ]
  const restoreAll = () => {
    pendingRestores.delete(restoreAll)
    if (pendingRestores.size === 0) process.off('exit', restorePending)
    for (const restore of restorers.splice(0)) restore()
  }
  if (pendingRestores.size === 0) process.on('exit', restorePending)
  pendingRestores.add(restoreAll)
  return { [Symbol.dispose]: restoreAll }
}

/**
 * Lets a thread interrupt others when it wakes, on Linux 6.12 and later, until the result is disposed of. It needs no privilege.
 * Without this, a sampler that shares a core with a member runs only after the member has finished the work to be sampled.
 */
export function wakePromptly(tid = process.pid): Disposable | undefined {
  const { policy, nice } = readScheduling(tid, tid) ?? {}
  const isOfHost = tid === process.pid && isHostProcess()
  if (isOfHost || policy !== SCHED_OTHER || nice === undefined) return undefined
  setScheduling(tid, { nice, sliceNs: SHORTEST_SLICE_NS })
  return { [Symbol.dispose]: () => void comeForward(tid, nice) }
}

/**
 * Moves processes to one core for good, if `taskset` is installed. A lower priority would not free the other cores, because
 * the kernel shares them among sessions first, and each member has a session of its own.
 */
export async function confineToOneCore(pids: readonly number[]): Promise<void> {
  const [, core] = /^Cpus_allowed_list:\s*(\d+)/m.exec(readText('/proc/self/status')) ?? []
  if (core === undefined) return
  const confine = (pid: number) => runCommand('taskset', ['-a', '-p', '-c', core, String(pid)])
  await Promise.allSettled(pids.map(confine))
}

/**
 * Deprioritizes the harness. A child inherits its parent thread's policy, and members need the normal policy, so that
 * policy is restored for the duration of each spawn.
 */
function deprioritizeSelf(): (() => void)[] {
  const { pid } = process
  const self = readProcess(pid)
  const { policy, nice } = readScheduling(pid, pid) ?? {}
  if (self === undefined || policy !== SCHED_OTHER || nice === undefined) return []
  const restoreThreads = deprioritizeThreads(self)
  const restoreSpawning = wrapSpawns((start) => {
    comeForward(pid, nice)
    try {
      return start()
    } finally {
      standBack(pid, nice)
    }
  })
  return [restoreSpawning, restoreThreads]
}

/** Deprioritizes a process's threads, except those with a non-default policy. Returns a function that undoes it. */
function deprioritizeThreads(target: ProcessInfo): () => void {
  const unchangedThreads = new Set<number>()
  for (const { tid } of readThreads(target.pid)) {
    const { policy, nice } = readScheduling(target.pid, tid) ?? {}
    const isOrdinary = policy === SCHED_OTHER && nice !== undefined
    if (!isOrdinary || !standBack(tid, nice)) unchangedThreads.add(tid)
  }
  return () => {
    if (!isRunning(target)) return
    // Threads started in the meantime have inherited the lower priority, so they are restored too.
    for (const { tid } of readThreads(target.pid)) {
      const { policy, nice } = readScheduling(target.pid, tid) ?? {}
      if (!unchangedThreads.has(tid) && policy === SCHED_BATCH && nice !== undefined)
        comeForward(tid, nice)
    }
  }
}
