/** Simulates each workload with consecutive seeds, until it has the given number of runs. */
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { openSimulated } from '../../../harness/cluster/simulation/library/simulated-subject.ts'
import { readEnvironment } from '../../../harness/machine/environment.ts'
import { workloadFrom } from '../../../harness/run/options/scenario.ts'
import { buildRecord } from '../../../harness/run/record/build-record.ts'
import { performSimulated } from '../../../harness/run/simulation/simulate-run.ts'
import { shortRun } from '../../support/short-run.ts'
import { nameOf, optionsOf, type Results, SUBJECTS, type Workload } from './workloads.ts'

export async function measureSimulated(
  workloads: readonly Workload[],
  results: Results,
  runs: number,
  signal: AbortSignal,
): Promise<void> {
  const environment = await readEnvironment()
  for (let seed = 1; seed <= runs; seed++) {
    for (const workload of workloads.filter((one) => results.count(one) < seed)) {
      const values = {
        loss: undefined,
        delay: undefined,
        ...optionsOf(workload, seed, results.scratch),
      }
      const { run } = await openSimulated(SUBJECTS[workload.library], {
        nodes: workload.nodes,
        note: console.error,
      })
      const options = shortRun(results.scratch, {
        ...(await workloadFrom(values)),
        ...run,
        seed,
        signal,
      })
      const facts = await performSimulated({ ...options, name: nameOf(workload) }, environment)
      if (signal.aborted) return
      const record = await buildRecord(facts)
      const problem = useOfRun(record, 'sweep').problem
      if (problem !== undefined) throw new Error(`${nameOf(workload)}: ${problem.message}`)
      results.add(workload, record)
    }
    console.error(`${seed} of ${runs} runs of each workload`)
  }
}
