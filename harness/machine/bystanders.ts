/**
 * Has those stand back who only wait while something is measured: the npx that started us, and ourselves. Both
 * wake up now and then and work for a moment, on several cores when they collect garbage, and a datagram that
 * arrives meanwhile would have to wait. What is done to them is undone at the end, whatever the end is; after
 * a SIGKILL, npx ends, too.
 */
import { SCHED_BATCH, SCHED_OTHER } from '../../agent/transport/linux/constants.ts'
import { comeForward, standBack } from '../../agent/transport/linux/stand-back.ts'
import { startWithin } from './command.ts'
import { isHostProcess } from './host-process.ts'
import { findLauncher } from './launcher.ts'
import {
  isRunning,
  type ProcessInfo,
  readProcess,
  readScheduling,
  readThreads,
} from './process-info.ts'

/** Until it is disposed of. Does nothing where the system has no means for it. */
export function bystandersStandBack(): Disposable {
  if (isHostProcess()) return { [Symbol.dispose]() {} }
  const launcher = findLauncher()
  const undo = [
    ...(launcher === undefined ? [] : [threadsStandBack(launcher)]),
    ...selfStandsBack(),
  ]
  const end = () => {
    process.off('exit', end)
    for (const each of undo.splice(0)) each()
  }
  process.on('exit', end)
  return { [Symbol.dispose]: end }
}

/** A process is like the thread that starts it, and members are to be ordinary: so is our main thread meanwhile. */
function selfStandsBack(): (() => void)[] {
  const { pid } = process
  const self = readProcess(pid)
  const { policy, nice } = readScheduling(pid, pid) ?? {}
  if (self === undefined || policy !== SCHED_OTHER || nice === undefined) return []
  const comeForwardAgain = threadsStandBack(self)
  const startAsBefore = startWithin((start) => {
    comeForward(pid, nice)
    try {
      return start()
    } finally {
      standBack(pid, nice)
    }
  })
  return [startAsBefore, comeForwardAgain]
}

/** Only ordinary threads: what somebody has given another policy keeps it. Returns what undoes it. */
function threadsStandBack(of: ProcessInfo): () => void {
  const own = new Set<number>()
  for (const { tid } of readThreads(of.pid)) {
    const { policy, nice } = readScheduling(of.pid, tid) ?? {}
    const isOrdinary = policy === SCHED_OTHER && nice !== undefined
    if (!isOrdinary || !standBack(tid, nice)) own.add(tid)
  }
  return () => {
    if (!isRunning(of)) return
    // Threads that were started meanwhile are like the one that started them.
    for (const { tid } of readThreads(of.pid)) {
      const { policy, nice } = readScheduling(of.pid, tid) ?? {}
      if (!own.has(tid) && policy === SCHED_BATCH && nice !== undefined) comeForward(tid, nice)
    }
  }
}
