/** What the kernel's scheduler counts of threads, to the nanosecond. */
import { readdirSync, readFileSync } from 'node:fs'
import { pidsOfTree } from './process-tree.ts'

export type ThreadTimes = {
  /** On a CPU. */
  readonly usedS: number
  /** With work to do, but without a CPU. */
  readonly waitedS: number
  /** How many files it took to find out. */
  readonly threads: number
}

/** Of all threads of a process that still run, together. Undefined when it is gone, or where this is not counted. */
export function readThreadTimes(pid: number): ThreadTimes | undefined {
  const tasks = `/proc/${pid}/task`
  let [usedNs, waitedNs, threads] = [0, 0, 0]
  try {
    for (const tid of readdirSync(tasks)) {
      const [used, waited] = readSchedule(`${tasks}/${tid}/schedstat`)
      usedNs += used
      waitedNs += waited
      threads += 1
    }
  } catch {
    return undefined
  }
  // Whoever runs has been on a CPU: a kernel that does not count says zero.
  return usedNs === 0 ? undefined : { usedS: usedNs / 1e9, waitedS: waitedNs / 1e9, threads }
}

/** The sum over the process tree whose root is `pid`. */
export function readTreeTimes(pid: number): ThreadTimes | undefined {
  const all = pidsOfTree(pid).flatMap((one) => readThreadTimes(one) ?? [])
  if (all.length === 0) return undefined
  const sum = (key: keyof ThreadTimes) => all.reduce((total, times) => total + times[key], 0)
  return { usedS: sum('usedS'), waitedS: sum('waitedS'), threads: sum('threads') }
}

/** Zeros for a thread that has just ended. */
function readSchedule(path: string): readonly [usedNs: number, waitedNs: number] {
  try {
    const [used, waited] = readFileSync(path, 'utf8').split(' ')
    return [Number(used), Number(waited)]
  } catch {
    return [0, 0]
  }
}
