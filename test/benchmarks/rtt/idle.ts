/**
 * Measures the CPU cost of agents that probe once a second, including telemetry exports, after ten minutes of uptime,
 * when V8 has finished compiling. The bare OpenTelemetry SDK does the same telemetry work alongside them, so the
 * difference between the two is the agent's own overhead.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { formatDuration, formatPercent } from '../../../analysis/formatting/format.ts'
import { KEEP_ALIVE_MS } from '../../../harness/cluster/telemetry/receiver.ts'
import { startCommand } from '../../../harness/machine/command.ts'
import { runAgents } from './agent-run.ts'
import { readCpu } from './process-cpu.ts'
import { atMost, printTargets } from './targets.ts'

const AGENTS = 4
/** The export interval that `run` sets for its agents, and the agents' reporting interval. */
const EXPORT_MS = 60_000
const REPORT_MS = 15_000
const BARE = fileURLToPath(new URL(`./bare-sdk${extname(import.meta.filename)}`, import.meta.url))

export type IdlePlan = {
  /** A multiple of the export interval; otherwise the cost is underestimated. */
  readonly durationMs: number
  /** The warm-up time until the agents reach a steady state. */
  readonly settleMs: number
  readonly seed: number
}

export async function idle({ durationMs, settleMs, seed }: IdlePlan): Promise<void> {
  const collector = createServer((request, response) => {
    request.resume().on('end', () => response.end('{}'))
  }).listen(0, '127.0.0.1')
  collector.keepAliveTimeout = KEEP_ALIVE_MS
  await once(collector, 'listening')
  const { port } = collector.address() as AddressInfo
  const bare = await Promise.all(Array.from({ length: AGENTS }, () => startBare(port)))
  try {
    const began = sleep(settleMs).then(() => bare.map(({ pid }) => readCpu(pid)))
    const run = { nodes: AGENTS, protocol: {}, warmupMs: settleMs, durationMs, seed }
    const { cpu } = await runAgents(run)
    const before = await began
    const sdkS = bare.map(({ pid }, index) => share(before[index], readCpu(pid)))
    const agentS = cpu.map(({ mainThreadCores }) => mainThreadCores)
    console.log(`the bare SDK: ${formatDuration(mean(sdkS))} per cycle`)
    const cores = mean(cpu.map(({ processCores }) => processCores))
    printTargets([
      atMost('CPU of an agent, of a core', cores, 0.001, formatPercent),
      atMost('CPU per cycle, telemetry thread', mean(agentS), 100e-6, formatDuration),
    ])
  } finally {
    for (const { pid } of bare) process.kill(pid, 'SIGKILL')
    collector.close()
  }
}

function startBare(port: number) {
  const cycles = REPORT_MS / 1000
  return startCommand(process.execPath, [BARE, EXPORT_MS, cycles, REPORT_MS].map(String), {
    bound: true,
    environment: {
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`,
      OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
      OTEL_METRICS_EXPORTER: 'otlp',
    },
  })
}

type Reading = ReturnType<typeof readCpu>

/** The main thread's CPU use between two readings, as a fraction of a core. */
function share(began: Reading, ended: Reading): number {
  if (began === undefined || ended === undefined) throw new Error('the bare SDK has ended')
  return (ended.mainThreadNs - began.mainThreadNs) / (ended.atNs - began.atNs)
}

function mean(values: readonly number[]): number {
  return values.reduce((sum, value) => sum + value, 0) / values.length
}
