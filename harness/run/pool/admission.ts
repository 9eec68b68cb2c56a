/**
 * Decides whether a pool may start another run. It counts the pool's own CPU use and the delays of its runs, not the
 * machine's utilization: other work matters only if it delays them.
 */

/** The resources that the members of one cluster use together. */
export type Cost = {
  /** Includes the process of the cluster's virtual network, which is nearly idle unless it forwards as a switch. */
  readonly cores: number
  /** The median of `cores` so far, which leaves out start-up and short bursts. */
  readonly typicalCores: number
  readonly rssBytes: number
  readonly startupCpuS: number
}

export type Candidate = {
  readonly nodes: number
  /** Measured on this run or a similar one; undefined if there has been none. */
  readonly cost: Cost | undefined
  readonly isBursty?: boolean | undefined
  /** Set for the built-in agent, whose start-up CPU time is spent loading modules and does not predict later bursts. */
  readonly isOurs?: boolean
  /** Set for a run of the random case, which is worth no more than the next one. */
  readonly isExpendable?: boolean
  /** The most clusters that may run while this one does. */
  readonly clustersMax: number
}

export type Admitted = Candidate & {
  readonly isStarting: boolean
  /** The run was recently delayed by more than half of its delay limit. */
  readonly isStrained: boolean
  readonly ageMs: number
}

export type Capacity = {
  readonly cores: number
  readonly harnessCores: number
  /** The delays of the pool's runs as a share of their limits, from 0 to 1. */
  readonly pressure: number
  /** Unused memory of the machine. */
  readonly availableBytes: number
  /** The memory for all clusters under the cgroup's limit. The cgroup's usage is ignored: it includes the page cache. */
  readonly quotaBytes: number
}

const MIB = 2 ** 20
/** The remaining CPU is reserved for start-ups and bursts of gossip. */
const CPU_SHARE_MAX = 0.6
/** An expendable run that is short of CPU is not repeated, and still shows crashes. So a smaller reserve pays. */
const EXPENDABLE_CPU_SHARE_MAX = 0.75
/** However many cores there are, the harness has one event loop. */
const HARNESS_CORES_MAX = 0.6
const MEMORY_RESERVE_BYTES = 512 * MIB
const NETWORK_PROCESS_BYTES = 80 * MIB
const UNKNOWN_MEMBER_BYTES = 128 * MIB
/** A safety factor for memory: it is measured at start-up, and heaps grow afterwards. */
const MEMORY_GROWTH = 2
/**
 * The cluster size at which heavy packet loss doubles CPU use. Such bursts come long after admission, and are larger in
 * larger clusters.
 */
const BURST_NODES = 32
/**
 * A program that is expensive to start, such as a JVM, is also slow when a fault first runs its cold code. One core is
 * reserved per this many seconds of start-up CPU time.
 */
const STARTUP_CPU_S_PER_CORE = 80
const CHEAP_STARTUP_CPU_S = 1
/** A cluster starts several members at a time. */
const EXPENSIVE_STARTUP_CORES = 4
/**
 * A random run takes about `runS`, and its start, network and record cost `overheadCpuS`. With a factor of 1, the starts would
 * use all cores. The factor is `calmFactor` without delays, and 1 more at this `pressure`. Runs begin to be short of CPU
 * when the pool's mean pressure is about 0.4.
 */
const PACE = { runS: 12, overheadCpuS: 0.6, calmFactor: 0.5, pressure: 0.2 }

export function mayStart(
  next: Candidate,
  running: readonly Admitted[],
  capacity: Capacity,
): boolean {
  if (running.length === 0) return true
  const all = [...running, next]
  if (all.some(({ clustersMax }) => all.length > clustersMax)) return false
  if (running.some(({ cost }) => cost === undefined)) return false
  const isExpendable = all.every((run) => run.isExpendable)
  if (isExpendable ? !isDue(running, capacity) : running.some((run) => run.isStrained)) return false
  const starting = [...running.filter(({ isStarting }) => isStarting), next]
  if (starting.length > 1 && total(starting, startupCores) > capacity.cores) return false
  const cores = capacity.harnessCores + total(all, expectedCores)
  return (
    capacity.harnessCores <= HARNESS_CORES_MAX &&
    cores <= capacity.cores * (isExpendable ? EXPENDABLE_CPU_SHARE_MAX : CPU_SHARE_MAX) &&
    fitsInMemory(next, running, capacity)
  )
}

export function fitsInMemory(
  next: Candidate,
  running: readonly Admitted[],
  { quotaBytes, availableBytes }: Capacity,
): boolean {
  if (running.length === 0) return true
  const starting = [...running.filter(({ isStarting }) => isStarting), next]
  return (
    total([...running, next], expectedBytes) <= quotaBytes &&
    total(starting, expectedBytes) <= availableBytes - MEMORY_RESERVE_BYTES
  )
}

/**
 * Whether the latest starts are long enough ago. A random run is quiet until its faults and loads begin, so the pool's
 * present CPU use says little, and runs that start together have their bursts together. Each start is therefore
 * followed by a gap in proportion to the CPU time that the run will need. The gap widens with the delays of the pool,
 * which also show the load of other programs.
 */
function isDue(running: readonly Admitted[], { cores, pressure }: Capacity): boolean {
  const factor = PACE.calmFactor + (pressure / PACE.pressure) ** 2
  return running.every((run) => {
    const cpuS = PACE.overheadCpuS + PACE.runS * expectedCores(run)
    return run.ageMs / 1000 >= (factor * cpuS) / cores
  })
}

/** An estimate for a cluster of the same program with `ratio` times as many members. */
export function scaleCost(cost: Cost, ratio: number): Cost {
  return {
    cores: ratio * cost.cores,
    typicalCores: ratio * cost.typicalCores,
    rssBytes: ratio * cost.rssBytes,
    startupCpuS: ratio * cost.startupCpuS,
  }
}

function expectedCores({ cost, nodes, isBursty, isOurs }: Candidate): number {
  if (cost === undefined) return 0
  const coldCores = isOurs ? 0 : cost.startupCpuS / STARTUP_CPU_S_PER_CORE
  const lossFactor = isBursty ? 1 + Math.min(1, nodes / BURST_NODES) : 1
  return Math.max(cost.cores, lossFactor * (cost.typicalCores + coldCores))
}

function startupCores({ cost }: Candidate): number {
  return cost !== undefined && cost.startupCpuS <= CHEAP_STARTUP_CPU_S ? 1 : EXPENSIVE_STARTUP_CORES
}

function expectedBytes({ cost, nodes }: Candidate): number {
  return (
    NETWORK_PROCESS_BYTES + (cost ? cost.rssBytes * MEMORY_GROWTH : nodes * UNKNOWN_MEMBER_BYTES)
  )
}

function total(runs: readonly Candidate[], amount: (run: Candidate) => number): number {
  return runs.reduce((sum, run) => sum + amount(run), 0)
}
