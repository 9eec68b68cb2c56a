/** The CPU quota of a process's control groups (v1 and v2), and the time lost to it. */
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { controlGroups } from './control-groups.ts'
import { readText } from './process-info.ts'

/** Returns undefined for a file that cannot be read. */
type FileReader = (path: string) => string | undefined

export type CpuQuota = {
  readonly cores: number
  /** Total throttled time so far, summed over CPUs. */
  throttledS(): number | undefined
  /** In how many periods the quota was used up so far. */
  throttledTimes(): number | undefined
}

/** The tightest quota of a process's group and its ancestors; undefined if there is none. */
export function findCpuQuota(
  read: FileReader,
  pid: number | 'self' = 'self',
): CpuQuota | undefined {
  const { version, folders } = controlGroups('cpu', read(`/proc/${pid}/cgroup`) ?? '')
  const quotas = folders.map((folder) => (version === 1 ? quotaV1 : quotaV2)(folder, read))
  return quotas.filter(({ cores }) => cores > 0).sort((a, b) => a.cores - b.cores)[0]
}

/**
 * Whether this process has any quota. Comparing it with `availableParallelism()` would not tell, because under cgroup v2 that
 * function returns the quota.
 */
export function isWithinQuota(): boolean {
  return findCpuQuota(readText) !== undefined
}

/** The number of cores that this process and its children may use. Under a quota it can be a fraction. */
export function usableCores(quota: CpuQuota | undefined): number {
  return Math.min(availableParallelism(), quota?.cores ?? Number.POSITIVE_INFINITY)
}

function quotaV1(folder: string, read: FileReader): CpuQuota {
  const setting = (name: string) => Number(read(join(folder, name)))
  return {
    cores: setting('cpu.cfs_quota_us') / setting('cpu.cfs_period_us'),
    throttledS: () => numberIn(read(join(folder, 'cpu.stat')), /^throttled_time (\d+)/m, 1e9),
    throttledTimes: () => timesIn(folder, read),
  }
}

function quotaV2(folder: string, read: FileReader): CpuQuota {
  const [quota, period] = (read(join(folder, 'cpu.max')) ?? '').split(' ')
  return {
    cores: Number(quota) / Number(period),
    throttledS: () => numberIn(read(join(folder, 'cpu.stat')), /^throttled_usec (\d+)/m, 1e6),
    throttledTimes: () => timesIn(folder, read),
  }
}

function timesIn(folder: string, read: FileReader): number | undefined {
  return numberIn(read(join(folder, 'cpu.stat')), /^nr_throttled (\d+)/m, 1)
}

function numberIn(stat: string | undefined, field: RegExp, divisor: number): number | undefined {
  const digits = field.exec(stat ?? '')?.[1]
  return digits === undefined ? undefined : Number(digits) / divisor
}
