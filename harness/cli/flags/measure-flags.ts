/** The flags of measurements in interleaved blocks, which `compare --measure` and `bisect` share. */

import { Flags, type Interfaces } from '@oclif/core'
import type { BlockRunOptions } from '../../compare/blocks/block-run-options.ts'
import { durationFlag } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { checkedProtocol, clusterFlags, seedFlag, transportFlag } from './cluster-flags.ts'
import { hostsFlags, hostsFrom } from './hosts-flags.ts'
import { jobsFlag } from './jobs-flag.ts'
import { KNOBS, protocolFlags } from './knobs.ts'
import { networkFlags, networkOptionsFrom } from './network-flags.ts'
import { projectFlags, projectFrom } from './project-flags.ts'
import { foldersOf, outFlag } from './run-flags.ts'
import { scenarioFlag, scenarioOptionFlags, scenarioOptionsFrom } from './scenario-flags.ts'

/** Enough probes for a p99 in a short run. */
const PROBE_INTERVAL_MS = 100

export const measureFlags = {
  duration: durationFlag({
    char: 'd',
    summary: 'Measurement time of each run.',
    default: 10_000,
    defaultHelp: async () => '10s',
  }),
  warmup: durationFlag({
    summary: 'Warm-up time before each measurement.',
    default: 2000,
    defaultHelp: async () => '2s',
  }),
  nodes: clusterFlags.nodes,
  scenario: scenarioFlag,
  spans: Flags.boolean({
    summary: 'Trace every probe cycle. --no-spans measures without telemetry.',
    default: true,
    allowNo: true,
  }),
  'bare-rtt': Flags.boolean({
    aliases: ['floor'],
    summary: 'Measure the baseline RTT before and after each run. --no-bare-rtt skips it.',
    default: true,
    allowNo: true,
  }),
  jobs: jobsFlag({
    char: 'j',
    description: 'The default is 1. Parallel runs do not measure RTT or CPU use.',
  }),
  transport: transportFlag,
  seed: seedFlag,
  resume: Flags.string({
    summary: 'Continue an interrupted measurement: its id, or `latest`.',
    helpValue: '<id>',
  }),
  out: outFlag,
  quiet: Flags.boolean({ char: 'q', summary: 'Do not show progress.' }),
  ...scenarioOptionFlags,
  loss: networkFlags.loss,
  delay: networkFlags.delay,
  ...projectFlags,
  ...hostsFlags,
  ...protocolFlags,
  'probe-interval': durationFlag({
    summary: `${KNOBS.probeIntervalMs.summary} Defaults to 100ms for swimbench agents.`,
    helpGroup: 'protocol',
  }),
}

/** Whether any of these flags is on the command line that says how to measure: all but those of one call. */
export function saysHow(
  flags: Readonly<Record<string, unknown>>,
  // oclif has an entry for every default, and none for many flags that were given.
  origins: Readonly<Record<string, { readonly setFromDefault?: boolean } | undefined>> = {},
): boolean {
  const { seed: _s, resume: _r, out: _o, quiet: _q, jobs: _j, ...how } = measureFlags
  return ['blocks', ...Object.keys(how)].some(
    (name) => flags[name] !== undefined && origins[name]?.setFromDefault !== true,
  )
}

export async function blockRunOptionsFrom(
  flags: Interfaces.InferredFlags<typeof measureFlags>,
): Promise<BlockRunOptions> {
  if (flags.duration <= 0) throw new UserError('--duration must be above zero', { exitCode: 2 })
  return {
    scenario: flags.scenario,
    nodes: flags.nodes,
    agentsPerProcess: 1,
    basePort: 0,
    durationMs: flags.duration,
    warmupMs: flags.warmup,
    ...checkedProtocol({
      ...flags,
      'probe-interval': flags['probe-interval'] ?? PROBE_INTERVAL_MS,
    }),
    scenarioOptions: await scenarioOptionsFrom(flags),
    ...networkOptionsFrom({ ...flags, network: undefined, packets: false }),
    hosts: hostsFrom(flags),
    spans: flags.spans,
    transport: flags.transport,
    bareRtt: flags['bare-rtt'],
    jobs: flags.jobs,
    project: projectFrom(flags),
    ...foldersOf(flags.out),
  }
}
