/** A broken API contract that a member reported, or a data race that its runtime detected. */
import { z } from 'zod'
import { stackFrame } from './member-crash.ts'

export const memberViolation = z.object({
  kind: z.enum(['violation', 'race']),
  /** The same in every run and commit. */
  signature: z.string(),
  /** `member`, `atS` and `lines` are those of the first occurrence. */
  member: z.string(),
  atS: z.number(),
  count: z.number().int().nonnegative(),
  lines: z.array(z.string()),
  /** The innermost frames of a race's first access. */
  frames: z.array(stackFrame).exactOptional(),
  /** Only in files of 0.7.0 to 0.15.0: its signatures in earlier releases. */
  formerSignatures: z.array(z.string()).exactOptional(),
})

export type MemberViolation = z.infer<typeof memberViolation>
