/** The flags of `run`, and the options they make. */
import { join } from 'node:path'
import { Flags, type Interfaces } from '@oclif/core'
import { durationFlag } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { sizeFlag } from '../../machine/size.ts'
import { type RunOptions, TRACES_BYTES_MAX } from '../../run/run-options.ts'
import { checkedProtocol, clusterFlags, seedFlag, transportFlag } from './cluster-flags.ts'
import { hostsFlags, hostsFrom } from './hosts-flags.ts'
import { protocolFlags } from './knobs.ts'
import { networkFlags, networkOptionsFrom } from './network-flags.ts'
import { scenarioFlag, scenarioOptionFlags, scenarioOptionsFrom } from './scenario-flags.ts'
import { uiAtFlag } from './server-flags.ts'
import { readThreshold, thresholdFlag } from './threshold-flag.ts'

/** What a record takes as its id. */
const RUN_ID = /^[A-Za-z0-9][A-Za-z0-9._-]*$/

/** Where `run` writes and the commands that read runs look. */
export const outFlag = Flags.directory({
  summary: 'Folder that holds results/ and traces/.',
  default: '.',
  helpValue: '<folder>',
})

export const runFlags = {
  duration: durationFlag({
    char: 'd',
    summary: 'How long to measure, after convergence and warm-up.',
    default: 30_000,
    defaultHelp: async () => '30s',
  }),
  ...clusterFlags,
  scenario: scenarioFlag,
  warmup: durationFlag({
    summary: 'Warm-up time before measuring. 0 measures a cold start.',
    default: 2000,
    defaultHelp: async () => '2s',
  }),
  seed: seedFlag,
  'agents-per-process': Flags.integer({
    summary: 'Number of agents per process. Raise it for large clusters.',
    default: 1,
    min: 1,
    max: 1000,
    helpValue: '<n>',
  }),
  spans: Flags.boolean({
    summary: 'Trace every probe cycle. --no-spans measures without telemetry.',
    default: true,
    allowNo: true,
  }),
  transport: transportFlag,
  realtime: Flags.boolean({
    summary: "Real-time priority (SCHED_FIFO) for the agents' protocol threads.",
    description:
      'For short probe intervals on a machine with few cores. Needs root, CAP_SYS_NICE or a limit on real-time priority above 0.',
    default: false,
    allowNo: true,
  }),
  'bare-rtt': Flags.boolean({
    aliases: ['floor'],
    summary:
      "Measure the machine's baseline RTT (no protocol) for up to 1.5 s before and after the run.",
    default: true,
    allowNo: true,
  }),
  name: Flags.string({
    summary: 'Name of the run (default: derived from the time and the scenario).',
    helpValue: '<name>',
    parse: async (text) => {
      if (RUN_ID.test(text)) return text
      throw new UserError(`--name ${text}: letters, digits, dots, dashes and underscores only`, {
        exitCode: 2,
      })
    },
  }),
  threshold: thresholdFlag,
  'traces-max': sizeFlag({
    summary: 'Disk space limit for raw captures. Longer runs are sampled evenly to fit.',
    default: TRACES_BYTES_MAX,
    defaultHelp: async () => '2GiB',
  }),
  config: Flags.file({
    summary: 'JSON file with options and thresholds. Command-line flags override it.',
    helpValue: '<file>',
  }),
  open: Flags.boolean({ summary: 'Open the report in the browser after the run.' }),
  ui: Flags.boolean({
    summary: 'Serve a live page for watching the cluster and injecting faults.',
    exclusive: ['quiet'],
  }),
  'ui-at': uiAtFlag,
  out: outFlag,
  quiet: Flags.boolean({ char: 'q', summary: 'Do not show progress.' }),
  ...scenarioOptionFlags,
  ...networkFlags,
  ...hostsFlags,
  ...protocolFlags,
}

/** `program`: what is measured instead of our own agent; `checked` are the settings that it gets. */
export async function runOptionsFrom(
  flags: Interfaces.InferredFlags<typeof runFlags>,
  signal: AbortSignal,
  checked: Pick<RunOptions, 'preset' | 'protocol' | 'program'> = checkedProtocol(flags),
): Promise<RunOptions> {
  if (flags.duration <= 0) throw new UserError('--duration must be above zero', { exitCode: 2 })
  if (flags.realtime && flags.transport === 'dgram') {
    throw new UserError('--realtime cannot be combined with --transport dgram', { exitCode: 2 })
  }
  return {
    name: flags.name,
    scenario: flags.scenario,
    scenarioOptions: await scenarioOptionsFrom(flags),
    ...networkOptionsFrom(flags),
    hosts: hostsFrom(flags),
    nodes: flags.nodes,
    agentsPerProcess: flags['agents-per-process'],
    basePort: flags['base-port'],
    durationMs: flags.duration,
    warmupMs: flags.warmup,
    ...checked,
    seed: flags.seed,
    spans: flags.spans && checked.program === undefined,
    spansOfPackets: flags.spans && checked.program !== undefined,
    transport: flags.transport,
    realtime: flags.realtime,
    bareRtt: flags['bare-rtt'],
    thresholds: (flags.threshold ?? []).map(readThreshold),
    ...foldersOf(flags.out),
    tracesBytesMax: flags['traces-max'],
    signal,
  }
}

export function foldersOf(out: string): {
  readonly resultsDir: string
  readonly tracesDir: string
} {
  return { resultsDir: join(out, 'results'), tracesDir: join(out, 'traces') }
}
