/**
 * The options that all runs of a measurement share. They are stored, so that a measurement is resumed with
 * the same ones.
 */

import { maskCommand } from '../../machine/credentials.ts'
import type { Jobs } from '../../run/pool/run-pool.ts'
import type { RunOptions } from '../../run/run-options.ts'
import type { ProjectCommands } from '../building/build-project.ts'

export type BlockRunOptions = Omit<
  RunOptions,
  'name' | 'seed' | 'program' | 'report' | 'signal' | 'thresholds' | 'tool'
> & {
  /** Where commits are of a project that nobody here knows. */
  readonly project?: ProjectCommands | undefined
  /** One when left out. */
  readonly jobs?: Jobs | undefined
}

export function isParallel({ jobs = 1 }: Pick<BlockRunOptions, 'jobs'>): boolean {
  return jobs !== 1
}

/** Only the virtual switch counts traffic. */
export function ableToMeasure(
  options: BlockRunOptions,
  metrics: readonly string[] = [],
): BlockRunOptions {
  return metrics.some((id) => id.startsWith('traffic.'))
    ? { ...options, network: 'virtual' }
    : options
}

export type StoredOptions = Readonly<Record<string, unknown>>

/** All but the folders, which may have moved, and credentials in commands. */
export function storedOptions({
  resultsDir: _results,
  tracesDir: _traces,
  ...rest
}: BlockRunOptions): StoredOptions {
  const options = { ...rest, jobs: isParallel(rest) ? rest.jobs : undefined }
  // As it reads back: undefined is not there.
  return JSON.parse(JSON.stringify(options), (_, value: unknown) =>
    typeof value === 'string' ? maskCommand(value) : value,
  ) as StoredOptions
}

/** Stored options under the names of today, so that an older measurement can be gone on with. */
export function renamedOptions({ floor, ...rest }: StoredOptions): StoredOptions {
  return floor === undefined ? rest : { ...rest, bareRtt: floor }
}

/** The names of what differs, each with both values: `nodes: 4, now 8`. */
export function differencesBetween(before: StoredOptions, now: StoredOptions): string[] {
  return [...new Set([...Object.keys(before), ...Object.keys(now)])].flatMap((key) => {
    const [old, young] = [before[key], now[key]]
    // The number of jobs may change, but serial and parallel runs do not mix.
    if (key === 'jobs' && old !== undefined && young !== undefined) return []
    // Options that somebody leaves out are the same as none.
    const [olds, youngs] = [old ?? {}, young ?? {}]
    if (isPlainObject(olds) && isPlainObject(youngs)) return differencesBetween(olds, youngs)
    const [oldText, youngText] = [JSON.stringify(old), JSON.stringify(young)]
    return oldText === youngText ? [] : [`${key}: ${oldText ?? 'none'}, now ${youngText ?? 'none'}`]
  })
}

function isPlainObject(value: unknown): value is StoredOptions {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
