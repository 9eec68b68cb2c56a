/** `record.errors`: the warnings and errors that members logged, grouped by signature. */
import { z } from 'zod'

export const memberError = z.object({
  /** The message without its time, numbers, addresses and names. */
  signature: z.string(),
  /** `unknown`: a line on stderr with neither a level nor the wording of an error. */
  level: z.enum(['error', 'warn', 'unknown']),
  /** The line has no level, and is only worded like an error. It is mentioned, but never counts as a failure. */
  isGuessed: z.literal(true).exactOptional(),
  count: z.number().int().nonnegative(),
  /** The first members that logged it. */
  members: z.array(z.string()),
  /** Its first occurrence. Secrets are masked. */
  example: z.string(),
  /** Only in files of 0.7.0 to 0.15.0: its signatures in earlier releases. */
  formerSignatures: z.array(z.string()).exactOptional(),
})

export type MemberError = z.infer<typeof memberError>
