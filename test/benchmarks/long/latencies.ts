/** The latencies that the fake agents report. Each depends only on the cycle number, so it can be recomputed. */

export const AGENTS = 4
/** 24 hours at 400 a second. */
export const CYCLES = 24 * 3600 * 400

const SLOW_SHARE = 0.01
const LOST_SHARE = 2e-6

/** Whole nanoseconds; undefined for a cycle that timed out. */
export function rttNs(cycle: number): number | undefined {
  const luck = chance(cycle, 1)
  if (luck < LOST_SHARE) return undefined
  const usual = 100e3 * Math.exp(0.8 * (chance(cycle, 2) + chance(cycle, 3) - 1))
  return Math.round(luck > 1 - SLOW_SHARE ? usual * (1 + 100 * chance(cycle, 4) ** 4) : usual)
}

export function lagNs(cycle: number): number {
  return Math.round(20e3 + 400e3 * chance(cycle, 5) ** 8)
}

/** A deterministic pseudo-random number in [0, 1), from the finalizer of murmur3. */
function chance(cycle: number, salt: number): number {
  let bits = Math.imul(cycle, 0x9e3779b1) ^ Math.imul(salt, 0x85ebca6b)
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b)
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35)
  return ((bits ^ (bits >>> 16)) >>> 0) / 2 ** 32
}
