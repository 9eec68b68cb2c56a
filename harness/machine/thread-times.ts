/** Reads the scheduler's per-thread counters (schedstat), which have nanosecond resolution. */
import { nowNs } from './now-ns.ts'
import { namesIn, readText } from './process-info.ts'
import { pidsOfTree } from './process-tree.ts'

export type ThreadTimes = {
  /** Time spent running on a CPU. */
  readonly usedS: number
  /** Time spent runnable but waiting for a CPU. */
  readonly waitedS: number
  /** The number of threads, and so of files, that were read. */
  readonly threads: number
}

/** `atS` is when they were read, on CLOCK_MONOTONIC. */
export type TreeTimes = ThreadTimes & { readonly atS: number }

/** The counters of one thread. `slices` is how often it was given a CPU. */
export type Schedule = {
  readonly usedNs: number
  readonly waitedNs: number
  readonly slices: number
}

/** The sum over a process's live threads. Undefined if it has exited, or if the kernel keeps no such counters. */
export function readThreadTimes(pid: number): ThreadTimes | undefined {
  let [usedNs, waitedNs, threads] = [0, 0, 0]
  for (const [, schedule] of readSchedules(pid)) {
    usedNs += schedule.usedNs
    waitedNs += schedule.waitedNs
    threads += 1
  }
  return usedNs === 0 ? undefined : { usedS: usedNs / 1e9, waitedS: waitedNs / 1e9, threads }
}

/** The sum over the process tree whose root is `pid`. */
export function readTreeTimes(pid: number): TreeTimes | undefined {
  const all = pidsOfTree(pid).flatMap((one) => readThreadTimes(one) ?? [])
  if (all.length === 0) return undefined
  const sum = (key: keyof ThreadTimes) => all.reduce((total, times) => total + times[key], 0)
  return {
    usedS: sum('usedS'),
    waitedS: sum('waitedS'),
    threads: sum('threads'),
    atS: nowNs() / 1e9,
  }
}

/** The counters of every thread in the process trees with these roots, by thread id. */
export function readTreeSchedules(pids: readonly number[]): Map<number, Schedule> {
  return new Map(pids.flatMap(pidsOfTree).flatMap(readSchedules))
}

/** The counters of every thread of one process. */
export function readSchedules(pid: number): (readonly [tid: number, Schedule])[] {
  const tasks = `/proc/${pid}/task`
  return namesIn(tasks).flatMap((tid) => {
    const schedule = readSchedule(`${tasks}/${tid}`)
    return schedule === undefined ? [] : [[Number(tid), schedule] as const]
  })
}

/** `folder` is a thread's folder in /proc. Undefined if the thread has just ended, or the kernel does not count. */
export function readSchedule(folder: string): Schedule | undefined {
  const fields = readText(`${folder}/schedstat`).split(' ')
  const [usedNs = 0, waitedNs = 0, slices = 0] = fields.map(Number)
  return usedNs === 0 ? undefined : { usedNs, waitedNs, slices }
}
