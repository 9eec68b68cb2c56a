/**
 * Keeps members from probing in lockstep. A probe that always follows another runs faster, because the core is awake
 * and the caches are warm. With fixed offsets between members, RTT would depend on those offsets and vary between runs
 * of any length. To verify, make `withOwnInterval` return `protocol` unchanged, and check the standard deviation that
 * `npm run bench -- compare --only resample` prints.
 */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'

/** The clusters of four overlapping blocks take different positions, so that their members are out of step with each other too. */
export type PhasePosition = 0 | 1 | 2 | 3 | 4 | 5 | 6 | 7

/** Four members at 50 ms pass through all their relative phases in about a second. */
const SPREAD_MAX = 0.14
/** By position. Two members whose intervals differ by 1 % pass through all their relative phases in 100 probes. */
const FINE_OFFSETS = [-0.0175, -0.0075, 0.0025, 0.0125, -0.0125, -0.0025, 0.0075, 0.0175] as const
/** Intervals are whole milliseconds, which is too coarse below this. */
const INTERVAL_MS_MIN = 10

/**
 * Returns the settings for the member with this start index. Members get slightly different probe intervals, whose mean is the
 * configured one. In whole milliseconds, clusters still share some of them, and the first member keeps the configured one.
 * A program that `takesFractions` gets a fine offset too, so that no two members of eight clusters have the same interval. Two
 * that did could probe at the same moment throughout a run, and make half of each other's probes slow.
 */
export function withOwnInterval(
  protocol: ProtocolConfig,
  index: number,
  nodes: number,
  position: PhasePosition,
  takesFractions = false,
): ProtocolConfig {
  const { probeIntervalMs, probeTimeoutMs, gossipIntervalMs } = protocol
  const offset = offsetsFor(nodes)[index] ?? 0
  // The fine offsets cancel in pairs of members.
  const hasFineOffset = takesFractions && index < nodes - (nodes % 2)
  const fineOffset = hasFineOffset ? alternatingSign(index) * FINE_OFFSETS[position] : 0
  if ((offset === 0 && !hasFineOffset) || probeIntervalMs < INTERVAL_MS_MIN) return protocol
  const intervalMs =
    probeIntervalMs +
    alternatingSign(position) * Math.round(offset * SPREAD_MAX * probeIntervalMs) +
    fineOffset * probeIntervalMs
  const adjusted = {
    ...protocol,
    probeIntervalMs: intervalMs,
    probeTimeoutMs: Math.min(
      probeTimeoutMs,
      Math.floor((probeTimeoutMs * intervalMs) / probeIntervalMs),
    ),
    ...(gossipIntervalMs <= probeIntervalMs && {
      gossipIntervalMs: Math.min(gossipIntervalMs, intervalMs),
    }),
  }
  return configProblems(adjusted).length > configProblems(protocol).length ? protocol : adjusted
}

function alternatingSign(index: number): number {
  return index % 2 === 0 ? 1 : -1
}

/**
 * Returns an interval offset between −1 and 1 for each member. The first is 0, no two of the others are equal, and
 * their sum is 0.
 */
function offsetsFor(nodes: number): number[] {
  const raw = Array.from({ length: nodes - 1 }, (_, index) => signedStep(index + 1))
  const mean = raw.reduce((sum, one) => sum + one, 0) / raw.length
  const largest = Math.max(1, ...raw.map((one) => Math.abs(one - mean)))
  return [0, ...raw.map((one) => (one - mean) / largest)]
}

/** 1, 2, −3, 4, −5, −6, 7, 8, −9, −10, …: the first three and every four after them sum to 0. */
function signedStep(step: number): number {
  const isNegative = step <= 3 ? step === 3 : step % 4 === 1 || step % 4 === 2
  return isNegative ? -step : step
}
