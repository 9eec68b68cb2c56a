/** The distinct scheduling policies of a process's threads, sorted: 0 is SCHED_OTHER, and 3 is SCHED_BATCH. */
import { readScheduling, readThreads } from '../../harness/machine/process-info.ts'

export function policiesOf(pid: number): number[] {
  const policies = readThreads(pid).flatMap(({ tid }) => readScheduling(pid, tid)?.policy ?? [])
  return [...new Set(policies)].sort()
}
