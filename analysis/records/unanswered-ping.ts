/**
 * A ping that was not acknowledged in time, with the outcome of each related packet. Requires visibility of all
 * packets. `unanswered.jsonl` has one per line.
 */
import { z } from 'zod'
import { type ParsedRows, parseJsonLines } from './json-lines.ts'

const hop = z.object({
  /** Seconds since the start of the measurement. */
  sentAtS: z.number(),
  /** Null if the packet was lost. */
  arrivedAtS: z.number().nullable(),
})

const unansweredPing = z.object({
  agent: z.string(),
  target: z.string(),
  ping: hop,
  /** The target's late or lost ack; null if it sent none. */
  answer: hop.nullable(),
  /** Members asked to probe the target indirectly. */
  relays: z.array(
    z.object({
      relay: z.string(),
      request: hop,
      /** The relay's ping and the target's ack to it. */
      ping: hop.nullable(),
      answer: hop.nullable(),
      /** The relay's final ack or nack. */
      word: hop.extend({ kind: z.enum(['ack', 'nack']) }).nullable(),
    }),
  ),
})

export type Hop = z.infer<typeof hop>
export type UnansweredPing = z.infer<typeof unansweredPing>

export function parseUnanswered(text: string): ParsedRows<UnansweredPing> {
  return parseJsonLines(text, unansweredPing)
}
