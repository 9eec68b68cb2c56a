/** The deadlines and observation periods of a check, in seconds. They scale with the declared guarantees. */
import { z } from 'zod'
import type { Guarantees } from '../conformance/guarantees.ts'
import { clamp } from '../statistics/clamp.ts'

export const limits = z.object({
  detectionS: z.number(),
  repairS: z.number(),
  /** Null if undeclared; `short-pause` then derives it from a measured detection. */
  toleratedOutageS: z.number().nullable(),
  /** Null if departed members are kept for longer than a case can wait. */
  retentionS: z.number().nullable(),
  /** How long a condition must hold before a wait ends. */
  settleS: z.number(),
  /** A period long enough to include all routine traffic. */
  trafficWindowS: z.number(),
  /** A member that keeps sending more than this is flooding, whatever its baseline. */
  floodPacketsPerS: z.number(),
  /**
   * Whether the implementation is exempt from the `crash` case. If not, an undetected crash or a resurrected member
   * fails every case, even an exempt one.
   */
  isCrashExempt: z.boolean().default(false),
  /**
   * Whether members are told to leave by a signal. Exit codes after a signal vary too much between programs to check.
   */
  leavesBySignal: z.boolean().default(false),
})

export type Limits = Readonly<z.infer<typeof limits>>

export type StatedGuarantees = Omit<Guarantees, 'toleratedOutageMs'> & {
  readonly toleratedOutageMs: number | undefined
}

const SETTLE_S = { min: 1, max: 5 }
const TRAFFIC_WINDOW_S = { min: 2, max: 120 }
const RETENTION_S_MAX = 300
const FLOOD_PACKETS_PER_S = 1000
const FLOOD_PACKETS_PER_PROBE = 50

export function limitsOf(
  guarantees: StatedGuarantees,
  probeIntervalMs: number,
  leavesBySignal = false,
): Limits {
  const { detectionMs, repairMs, toleratedOutageMs, syncIntervalMs = 0 } = guarantees
  const retentionS = (guarantees.retentionMs ?? Number.POSITIVE_INFINITY) / 1000
  const settleS = clamp(detectionMs / 4000, SETTLE_S)
  return {
    detectionS: detectionMs / 1000,
    repairS: repairMs / 1000,
    toleratedOutageS: toleratedOutageMs === undefined ? null : toleratedOutageMs / 1000,
    retentionS: retentionS > RETENTION_S_MAX ? null : retentionS,
    settleS,
    trafficWindowS: clamp(Math.max(settleS, syncIntervalMs / 1000), TRAFFIC_WINDOW_S),
    floodPacketsPerS: Math.max(
      FLOOD_PACKETS_PER_S,
      (FLOOD_PACKETS_PER_PROBE * 1000) / probeIntervalMs,
    ),
    isCrashExempt: guarantees.notGuaranteed?.crash !== undefined,
    leavesBySignal,
  }
}
