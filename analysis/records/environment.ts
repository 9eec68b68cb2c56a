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
  .object({ sha: z.string(), dirty: z.boolean(), ref: z.string().nullable() })
  .nullable()

export type Environment = z.infer<typeof environment>
