/** Compares simulated memberlist and foca clusters with real processes, and prints the table of docs/simulation.md. */
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { userCache } from '../../harness/machine/files/user-cache.ts'
import { measureReal } from './agreement/real-half.ts'
import { nameOf, Results, WORKLOADS } from './agreement/workloads.ts'

const { values } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: join(userCache(), 'real-and-simulated') },
    only: { type: 'string', default: '' },
    minutes: { type: 'string', default: '30' },
    clusters: { type: 'string', default: '64' },
  },
})
const workloads = WORKLOADS.filter((workload) => new RegExp(values.only).test(nameOf(workload)))
const stop = new AbortController()
process.once('SIGINT', () => stop.abort())
const budget = { minutes: Number(values.minutes), clustersMax: Number(values.clusters) }
await measureReal(workloads, new Results(values.out, 'real'), budget, stop.signal)
