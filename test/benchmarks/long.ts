/**
 * Measures the harness's cost for a long run and checks the accuracy of its statistics: `npm run bench -- long`. Fake
 * agents report a day of probe cycles (400 per second) and then ten million state changes, as fast as they are read.
 */
import { readFile } from 'node:fs/promises'
import { extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatPercent,
} from '../../analysis/formatting/format.ts'
import {
  PERCENTILE_NAMES,
  summarizeLatency,
} from '../../analysis/metrics/latency/summarize-latency.ts'
import { parseRunRecord } from '../../analysis/records/run-record.ts'
import { runCommand } from '../../harness/machine/command.ts'
import { temporaryFolder } from '../support/temporary-folder.ts'
import { type ToldRecord, told } from '../support/told-record.ts'
import { AGENTS, CYCLES, lagNs, rttNs } from './long/latencies.ts'

const HELP = `node dist/test/benchmarks/long.js [--cycles N] [--changes N]

  --cycles N   probe cycles, a day of them by default
  --changes N  changes of mind among a hundred agents, ten million by default; 0 leaves a part out`

const TALKERS = 100
const RUN_QUICKLY = fileURLToPath(
  new URL(`./long/run-quickly${extname(import.meta.filename)}`, import.meta.url),
)

type Cost = {
  readonly id: string
  readonly seconds: number
  readonly afterEndS: number
  readonly afterEndCpuS: number
  readonly rssBytesMax: number
}

const { values } = parseArgs({
  options: {
    cycles: { type: 'string', default: String(CYCLES) },
    changes: { type: 'string', default: '10000000' },
    help: { type: 'boolean', default: false },
  },
})

if (values.help) console.log(HELP)
else {
  await using folder = await temporaryFolder()
  const [cycles, changes] = [Number(values.cycles), Number(values.changes)]
  if (cycles > 0) {
    const record = await run(folder.path, 'cycles', cycles, AGENTS)
    hold('RTT', record.rtt, summarizeLatency([exact(cycles, rttNs)]))
    hold('lag', record.lag, summarizeLatency([exact(cycles, lagNs)]))
    const { cycles: split = 0 } = record.rtt.segments ?? {}
    console.log(`split into segments: ${formatCount(split)} of ${formatCount(record.rtt.count)}`)
  }
  if (changes > 0) {
    const { falsePositives } = await run(folder.path, 'changes', changes, TALKERS)
    console.log(`accusations: ${formatCount(falsePositives.suspicions)}`)
  }
}

async function run(base: string, mode: string, count: number, nodes: number): Promise<ToldRecord> {
  const args = [RUN_QUICKLY, base, mode, String(count), String(nodes)]
  const { stdout, stderr, exit } = await runCommand(process.execPath, args, { timeoutMs: 3600e3 })
  if (exit.code !== 0) throw new Error(stderr)
  const cost = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as Cost
  console.log(
    `\n${formatCount(count)} ${mode} in ${formatDuration(cost.seconds)}: ` +
      `record and report ${formatDuration(cost.afterEndS)} after the end ` +
      `(${formatDuration(cost.afterEndCpuS)} of CPU), ` +
      `${formatBytes(cost.rssBytesMax)} of memory at most`,
  )
  const text = await readFile(join(base, 'results', cost.id, 'record.json'), 'utf8')
  const parsed = parseRunRecord(text)
  if (!parsed.ok) throw new Error(parsed.problem)
  for (const { code, message } of parsed.record.warnings) console.log(`${code}: ${message}`)
  return told(parsed.record)
}

function exact(cycles: number, nsOf: (cycle: number) => number | undefined): Float64Array {
  const samplesS = new Float64Array(cycles)
  let count = 0
  for (let cycle = 0; cycle < cycles; cycle += 1) {
    const ns = nsOf(cycle)
    if (ns !== undefined) samplesS[count++] = ns / 1e9
  }
  return samplesS.subarray(0, count)
}

/** Prints the relative error of each statistic against its exact value, computed from all samples. */
function hold(what: string, found: ToldRecord['lag'], all: ToldRecord['lag']): void {
  if (found.count !== all.count) throw new Error(`${found.count} of ${all.count} samples`)
  const offs = [...PERCENTILE_NAMES, 'mean' as const, 'jitter' as const, 'max' as const].map(
    (name) => `${name} ${formatPercent(Math.abs((found[name] ?? 0) / (all[name] ?? 1) - 1))}`,
  )
  console.log(`${what}, off by: ${offs.join(', ')}`)
}
