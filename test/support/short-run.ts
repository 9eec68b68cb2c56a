/**
 * Short runs with real agents. The protocol is several times faster than the default. The report and spans are off
 * unless a test asks for them, because each takes as long as most of these runs.
 */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { configFrom } from '../../agent/protocol/presets.ts'
import { readCommit } from '../../harness/machine/commit.ts'
import { readProcess } from '../../harness/machine/process-info.ts'
import { recordRun } from '../../harness/run/run.ts'
import type { RunObserver, RunOptions, RunProgress } from '../../harness/run/run-options.ts'
import { soleAgent } from '../../harness/run/run-options.ts'
import { ownAgent } from '../../harness/subjects/own-agent.ts'
import { AGENT_ENTRY } from './cli.ts'
import { type ToldRecord, told } from './told-record.ts'

const PATIENCE_MS = 300_000
const AGENT = soleAgent(await readCommit())
/** Other hosts get the source, because that is what this process runs. */
const LOCAL_AGENT = { ...AGENT, start: ownAgent(AGENT_ENTRY).start }

const FAST = {
  probeIntervalMs: 150,
  probeTimeoutMs: 100,
  suspicionMs: 500,
  gossipIntervalMs: 50,
  leaveMs: 200,
}

/** For runs without faults. However busy the machine is, members keep their probe rate and declare no peer dead. */
export const PATIENT = configFrom('default', { ...FAST, suspicionMs: 60_000, localHealthMax: 0 })

/** For runs with faults. A state sync repairs the views long before a scenario stops waiting for them. */
export const SELF_HEALING = configFrom('default', { ...FAST, antiEntropyMs: 1000 })

/** Options that extend a run until it has this many RTTs. */
export function withSamples(samples: number): Pick<RunOptions, 'untilSamples'> {
  return { untilSamples: { samples, maxMs: PATIENCE_MS } }
}

export function shortRun(base: string, some: Partial<RunOptions> = {}): RunOptions {
  return {
    scenario: 'steady',
    nodes: 3,
    agentsPerProcess: 1,
    basePort: 0,
    durationMs: 1500,
    warmupMs: 200,
    preset: 'default',
    protocol: configFrom('default', FAST),
    seed: 42,
    scenarioOptions: {},
    program: some.hosts === undefined ? LOCAL_AGENT : AGENT,
    name: undefined,
    spans: false,
    transport: 'auto',
    bareRtt: false,
    report: false,
    resultsDir: join(base, 'results'),
    tracesDir: join(base, 'traces'),
    signal: new AbortController().signal,
    ...some,
  }
}

/** Performs the run, and calls `meanwhile` once when the measurement starts, with the pids of all members. */
export async function runShort(
  options: RunOptions,
  meanwhile?: (pids: readonly number[]) => void | Promise<void>,
): Promise<ToldRecord & { readonly notes: readonly string[] }> {
  const notes: string[] = []
  let begun: Promise<void> | undefined
  const observer: RunObserver = {
    progress({ phase }: RunProgress) {
      if (phase !== 'measuring' || meanwhile === undefined) return
      const processes = Math.ceil(options.nodes / options.agentsPerProcess)
      begun ??= agentPids(options.tracesDir, processes).then(meanwhile)
    },
    note: (text) => notes.push(text),
  }
  const record = await recordRun(options, observer)
  await begun
  return { ...told(record), notes }
}

/** Waits until the agents of the only run in `tracesDir` have printed an event, and returns their pids. */
export async function agentPids(tracesDir: string, agents = 1): Promise<number[]> {
  const deadline = performance.now() + PATIENCE_MS
  for (;;) {
    const [id = ''] = await readdir(tracesDir).catch(() => [])
    const text = await readFile(join(tracesDir, id, 'events.jsonl'), 'utf8').catch(() => '')
    // The last line may be incomplete.
    const lines = text.split('\n').slice(0, -1)
    const pids = new Set(lines.map((line) => (JSON.parse(line) as { pid: number }).pid))
    if (pids.size >= agents) return [...pids]
    if (performance.now() > deadline) throw new Error('no agent has said anything')
    await sleep(20)
  }
}

/** Whether the process has exited. A zombie counts as exited. */
export function isGone(pid: number): boolean {
  return readProcess(pid)?.isZombie ?? true
}
