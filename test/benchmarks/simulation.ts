/**
 * Measures how much cluster time one CPU second simulates, both idle and after a crash, and how that scales with cluster
 * size: `npm run bench -- simulation`, about two minutes. Sizes are interleaved, so that other load affects all alike.
 */
import { parseArgs } from 'node:util'
import { median } from 'simple-statistics'
import { configFrom } from '../../agent/protocol/presets.ts'
import { seededRandom } from '../../agent/runtime/random.ts'
import { formatCount, formatNumber } from '../../analysis/formatting/format.ts'
import type { Column } from '../../harness/cli/terminal/table.ts'
import { SimulatedCluster } from '../../harness/cluster/simulation/agent/simulated-cluster.ts'
import { ratioOfRounds, shuffled } from './rtt/spread.ts'
import { printTable } from './rtt/targets.ts'
import { measureLibraries } from './simulated-libraries.ts'

const HELP = `npm run bench -- simulation [--sizes N,N] [--rounds N] [--seconds N] [--libraries]

  --sizes N,N   members of each cluster, 100,1000,10000 by default; 100000 take three minutes a round
  --rounds N    how often each size is measured, in turns; 5 by default
  --seconds N   how long each is simulated, first quiet and then with a crash, 60 by default
  --libraries   measure the memberlist and foca simulators against their targets instead (Linux)`

const { values } = parseArgs({
  options: {
    sizes: { type: 'string', default: '100,1000,10000' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '60' },
    libraries: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
})
const COLUMNS: readonly Column[] = [
  { header: 'members', align: 'right' },
  { header: 'member-seconds a CPU second', align: 'right' },
  { header: 'quiet: × real time', align: 'right' },
  { header: '× CPU time', align: 'right' },
  { header: 'a crash: × real time', align: 'right' },
  { header: '× CPU time', align: 'right' },
]
const RATIO_COLUMNS: readonly Column[] = [
  { header: 'CPU for a member-second', align: 'left' },
  { header: 'ratio', align: 'right' },
  { header: '95 %', align: 'left' },
]
const NEVER = new AbortController().signal

/** Wall time, and CPU time on all cores: V8's helper threads collect garbage and compile in parallel. */
type Cost = { readonly clockS: number; readonly cpuS: number }
type Measured = { readonly quiet: Cost; readonly crash: Cost }

async function measure(nodes: number, seconds: number, seed: number): Promise<Measured> {
  const options = { nodes, protocol: configFrom('default'), seed }
  const cluster = new SimulatedCluster(options, () => {})
  const costOf = async (what: () => Promise<unknown>): Promise<Cost> => {
    const [begunMs, begunS] = [performance.now(), cpuS()]
    await what()
    return { clockS: (performance.now() - begunMs) / 1000, cpuS: cpuS() - begunS }
  }
  const quiet = await costOf(() => cluster.wait(1000 * seconds, NEVER))
  const crash = await costOf(async () => {
    const [first = ''] = cluster.addresses
    await cluster.kill(first)
    await cluster.wait(1000 * seconds, NEVER)
    if (!cluster.views.isGoneForAll(first)) throw new Error(`not all ${nodes} know of the crash`)
  })
  return { quiet, crash }
}

/** The CPU time of all threads, so that garbage collection is included. */
function cpuS(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

async function compareSizes(sizes: readonly number[], rounds: number, seconds: number) {
  const measured = new Map(sizes.map((nodes) => [nodes, [] as Measured[]]))
  const random = seededRandom(1, 0)
  // A discarded warm-up run, so that the first measurement does not include JIT compilation.
  await measure(Math.min(...sizes), seconds, 0)
  for (let round = 1; round <= rounds; round++) {
    for (const nodes of shuffled(sizes, random)) {
      console.error(`round ${round} of ${rounds}: ${formatCount(nodes)} members`)
      measured.get(nodes)?.push(await measure(nodes, seconds, round))
    }
  }
  const rows = [...measured].map(([nodes, own]) => {
    const speedOf = (timeS: (one: Measured) => number) => seconds / median(own.map(timeS))
    const speeds = [
      speedOf(({ quiet }) => quiet.clockS),
      speedOf(({ quiet }) => quiet.cpuS),
      speedOf(({ crash }) => crash.clockS),
      speedOf(({ crash }) => crash.cpuS),
    ] as const
    return [formatCount(nodes), formatCount(nodes * speeds[1]), ...speeds.map(formatNumber)]
  })
  printTable(COLUMNS, rows)
  const [[smallest, least], ...larger] = [...measured] as [[number, Measured[]]]
  const costs = (nodes: number, own: readonly Measured[]) =>
    own.map(({ quiet }) => quiet.cpuS / nodes)
  printTable(
    RATIO_COLUMNS,
    (larger as [number, Measured[]][]).map(([nodes, own]) => {
      const { value, interval } = ratioOfRounds(costs(nodes, own), costs(smallest, least))
      const what = `${formatCount(nodes)} / ${formatCount(smallest)} members`
      return [what, formatNumber(value), interval?.map(formatNumber).join(' … ') ?? '']
    }),
  )
}

const sizes = values.sizes.split(',').map(Number)
const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)]
if (values.help) console.log(HELP)
else if (!sizes.every((size) => size >= 2) || !(rounds >= 1 && seconds > 0)) {
  console.error(HELP)
  process.exitCode = 2
} else if (values.libraries) await measureLibraries(rounds, seconds)
else
  await compareSizes(
    sizes.toSorted((one, other) => one - other),
    rounds,
    seconds,
  )
