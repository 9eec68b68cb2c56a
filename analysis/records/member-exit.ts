/** The exit of a member's process that neither a scenario nor the harness ordered, or that was a crash. */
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
  /** It had been told to leave or stop, and crashed instead. Its run keeps its timings. */
  isOnStop: z.literal(true).exactOptional(),
})

export type MemberExit = z.infer<typeof memberExit>
