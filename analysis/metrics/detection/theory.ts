/**
 * The expected time until a crash is first suspected, from the protocol alone. In the SWIM paper, all members pick a
 * random target at the same moment once per period. Here every member probes on its own clock, and cycles through its
 * m = n − 1 targets in an order that is reshuffled every round. Two of its probes of the same target are then g periods
 * apart, with P(g) = (m − |g − m|) / m² for g = 1 … 2m − 1. A crash falls at a random point within such a gap.
 *
 * A probe is known to have failed one probe interval after it began. The network is assumed to deliver instantly, and
 * agents to be healthy, so that none of them extends its timeouts.
 */

export type DetectionTheory = {
  /** Expected time to the first suspicion. */
  readonly firstSuspectS: number
  /** P(first suspicion ≤ t). */
  firstSuspectWithin(seconds: number): number
}

export type DetectionModel = {
  /** The number of members including the one that crashes; at least 2. */
  readonly members: number
  readonly probeIntervalS: number
}

export function detectionTheory({ members, probeIntervalS }: DetectionModel): DetectionTheory {
  const probers = members - 1
  const survival = recurrenceSurvival(probers)
  const firstProbeS = expectedMinimum(survival, probers) * probeIntervalS
  return {
    firstSuspectS: firstProbeS + probeIntervalS,
    firstSuspectWithin: (seconds) =>
      1 - survivalAt(survival, seconds / probeIntervalS - 1) ** probers,
  }
}

/**
 * The probability that one member has not yet probed the crashed one k periods after the crash, for k = 0 … 2m − 1. For
 * gaps g between its probes, this is the sum of P(g > j) over j ≥ k, divided by the mean gap m. It is linear between
 * whole periods.
 */
function recurrenceSurvival(targets: number): Float64Array {
  const longest = 2 * targets - 1
  const survival = new Float64Array(longest + 1)
  let beyond = 0
  for (let k = longest - 1; k >= 0; k -= 1) {
    beyond += (targets - Math.abs(k + 1 - targets)) / targets ** 2
    survival[k] = (survival[k + 1] as number) + beyond / targets
  }
  return survival
}

function survivalAt(survival: Float64Array, periods: number): number {
  if (periods <= 0) return 1
  const whole = Math.floor(periods)
  if (whole >= survival.length - 1) return 0
  const [from, to] = [survival[whole] as number, survival[whole + 1] as number]
  return from + (to - from) * (periods - whole)
}

/**
 * The expected time until any member probes the crashed one: ∫ P(not yet)^m dt, integrated exactly on each linear
 * piece.
 */
function expectedMinimum(survival: Float64Array, probers: number): number {
  let sum = 0
  for (let k = 0; k + 1 < survival.length; k += 1) {
    const [from, to] = [survival[k] as number, survival[k + 1] as number]
    sum += (from ** (probers + 1) - to ** (probers + 1)) / ((probers + 1) * (from - to))
  }
  return sum
}
