/** Generates the ids of runs and captures. They sort by time and name the scenario or tool. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const SUFFIX_CHARS = 4

/** `20261122-193301-steady-4x-ab12`, in UTC. */
export function newRunId(scenario: string, nodes: number, startedAt?: Date): string {
  return newId(`${scenario}-${nodes}x`, startedAt)
}

/** For example `20261122-193301-perf-stat-ab12`. */
export function newId(label: string, startedAt = new Date()): string {
  const [day = '', time = ''] = startedAt.toISOString().split('T')
  const stamp = `${day.replaceAll('-', '')}-${time.slice(0, 8).replaceAll(':', '')}`
  const suffix = Math.floor(Math.random() * 36 ** SUFFIX_CHARS)
    .toString(36)
    .padStart(SUFFIX_CHARS, '0')
  return `${stamp}-${label}-${suffix}`
}

/** Returns the first of `name`, `name-2`, `name-3` and so on that does not exist in any of `folders`. */
export function freeName(name: string, folders: readonly string[]): string {
  const isTaken = (candidate: string) =>
    folders.some((folder) => existsSync(join(folder, candidate)))
  let free = name
  for (let number = 2; isTaken(free); number++) free = `${name}-${number}`
  return free
}
