/** Compares simulated memberlist and foca clusters with real processes, and prints the table of agreement/README.md. */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { userCache } from '../../harness/machine/files/user-cache.ts'
import { measureReal } from './agreement/real-half.ts'
import { measureSimulated } from './agreement/simulated-half.ts'
import { agreementTable } from './agreement/table.ts'
import { nameOf, Results, WORKLOADS } from './agreement/workloads.ts'

const HELP = `node test/benchmarks/real-and-simulated.ts [real] [simulated] [options]

Measures the named halves, then prints the table of all saved runs. Each run is saved when it ends.

  --out FOLDER   saved runs; after changing a simulator, delete its runs from FOLDER/simulated
  --only REGEX   workloads to include, such as foca or memberlist-8-steady-loss40
  --minutes N    real: how long to add runs for, at least 4 (default 30)
  --clusters N   real: the most clusters at once (default 64)
  --runs N       simulated: runs of each workload, including saved ones (default 20)`

const { values, positionals: halves } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: join(userCache(), 'real-and-simulated') },
    only: { type: 'string', default: '' },
    minutes: { type: 'string', default: '30' },
    clusters: { type: 'string', default: '64' },
    runs: { type: 'string', default: '20' },
    help: { type: 'boolean', default: false },
  },
})
const workloads = WORKLOADS.filter((workload) => new RegExp(values.only).test(nameOf(workload)))
const budget = { minutes: Number(values.minutes), clustersMax: Number(values.clusters) }
const runs = Number(values.runs)
const isValid =
  halves.every((half) => half === 'real' || half === 'simulated') &&
  workloads.length > 0 &&
  budget.minutes >= 4 &&
  Math.min(budget.clustersMax, runs) >= 1

if (values.help) console.log(HELP)
else if (!isValid) {
  console.error(HELP)
  process.exitCode = 2
} else {
  const stop = new AbortController()
  process.once('SIGINT', () => stop.abort())
  const [real, simulated] = [new Results(values.out, 'real'), new Results(values.out, 'simulated')]
  if (halves.includes('real')) await measureReal(workloads, real, budget, stop.signal)
  if (halves.includes('simulated')) await measureSimulated(workloads, simulated, runs, stop.signal)
  console.log(agreementTable(workloads, real, simulated))
}
