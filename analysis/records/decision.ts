/** What a result stores of its judgement. Reports and exit codes read it, and never recompute it. */
import { z } from 'zod'
import { readonlyObject } from './schemas.ts'

export const decisionFields = {
  /** `good` is ✓: no action is needed. `attention` is !: usable with care. `bad` is ✗: a failure. */
  mark: z.enum(['good', 'attention', 'bad']),
  sentence: z.string(),
  /** For each value of `--fail-on`, and under `none` without the flag. */
  exitCodes: z.record(z.string(), z.number().int()),
}

export const decision = readonlyObject(decisionFields)

export type Decision = z.infer<typeof decision>
