/** The machine, tools and commit of a measurement. */
import { z } from 'zod'
import { count } from './schemas.ts'

export const environment = z.object({
  host: z.string(),
  platform: z.string(),
  kernel: z.string(),
  arch: z.string(),
  cpuModel: z.string(),
  cores: count,
  memoryBytes: count,
  governor: z.string().nullable(),
  clockSource: z.string().nullable(),
  virtualization: z.string().nullable(),
  /** One-minute load average at the start of the run. */
  loadAverage1m: z.number(),
  node: z.string(),
  v8: z.string(),
  swimbench: z.string(),
  /** Version by tool name; null where it is not installed. */
  tools: z.record(z.string(), z.string().nullable()),
})

/** Null where there is no checkout. */
export const commit = z
  .object({
    sha: z.string(),
    dirty: z.boolean(),
    ref: z.string().nullable(),
    /** A digest of the uncommitted changes. Absent if there are none, and before version 0.11.0. */
    changes: z.string().optional(),
  })
  .nullable()

export type Environment = z.infer<typeof environment>

type Commit = z.infer<typeof commit>

/** Whether both are known to be the same commit with the same uncommitted changes. */
export function haveSameContent(one: Commit, other: Commit): boolean {
  if (!one || one.sha !== other?.sha || one.dirty !== other.dirty) return false
  return !one.dirty || (one.changes !== undefined && one.changes === other.changes)
}
