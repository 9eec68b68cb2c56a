/** What a capture record keeps of a profile: who was seen how often, and where the time went. */
import { z } from 'zod'
import { LAYER_NAMES } from './layer-names.ts'

const weight = z.number().nonnegative()
const count = z.number().int().nonnegative()

const amounts = {
  samples: count,
  /** Samples that were not waiting. Missing in older records. */
  busySamples: count.optional(),
  /** Not waiting, in the view's unit. */
  busy: weight,
  waiting: weight,
}

const thread = z.object({ name: z.string(), tid: count.nullable(), ...amounts })

const view = z.object({
  /** What a sample means: the clock's, on the CPU, or a time off it. */
  kind: z.enum(['wall', 'on-cpu', 'off-cpu']),
  unit: z.enum(['seconds', 'samples']),
  durationS: weight.nullable(),
  ...amounts,
  /** The busiest first. */
  threads: z.array(thread),
  /** The thread that layers and functions are of, by its place in `threads`; null when nothing was seen. */
  shown: count.nullable(),
  /** Shares of the busy time: in the layer itself, and with what was called from it. */
  layers: z.array(z.object({ layer: z.enum(LAYER_NAMES), self: weight, total: weight })),
  /** The hottest, by self. */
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
  /** What of the capture could not be read. */
  problems: z.array(z.object({ what: z.string(), count })),
})

export const profileReport = z.object({
  frequencyHz: z.number().positive(),
  views: z.array(view),
})

export type ProfileReport = z.infer<typeof profileReport>
export type ProfileView = ProfileReport['views'][number]
