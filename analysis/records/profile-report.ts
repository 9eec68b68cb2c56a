/** The profile summary in a capture record: time by thread, layer and function. */
import { z } from 'zod'
import { LAYER_NAMES } from './layer-names.ts'
import { count } from './schemas.ts'

const weight = z.number().nonnegative()

const amounts = {
  samples: count,
  /** Samples that were not waiting. Missing in older records. */
  busySamples: count.optional(),
  /** Non-waiting time, in the view's unit. */
  busy: weight,
  waiting: weight,
}

const thread = z.object({ name: z.string(), tid: count.nullable(), ...amounts })

const view = z.object({
  /** The kind of time or memory that samples measure. */
  kind: z.enum(['wall', 'on-cpu', 'off-cpu', 'heap', 'allocations']),
  unit: z.enum(['seconds', 'samples', 'bytes']),
  durationS: weight.nullable(),
  ...amounts,
  /** The busiest first. */
  threads: z.array(thread),
  /** Index in `threads` of the thread that `layers` and `functions` describe; null for all threads. */
  shown: count.nullable(),
  /** Shares of busy time per layer, without and with callees. */
  layers: z.array(z.object({ layer: z.enum(LAYER_NAMES), self: weight, total: weight })),
  /** The hottest functions, by self time. */
  functions: z.array(
    z.object({
      name: z.string(),
      file: z.string(),
      line: count,
      layer: z.enum(LAYER_NAMES),
      self: weight,
      total: weight,
      samples: count,
    }),
  ),
  /** Own functions by share of busy time, including the library and kernel code that they call. */
  ownFunctions: z
    .array(z.object({ name: z.string(), file: z.string(), line: count, share: weight }))
    .optional(),
  /** The share of all threads' busy time that a JIT compiler took. Missing if none was sampled. */
  jitShare: weight.optional(),
  /** Parse errors, with counts. */
  problems: z.array(z.object({ what: z.string(), count })),
})

export const profileReport = z.object({
  frequencyHz: z.number().positive(),
  /** The mean time that one sample stands for. Missing in older records, like the next two. */
  periodS: z.number().positive().optional(),
  /** How many members were profiled together. */
  members: count.optional(),
  /** The probe cycles of those members during the capture; null if unknown. */
  probeCycles: count.nullable().optional(),
  views: z.array(view),
})

export type ProfileReport = z.infer<typeof profileReport>
export type ProfileView = ProfileReport['views'][number]
