/** The backends that perform one attempt at a trial: clusters of processes, or simulations in worker threads. */

import { availableParallelism } from 'node:os'
import { judgeCpuDelay } from '../../../analysis/metrics/cpu-shortage.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { isolatedNetwork, mustTakeTurns } from '../../cluster/recipe/choose-network.ts'
import { readEnvironment } from '../../machine/environment.ts'
import type { Jobs } from '../../run/options/common.ts'
import { raisePriority } from '../../run/pool/pool-priority.ts'
import { RunMonitor } from '../../run/pool/run-monitor.ts'
import { RunQueue } from '../../run/pool/run-queue.ts'
import { recordRun } from '../../run/run.ts'
import type { RunObserver, RunOptions } from '../../run/run-options.ts'
import { Simulator } from '../../run/simulation/simulator.ts'

export interface Executor extends AsyncDisposable {
  /** The most attempts that can be under way at once. */
  readonly width: number
  /** Leaves the record on disk. `rejected` is the previous attempt at the same trial. */
  run(
    options: RunOptions & { readonly name: string },
    observer: RunObserver,
    rejected?: RunRecord,
  ): Promise<RunRecord>
}

/** The limit for `--jobs auto`, because a single event loop reads the output of all clusters. */
const AUTO_CLUSTERS_MAX = 32
/** Baselines and spans only serve RTT metrics, which parallel runs do not have. */
const PARALLEL_OPTIONS = { bareRtt: false, spans: false } as const

function parallelOptions({ network, program }: RunOptions): Partial<RunOptions> {
  return { ...PARALLEL_OPTIONS, ...isolatedNetwork([program], network) }
}

/** Starts each cluster when the machine has room for it. With one job, records keep their RTT and CPU metrics. */
export function clusterExecutor(jobs: Jobs = 1, record = recordRun): Executor {
  const width = jobs === 'auto' ? AUTO_CLUSTERS_MAX : jobs
  const isParallel = width > 1
  const isMonitored = isParallel || process.env['SWIMBENCH_CPU_CHECK'] !== 'off'
  const resources = new DisposableStack()
  const queue = resources.use(new RunQueue())
  if (isParallel) resources.use(raisePriority())
  return {
    width,
    async run(trialOptions, observer, rejected) {
      const options = { ...trialOptions, ...(isParallel && parallelOptions(trialOptions)) }
      const isAlone = isParallel && (await mustTakeTurns([options.program], options.basePort))
      const clustersMax = isAlone ? 1 : (clustersForRepeat(rejected) ?? width)
      using monitor = new RunMonitor(options, isParallel)
      const isRepeat = rejected !== undefined
      using _queueSlot = await queue.enter({ options, monitor, clustersMax, isRepeat })
      return await record(options, observer, isMonitored ? monitor : undefined)
    },
    [Symbol.asyncDispose]: async () => resources.dispose(),
  }
}

/**
 * A run whose own processes were short of CPU is repeated among a quarter fewer clusters. A stall of the hypervisor or of
 * the harness spoils every run at once, and fewer clusters would not prevent it.
 */
function clustersForRepeat(rejected: RunRecord | undefined): number | undefined {
  const { cpuDelay, parallel } = rejected ?? {}
  if (!cpuDelay?.isShort || parallel === undefined) return undefined
  const sources = cpuDelay.delays
    .filter((delay) => judgeCpuDelay([delay], cpuDelay.limits).isShort)
    .map(({ source }) => source)
  if (sources.includes('steal') || sources.every((source) => source === 'harness')) return undefined
  return Math.max(1, Math.floor(0.75 * parallel.clusters))
}

/** Runs simulations in worker threads, with at most one thread per core. Threads start on demand. */
export async function simulationExecutor(): Promise<Executor> {
  const environment = await readEnvironment()
  const threads = new AsyncDisposableStack()
  const idleThreads: Simulator[] = []
  return {
    width: availableParallelism(),
    async run(options, observer) {
      const thread = idleThreads.pop() ?? threads.use(new Simulator(environment))
      const record = await thread.run(options, options.simulator && observer)
      idleThreads.push(thread)
      return record
    },
    [Symbol.asyncDispose]: () => threads.disposeAsync(),
  }
}
