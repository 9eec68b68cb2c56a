/** Runs the built-in agents as `swimbench run` does, and also measures the CPU time of their threads. */
import { join } from 'node:path'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { configProblems } from '../../../agent/protocol/validate-config.ts'
import { type ProbeTable, rowsWith } from '../../../analysis/records/probe-table.ts'
import type { Spectator } from '../../../harness/run/live/spectator.ts'
import { recordRun } from '../../../harness/run/run.ts'
import type { RunOptions, RunProgress } from '../../../harness/run/run-options.ts'
import { soleAgent } from '../../../harness/run/run-options.ts'
import { readRunData } from '../../../harness/store/read-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'
import { type ToldRecord, told } from '../../support/told-record.ts'
import { type CpuReading, childrenWith, proportionalBytes, readCpu } from './process-cpu.ts'

export type AgentRunPlan = Pick<RunOptions, 'nodes' | 'durationMs' | 'seed'> &
  Partial<
    Pick<
      RunOptions,
      'agentsPerProcess' | 'transport' | 'spans' | 'warmupMs' | 'realtime' | 'program'
    >
  > & {
    readonly protocol: Partial<ProtocolConfig>
  }

export type AgentRun = {
  readonly record: ToldRecord
  readonly probes: ProbeTable
  /** The RTT of every directly acked probe cycle. */
  readonly rttS: readonly number[]
  /** CPU use during the measurement as a fraction of a core, with one entry per process. */
  readonly cpu: readonly { readonly processCores: number; readonly mainThreadCores: number }[]
  /** The proportional set size (PSS) of all processes at the end of the run. */
  readonly proportionalBytes: number
}

/** `spectator` watches the run while it is measured, as the live page does. */
export async function runAgents(plan: AgentRunPlan, spectator?: Spectator): Promise<AgentRun> {
  await using folder = await temporaryFolder()
  const protocol = configFrom('default', plan.protocol)
  const problems = configProblems(protocol)
  if (problems.length > 0) throw new Error(problems.join('; '))
  const watch = new Watch()
  const record = await recordRun(
    {
      name: undefined,
      scenario: 'steady',
      agentsPerProcess: 1,
      basePort: 0,
      warmupMs: 5000,
      preset: 'default',
      scenarioOptions: {},
      program: soleAgent(null),
      spans: true,
      transport: 'auto',
      bareRtt: false,
      resultsDir: join(folder.path, 'results'),
      tracesDir: join(folder.path, 'traces'),
      signal: new AbortController().signal,
      ...plan,
      protocol,
    },
    { progress: ({ phase }) => watch.see(phase), note: (text) => console.error(text), spectator },
  )
  if (record.outcome !== 'complete') throw new Error(`the run was ${record.outcome}`)
  const { probes } = await readRunData(join(folder.path, 'results', record.id))
  if (probes === undefined) throw new Error('the run has no table of its probes')
  return {
    record: told(record),
    probes,
    rttS: rowsWith(probes, 'acked').map((row) => probes.answerS[row] as number),
    cpu: watch.cpu(),
    proportionalBytes: watch.proportionalBytes,
  }
}

/** Samples the agents' processes at the start and at the end of the measurement. */
class Watch {
  proportionalBytes = 0
  readonly #began = new Map<number, CpuReading>()
  readonly #ended = new Map<number, CpuReading>()

  see(phase: RunProgress['phase']): void {
    if (phase === 'measuring' && this.#began.size === 0) this.#read(this.#began)
    if (phase !== 'stopping' || this.#ended.size > 0) return
    this.#read(this.#ended)
    for (const pid of this.#ended.keys()) this.proportionalBytes += proportionalBytes(pid)
  }

  cpu(): AgentRun['cpu'] {
    return [...this.#began].flatMap(([pid, began]) => {
      const ended = this.#ended.get(pid)
      if (ended === undefined) return []
      const wallNs = ended.atNs - began.atNs
      return {
        processCores: (ended.processNs - began.processNs) / wallNs,
        mainThreadCores: (ended.mainThreadNs - began.mainThreadNs) / wallNs,
      }
    })
  }

  #read(into: Map<number, CpuReading>): void {
    for (const pid of childrenWith('/agent/main.')) {
      const reading = readCpu(pid)
      if (reading !== undefined) into.set(pid, reading)
    }
  }
}
