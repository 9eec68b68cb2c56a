/**
 * A reporter's health when it raised a suspicion, which shows how reliable the suspicion is. `accusers.jsonl`
 * has one per line. Unknown values are null.
 */
import { z } from 'zod'
import { type ParsedRows, parseJsonLines } from './json-lines.ts'

const accuserState = z.object({
  agent: z.string(),
  /** Seconds since the start of the measurement. */
  atS: z.number(),
  /** The higher of the local health scores reported just before and just after. */
  localHealth: z.number().nullable(),
  /** Garbage collection pauses of the protocol thread between those reports. */
  garbage: z.object({ tookS: z.number(), withinS: z.number() }).nullable(),
  /** Recent CPU time and run-queue wait, summed over the process's threads. */
  cpu: z.object({ usedS: z.number(), waitedS: z.number(), withinS: z.number() }).nullable(),
})

export type AccuserState = z.infer<typeof accuserState>

export function parseAccuserStates(text: string): ParsedRows<AccuserState> {
  return parseJsonLines(text, accuserState)
}
