/** An exit of a member's process that was a crash, or that neither the scenario nor the harness requested. */
import { z } from 'zod'

export const memberExit = z.object({
  /** The addresses of the members that the process hosted. */
  members: z.array(z.string()),
  code: z.number().int().nullable(),
  signal: z.string().nullable(),
  /** Time since the process started; null in records that did not store it. */
  afterS: z.number().nullable(),
  /** The start of its crash report, or else the end of its output. Secrets are masked. */
  lastLines: z.array(z.string()),
  /** Set if the process crashed after being told to leave or stop. The run's timings remain valid. */
  isOnStop: z.literal(true).exactOptional(),
})

export type MemberExit = z.infer<typeof memberExit>
