/**
 * Performs a full run with the fake agents of quick-agent.ts. The arguments are the output folder, the mode, the event
 * count and the number of agents. The run is aborted, as by Ctrl-C, once all events have arrived. The last line of
 * output reports the time and memory used.
 */
import { extname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { recordRun } from '../../../harness/run/run.ts'
import { ownAgent } from '../../../harness/subjects/own-agent.ts'

const AGENT = fileURLToPath(
  new URL(`./quick-agent${extname(import.meta.filename)}`, import.meta.url),
)
/** Longer than any machine needs. */
const DURATION_MS = 3600e3

const [base = '.', mode = 'cycles', count = '0', nodes = '4'] = process.argv.slice(2)
const done = new AbortController()
let endedAtMs = 0
let endedAtCpu = process.cpuUsage()

const record = await recordRun(
  {
    name: mode,
    scenario: 'steady',
    nodes: Number(nodes),
    agentsPerProcess: Number(nodes),
    basePort: 0,
    durationMs: DURATION_MS,
    warmupMs: 0,
    preset: 'default',
    protocol: configFrom('default'),
    seed: 1,
    scenarioOptions: {},
    spans: false,
    transport: 'auto',
    bareRtt: false,
    program: {
      ...ownAgent({ file: process.execPath, args: [AGENT, mode, count] }),
      commit: null,
    },
    resultsDir: join(base, 'results'),
    tracesDir: join(base, 'traces'),
    signal: done.signal,
  },
  {
    progress({ phase, probes }) {
      // In `changes` mode, a single probe cycle follows the last state change and marks the end.
      if (phase !== 'measuring' || probes < (mode === 'cycles' ? Number(count) : 1)) return
      if (endedAtMs === 0) {
        endedAtMs = performance.now()
        endedAtCpu = process.cpuUsage()
      }
      done.abort()
    },
    note: (text) => console.error(text),
  },
)

const { user, system } = process.cpuUsage(endedAtCpu)
console.log(
  JSON.stringify({
    id: record.id,
    seconds: record.durationS,
    afterEndS: (performance.now() - endedAtMs) / 1000,
    afterEndCpuS: (user + system) / 1e6,
    rssBytesMax: process.resourceUsage().maxRSS * 1024,
  }),
)
