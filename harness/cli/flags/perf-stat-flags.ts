/** The flags of `perf-stat`, and what they mean together. */
import type { Interfaces } from '@oclif/core'
import type { PerfStatOptions } from '../../inspect/perf-stat/record-perf-stat.ts'
import type { TargetRequest } from '../../inspect/target/target.ts'
import {
  busyClusterFlags,
  captureFlags,
  captureOptionsFrom,
  targetOrClusterFrom,
} from './capture-flags.ts'

const { open: _, ...flags } = captureFlags
export const perfStatFlags = { ...flags, ...busyClusterFlags }

export function perfStatOptionsFrom(
  flags: Interfaces.InferredFlags<typeof perfStatFlags>,
  request: TargetRequest,
  signal: AbortSignal,
): PerfStatOptions {
  return {
    ...targetOrClusterFrom(flags, request, 'perf-stat :9010'),
    hasControl: flags.control,
    ...captureOptionsFrom(flags, signal),
  }
}
