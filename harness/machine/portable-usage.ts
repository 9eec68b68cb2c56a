/** Reads the CPU time and memory of processes with the pidusage package, on machines without /proc. */
import { createRequire } from 'node:module'

export type PortableUsage = {
  readonly parentPid: number
  /** In steps of 10 ms on macOS. It leaves out children that have exited. */
  readonly cpuS: number
  readonly rssBytes: number
}

type Statistics = { pid: number; ppid: number; ctime: number; memory: number }
type PidUsage = ((pids: number[]) => Promise<Record<string, Statistics | null>>) & { clear(): void }

const require = createRequire(import.meta.url)

/** By pid. A process that has exited is left out. */
export async function readPortableUsage(
  pids: readonly number[],
): Promise<Map<number, PortableUsage>> {
  const pidusage = require('pidusage') as PidUsage
  // It rejects if none of the processes is left.
  const statistics = await pidusage([...pids]).catch(() => ({}))
  // Its history serves a figure that is not used here.
  pidusage.clear()
  return new Map(
    Object.values<Statistics | null>(statistics)
      .filter((one) => one !== null)
      .map(({ pid, ppid, ctime, memory }) => [
        pid,
        { parentPid: ppid, cpuS: ctime / 1000, rssBytes: memory },
      ]),
  )
}
