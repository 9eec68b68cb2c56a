/** How many probe cycles a capture covers: the denominator of its per-cycle figures. */
import { z } from 'zod'
import { RTT_SOURCES, rttAssumption } from './round-trip.ts'

/** `estimated`: from the configured probe interval. */
const CYCLE_SOURCES = [...RTT_SOURCES, 'estimated'] as const

export const probeCycles = z.object({
  /** Cycles that the inspected member began during the capture; null if unknown. */
  count: z.number().int().nonnegative().nullable(),
  source: z.enum(CYCLE_SOURCES).nullable(),
  /** Why no probe cycles were counted; null if some were. */
  reason: z.string().nullable(),
  /** What cycles that were inferred from the cluster's packets assume; empty if nothing. */
  rttAssumptions: z.array(rttAssumption).optional(),
})

export type ProbeCycles = z.infer<typeof probeCycles>

export function noCycles(reason: string): ProbeCycles {
  return { count: null, source: null, reason }
}

/** A description of each source, worded to follow a count as in "200 probe cycles, …". */
export const CYCLE_SOURCE_WORDS: Readonly<Record<NonNullable<ProbeCycles['source']>, string>> = {
  events: 'reported by the member',
  log: 'read from its log',
  decoder: 'decoded from packets',
  inferred: 'inferred from packets',
  estimated: 'estimated from the probe interval',
}
