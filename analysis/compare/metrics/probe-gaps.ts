/**
 * Removes the part of a run's median RTT that is due to the other clusters of its round.
 *
 * A probe is faster if it closely follows another, because the core is awake and the caches are warm. A member with a fixed interval
 * keeps its gap to the other clusters' probes for a whole run, so a longer run does not average that out. Each RTT is therefore divided
 * by what is usual after its gap, with one curve for both sides. A cluster's own earlier probes do not count, because its bursts are
 * part of the program's behaviour. To check: `npm run bench -- compare --subject fixed` prints the scatter of the blocks with and without this.
 */
import { median, sum } from 'simple-statistics'

/** One run's answered probes. The times of all runs are on one clock. */
export type ProbedRun = {
  readonly side: string
  readonly block: number
  readonly probes: readonly { readonly sentS: number; readonly rttS: number }[]
}

/** `excess` is the log ratio of the RTT to the median of its side, so that a difference between the sides does not enter the curve. */
type Probe = { readonly run: ProbedRun; readonly logGap: number; readonly excess: number }
type Knot = Omit<Probe, 'run'>

/** With RTTs that spread by 30 %, the median of this many is known to 3 %, which is small beside a curve that spans 30 %. */
const PROBES_PER_KNOT = 150
/** More knots did not lower the scatter further, and two cannot follow the bend of the curve. */
const KNOTS = { min: 3, max: 10 }
/**
 * The curves must shrink the probes' deviations to this share. If members probe seconds apart, their gaps predict nothing, and a
 * curve would only add its own noise. A slow probe counts as no more than a doubled RTT.
 */
const DEVIATION = { shareMax: 0.98, capped: Math.LN2 }
/** Keeps the logarithm finite for probes with the same timestamp. */
const GAP_S_MIN = 1e-6

/**
 * For each run, the ratio of its median RTT to the adjusted one. Empty if the gaps predict too little, or there are too few probes. A block's curve
 * is fitted to the other blocks alone. It would otherwise absorb some of the block's own noise, and make the interval too narrow.
 */
export function gapFactors(runs: readonly ProbedRun[]): Map<ProbedRun, number> {
  const probes = withGaps(runs).sort((one, other) => one.logGap - other.logGap)
  const factors = new Map<ProbedRun, number>()
  const deviation = { measured: 0, adjusted: 0 }
  for (const [block, ofBlock] of Map.groupBy(probes, ({ run }) => run.block)) {
    const knots = knotsOf(probes.filter(({ run }) => run.block !== block))
    if (knots.length < KNOTS.min) continue
    for (const [run, own] of Map.groupBy(ofBlock, (probe) => probe.run)) {
      const measured = own.map(({ excess }) => excess)
      const adjusted = own.map(({ excess, logGap }) => excess - usualAt(knots, logGap))
      factors.set(run, Math.exp(median(measured) - median(adjusted)))
      deviation.measured += deviationOf(measured)
      deviation.adjusted += deviationOf(adjusted)
    }
  }
  return deviation.adjusted < DEVIATION.shareMax * deviation.measured ? factors : new Map()
}

function deviationOf(excesses: readonly number[]): number {
  return sum(excesses.map((excess) => Math.min(DEVIATION.capped, Math.abs(excess))))
}

/** Leaves out the first probes, which follow no other cluster's. */
function withGaps(runs: readonly ProbedRun[]): Probe[] {
  const all = runs
    .flatMap((run) => run.probes.map(({ sentS, rttS }) => ({ run, sentS, rttS })))
    .filter(({ rttS }) => rttS > 0)
    .sort((one, other) => one.sentS - other.sentS)
  const sideMedians = new Map<string, number>()
  for (const [side, ofSide] of Map.groupBy(all, ({ run }) => run.side))
    sideMedians.set(side, median(ofSide.map(({ rttS }) => rttS)))
  let foreignS: number | undefined
  return all.flatMap(({ run, sentS, rttS }, index) => {
    const previous = all[index - 1]
    if (previous !== undefined && previous.run !== run) foreignS = previous.sentS
    if (foreignS === undefined) return []
    const logGap = Math.log(Math.max(GAP_S_MIN, sentS - foreignS))
    return { run, logGap, excess: Math.log(rttS / (sideMedians.get(run.side) ?? rttS)) }
  })
}

/** The medians of equally large groups of `probes`, which are in the order of their gaps. */
function knotsOf(probes: readonly Probe[]): Knot[] {
  const count = Math.min(KNOTS.max, Math.floor(probes.length / PROBES_PER_KNOT))
  const startOf = (index: number): number => Math.floor((index * probes.length) / count)
  return Array.from({ length: count }, (_, index) => {
    const group = probes.slice(startOf(index), startOf(index + 1))
    return {
      logGap: median(group.map(({ logGap }) => logGap)),
      excess: median(group.map(({ excess }) => excess)),
    }
  })
}

/** Linear between the knots, and level beyond them. */
function usualAt(knots: readonly Knot[], logGap: number): number {
  const before = knots.findLast((knot) => knot.logGap <= logGap)
  const after = knots.find((knot) => knot.logGap > logGap)
  if (before === undefined || after === undefined) return (before ?? after)?.excess ?? 0
  const share = (logGap - before.logGap) / (after.logGap - before.logGap)
  return before.excess + share * (after.excess - before.excess)
}
