/** CLOCK_MONOTONIC, which all processes of this machine share. */
export function nowNs(): number {
  return Number(process.hrtime.bigint())
}

/** When CLOCK_MONOTONIC was 0, in nanoseconds since 1970. */
export function monotonicEpochNs(): bigint {
  const now = performance.timeOrigin + performance.now()
  return BigInt(Math.round(now * 1e6)) - process.hrtime.bigint()
}
