/**
 * Measures the offset of CLOCK_REALTIME from CLOCK_MONOTONIC, independently of the code under test. Polling locates the
 * moment when `Date.now()` advances to the next millisecond to within two readings of the monotonic clock.
 */

import { uptime } from 'node:os'

const EDGES = 20
/** The uptime has a resolution of 0.01 s, so smaller differences prove nothing. */
const SUSPENDED_S_MIN = 0.1

/** Observes `count` millisecond boundaries, and uses the one with the smallest error. Takes a millisecond for each. */
export function realtimeAheadNs(count = EDGES): { readonly ns: bigint; readonly errorNs: number } {
  let best = { ns: 0n, errorNs: Number.POSITIVE_INFINITY }
  let beforeLastNs = process.hrtime.bigint()
  let [lastMs, lastNs] = [Date.now(), process.hrtime.bigint()]
  for (let edges = 0; edges < count;) {
    const nowMs = Date.now()
    const nowNs = process.hrtime.bigint()
    if (nowMs === lastMs + 1) {
      edges += 1
      // The millisecond began between the two readings of the wall clock. The thread may be preempted between any two
      // readings, so the bounds are the monotonic times before the first and after the second.
      const errorNs = Number(nowNs - beforeLastNs) / 2
      const edgeNs = (nowNs + beforeLastNs) / 2n
      if (errorNs < best.errorNs) best = { ns: BigInt(nowMs) * 1_000_000n - edgeNs, errorNs }
    }
    ;[beforeLastNs, lastMs, lastNs] = [lastNs, nowMs, nowNs]
  }
  return best
}

/** Whether CLOCK_BOOTTIME, which old versions of bpftrace read, is ahead of CLOCK_MONOTONIC. */
export function wasSuspended(): boolean {
  return uptime() - Number(process.hrtime.bigint()) / 1e9 > SUSPENDED_S_MIN
}
