/** Simulates each workload with consecutive seeds, until it has the given number of runs. */
import { runProblem } from '../../../analysis/figures/invalid-runs.ts'
import { simulate } from '../../../harness/library/api.ts'
import { nameOf, optionsOf, type Results, SUBJECTS, type Workload } from './workloads.ts'

export async function measureSimulated(
  workloads: readonly Workload[],
  results: Results,
  runs: number,
  signal: AbortSignal,
): Promise<void> {
  for (let seed = 1; seed <= runs; seed++) {
    for (const workload of workloads.filter((one) => results.count(one) < seed)) {
      const options = optionsOf(workload, seed, results.scratch)
      const implementation = SUBJECTS[workload.library]
      const record = await simulate({ ...options, implementation, runs: 1, signal })
      if (signal.aborted) return
      const problem = runProblem(record)
      if (problem !== undefined) throw new Error(`${nameOf(workload)}: ${problem.message}`)
      results.add(workload, record)
    }
    console.error(`${seed} of ${runs} runs of each workload`)
  }
}
