/**
 * Compares detection times of the built-in agent, simulated and as real processes, at several sizes.
 * `npm run bench -- agreement/own-agent`, three minutes on an idle machine.
 */
import { parseArgs } from 'node:util'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import { estimateMean } from '../../../analysis/statistics/student-t.ts'
import { recordRun } from '../../../harness/run/run.ts'
import type { RunOptions } from '../../../harness/run/run-options.ts'
import { performSimulated } from '../../../harness/run/simulation/simulate-run.ts'
import { shortRun } from '../../support/short-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { printTable } from '../rtt/targets.ts'

const { values } = parseArgs({
  options: {
    nodes: { type: 'string', default: '8,30' },
    crashes: { type: 'string', default: '24' },
    clusters: { type: 'string', default: '4' },
  },
})
const [crashes, clusters] = [Number(values.crashes), Number(values.clusters)]
/** Simulated clusters are cheap, so there are enough that nearly all sampling error comes from the real ones. */
const SIMULATED_CLUSTERS = 60
const MARGIN = 0.1
const TIMES = {
  'the first verdict': 'firstDeadS',
  "the last survivor's": 'allDeadS',
} as const

let freePort = 12_000

type Crash = RunRecord['detection'][number]

await using base = await temporaryFolder()

function options(nodes: number, seed: number): RunOptions {
  const crash = { scenario: 'crash', scenarioOptions: { crashes } }
  return shortRun(base.path, { ...crash, nodes, seed, protocol: configFrom('default') })
}

async function real(nodes: number, seed: number): Promise<readonly Crash[]> {
  // Each cluster has its own port range, so that no other process takes the port of a member that is down.
  const basePort = freePort
  freePort += nodes
  const run = { ...options(nodes, seed), basePort }
  const { detection } = await recordRun(run, { progress() {}, note() {} })
  return detection
}

async function simulated(nodes: number, seed: number): Promise<readonly Crash[]> {
  const run = { ...options(nodes, seed), isSimulated: true, name: 'x' }
  const nowhere = {} as RunRecord['environment']
  const { measurement } = await performSimulated(run, nowhere)
  return measurement.views.conclude(measurement.endedAtNs ?? 0).detection
}

/** The ratio of two means with its 95 % interval. The relative errors add in quadrature. */
function ratioOfMeans(above: readonly number[], below: readonly number[]) {
  const [one, other] = [above, below].map((values) => estimateMean(values))
  if (one?.interval === undefined || other?.interval === undefined) throw new Error('too few')
  const value = one.mean / other.mean
  const half =
    value * Math.hypot(one.interval[1] / one.mean - 1, other.interval[1] / other.mean - 1)
  return { value, interval: [value - half, value + half] as const }
}

const sizes = values.nodes.split(',').map(Number)
const seeds = Array.from({ length: clusters }, (_, at) => at + 1)
// The real clusters run in parallel: they are idle nearly all the time, so they do not disturb each other.
const measuredBySize = await Promise.all(
  sizes.map(async (nodes) => {
    const measured = await Promise.all(seeds.map((seed) => real(nodes, seed)))
    return [nodes, measured.flat()] as const
  }),
)
const rows: string[][] = []
for (const [nodes, measured] of measuredBySize) {
  const expected: Crash[] = []
  for (let seed = 1; seed <= SIMULATED_CLUSTERS; seed++) {
    expected.push(...(await simulated(nodes, 1000 + seed)))
  }
  for (const [what, field] of Object.entries(TIMES)) {
    const timesOf = (all: readonly Crash[]) => all.flatMap((crash) => crash[field] ?? [])
    const [own, others] = [timesOf(measured), timesOf(expected)]
    const { value, interval } = ratioOfMeans(own, others)
    const isEquivalent = 1 - MARGIN <= interval[0] && interval[1] <= 1 + MARGIN
    rows.push([
      String(nodes),
      what,
      ...[own, others].map((times) => formatDuration(estimateMean(times)?.mean ?? null)),
      `${own.length} and ${others.length}`,
      value.toFixed(3),
      interval.map((end) => end.toFixed(3)).join(' … '),
      isEquivalent ? 'equivalent' : 'undecided',
    ])
  }
}
printTable(
  [
    { header: 'members', align: 'right' },
    { header: 'time until', align: 'left' },
    { header: 'real', align: 'right' },
    { header: 'simulated', align: 'right' },
    { header: 'crashes', align: 'right' },
    { header: 'ratio', align: 'right' },
    { header: '95 %', align: 'left' },
    { header: `within ${100 * MARGIN} %`, align: 'left' },
  ],
  rows,
)
