/**
 * What our agent and other subjects spend among scripted peers. It prints the table of docs/evidence/performance.md, and
 * fails if, at the largest size, our agent needs more than half of memberlist's CPU time per replaced peer, or more than
 * twice its time for the slowest ack.
 *
 *     npm run bench -- large-cluster [--peers 100,1000,10000] [--seeds 1,2,3] [SUBJECT...]
 *
 * A SUBJECT is measured beside those two. All subjects of one size run at the same time, so that they share the machine's noise.
 */
import { parseArgs } from 'node:util'
import { median } from 'simple-statistics'
import { formatBytes, formatDuration, formatNumber } from '../../analysis/formatting/format.ts'
import { memberCost } from '../../analysis/metrics/capacity/member-cost.ts'
import { run } from '../../harness/library/api.ts'
import { temporaryFolder } from '../../harness/machine/files/temporary-folder.ts'

/** memberlist's LAN timers. */
const TIMERS = { probeInterval: '1s', probeTimeout: '500ms', gossipInterval: '200ms' } as const
const [AGENT, MEMBERLIST] = ['swimbench', 'memberlist@v0.7.0']
/** The preset has memberlist's other settings. No other subject records spans. */
const AGENT_OPTIONS = { preset: 'lan', spans: false } as const
const REST_MS = 20_000
/** One pace for all sizes and subjects, which gossip carries for our agent and memberlist. */
const ROLLOUT = { scenario: 'churn', every: 500 } as const
/** A ping rarely meets a state sync, so a run of its own has many. Faster probes would change our agent's V8 flags. */
const SYNCING = { probeInterval: '500ms', probeTimeout: '400ms', duration: '60s' } as const
const SYNC_MS = 1130

type Costs = Record<keyof typeof COLUMNS, number>

const COLUMNS = {
  replacedS: ['CPU per replaced peer', formatDuration],
  backlogS: ['backlog', formatDuration],
  capacityPerS: ['replacements that gossip carries', formatNumber],
  ackS: ['median ack', formatDuration],
  slowestAckS: ['slowest ack, with state syncs', formatDuration],
  syncS: ['CPU per state sync', formatDuration],
  restCores: ['CPU per second at rest', formatDuration],
  startS: ['CPU to start and learn all peers', formatDuration],
  restBytes: ['memory at rest', formatBytes],
  peakBytes: ['memory in a rollout', formatBytes],
  sentBytesPerS: ['sent per second at rest', formatBytes],
} as const

/** A value that was not measured is NaN. */
async function measure(name: string, peers: number, seed: number): Promise<Costs> {
  await using folder = await temporaryFolder()
  const options = {
    implementation: name,
    ...(name === AGENT && AGENT_OPTIONS),
    ...TIMERS,
    peers,
    seed,
    out: folder.path,
  }
  // memberlist stretches the interval of its state syncs with the size of the cluster.
  const stretch = name === AGENT ? 1 : 1 + Math.max(0, Math.ceil(Math.log2(peers / 32)))
  const syncing = await run({ ...options, ...SYNCING, antiEntropy: Math.round(SYNC_MS / stretch) })
  const changing = await run({ ...options, ...ROLLOUT, warmup: REST_MS })
  const cost = memberCost(changing)
  const costs = {
    replacedS: (cost?.isUnfinished ? null : cost?.cpuSPerReplaced) ?? Number.NaN,
    backlogS: changing.peers?.backlogS ?? Number.NaN,
    capacityPerS: changing.peers?.capacityPerSecond ?? Number.NaN,
    ackS: changing.peers?.acks?.p50 ?? Number.NaN,
    slowestAckS: Math.max(...[syncing, changing].map((one) => one.peers?.acks?.max ?? Number.NaN)),
    syncS: cost?.stateSync?.cpuS ?? Number.NaN,
    restCores: cost?.rest?.cpuCores ?? Number.NaN,
    startS: changing.peers?.join?.cpuS ?? Number.NaN,
    restBytes: cost?.rest?.rssBytes ?? Number.NaN,
    peakBytes: cost?.peak?.rssBytes ?? Number.NaN,
    sentBytesPerS: cost?.rest?.sentBytesPerS ?? Number.NaN,
  }
  const warnings = [...syncing.warnings, ...changing.warnings].map(({ code }) => code)
  console.error(JSON.stringify({ name, peers, seed, ...costs, warnings: [...new Set(warnings)] }))
  return costs
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    peers: { type: 'string', default: '100,1000,10000' },
    seeds: { type: 'string', default: '1,2,3' },
  },
})
const names = [AGENT, MEMBERLIST, ...positionals]
const sizes = values.peers.split(',').map(Number)
const results: (Costs & { name: string; peers: number })[] = []

function medianOf(name: string, peers: number, key: keyof Costs): number {
  const runs = results.filter((one) => one.name === name && one.peers === peers)
  const measured = runs.map((one) => one[key]).filter(Number.isFinite)
  return measured.length === 0 ? Number.NaN : median(measured)
}

console.log(['peers', 'subject', ...Object.values(COLUMNS).map(([title]) => title)].join(' | '))
for (const peers of sizes) {
  for (const seed of values.seeds.split(',').map(Number)) {
    await Promise.all(
      names.map(async (name) =>
        results.push({ name, peers, ...(await measure(name, peers, seed)) }),
      ),
    )
  }
  for (const name of names) {
    const cells = Object.entries(COLUMNS).map(([key, [, format]]) =>
      format(medianOf(name, peers, key as keyof Costs)),
    )
    console.log([peers, name, ...cells].join(' | '))
  }
}

const largest = Math.max(...sizes)
for (const [key, ratioMax] of [
  ['replacedS', 0.5],
  ['slowestAckS', 2],
] as const) {
  const ratio = medianOf(AGENT, largest, key) / medianOf(MEMBERLIST, largest, key)
  console.log(
    `${ratio <= ratioMax ? '✓' : '✗'} ${COLUMNS[key][0]}: agent / memberlist ${ratio.toFixed(2)}`,
  )
  if (!(ratio <= ratioMax)) process.exitCode = 1
}
