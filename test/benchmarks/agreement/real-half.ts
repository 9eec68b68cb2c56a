/** Runs as many real clusters at once as the machine can handle, and keeps the runs that were not short of CPU. */
import { randomInt } from 'node:crypto'
import { setMaxListeners } from 'node:events'
import { type RunUse, useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { judgeCpuDelay } from '../../../analysis/metrics/cpu-shortage.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { messageOf } from '../../../harness/machine/errors.ts'
import { planRun } from '../../../harness/run/perform-run.ts'
import { RunMonitor } from '../../../harness/run/pool/run-monitor.ts'
import { RunQueue } from '../../../harness/run/pool/run-queue.ts'
import { recordRun } from '../../../harness/run/run.ts'
import type { RunOptions } from '../../../harness/run/run-options.ts'
import {
  DURATION_MS,
  nameOf,
  optionsOf,
  type Results,
  SUBJECTS,
  WARMUP_MS,
  type Workload,
} from './workloads.ts'

type Budget = { readonly minutes: number; readonly clustersMax: number }

/** The length of a run, including start-up and a last crash that outlasts the duration. */
const RUN_MS = WARMUP_MS + DURATION_MS + 20_000
const HARNESS_STALL_S_MAX = 3
const SILENT = { progress() {}, note() {} }

export async function measureReal(
  workloads: readonly Workload[],
  results: Results,
  { minutes, clustersMax }: Budget,
  signal: AbortSignal,
): Promise<void> {
  setMaxListeners(0, signal)
  const lastStartMs = performance.now() + 60_000 * minutes - RUN_MS
  const tooLate = AbortSignal.timeout(Math.max(0, Math.round(60_000 * minutes - RUN_MS)))
  const admission = AbortSignal.any([signal, tooLate])
  const session = { signal, isLive: false, note() {} }
  const plans = new Map<Workload, RunOptions>()
  for (const workload of workloads) {
    const input = { ...optionsOf(workload, 0, results.scratch), spans: false, bareRtt: false }
    plans.set(workload, await planRun(SUBJECTS[workload.library], input, session))
  }
  const counts = new Map(workloads.map((workload) => [workload, results.count(workload)]))
  const countOf = (workload: Workload) => counts.get(workload) ?? 0
  const need = (workload: Workload) => countOf(workload) / weightOf(workload)
  using queue = new RunQueue()
  const running: Promise<void>[] = []
  while (performance.now() < lastStartMs && !admission.aborted) {
    const workload = workloads.reduce((one, other) => (need(other) < need(one) ? other : one))
    const seed = randomInt(2 ** 32 - 1)
    const name = `${nameOf(workload)}-${seed}`
    const options = { ...(plans.get(workload) as RunOptions), seed, name, report: false }
    const monitor = new RunMonitor(options, true)
    const entry = { monitor, clustersMax, isRepeat: false }
    const place = await queue
      .enter({ ...entry, options: { ...options, signal: admission } })
      .catch(() => undefined)
    if (place === undefined) break
    counts.set(workload, countOf(workload) + 1)
    console.error(`${name}: started, ${queue.running} running`)
    const run = async () => {
      using _place = place
      using _monitor = monitor
      const record = await recordRun(options, SILENT, monitor)
      const problem = problemOf(record)
      if (problem !== undefined) throw new Error(problem.message)
      results.add(workload, record)
      console.error(`${name}: kept`)
    }
    running.push(
      run().catch((error) => {
        // Half a run, so that a workload that always fails cannot crowd out the others.
        counts.set(workload, countOf(workload) - 0.5)
        console.error(`${name}: discarded: ${messageOf(error)}`)
      }),
    )
  }
  await Promise.all(running)
}

/**
 * Writing one large record stalls the harness for all clusters. That delays no member, only timestamps: a stall of 3 s
 * adds 0.03 s to a run's mean detection time, on average. The limits for members and the switch are the usual ones.
 */
export function problemOf(record: RunRecord): RunUse['problem'] {
  if (record.cpuDelay === undefined) return useOfRun(record, 'sweep').problem
  const { delays, limits } = record.cpuDelay
  const cpuDelay = judgeCpuDelay(delays, { ...limits, harnessPeakS: HARNESS_STALL_S_MAX })
  return useOfRun({ ...record, cpuDelay }, 'sweep').problem
}

/** A workload's share of the runs. Idle traffic hardly varies; detection under loss and rare false deaths do. */
function weightOf({ library, nodes, loss, scenario }: Workload): number {
  if (scenario === 'steady' && loss === 0) return 0.6
  if (scenario === 'steady') return library === 'memberlist' && nodes < 32 ? 2.5 : 1
  return loss > 0 ? 2.5 : 1.7
}
