/** The flags of `overhead`, and the options they make. */
import { Flags, type Interfaces } from '@oclif/core'
import { ARMS, BASELINE } from '../../compare/overhead/arms.ts'
import type { OverheadOptions } from '../../compare/overhead/plan.ts'
import { durationFlag } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { checkedProtocol, clusterFlags, seedFlag, transportFlag } from './cluster-flags.ts'
import { KNOBS, protocolFlags } from './knobs.ts'

/** Enough probes for a p99 in a short run. */
const PROBE_INTERVAL_MS = 100

// Whether context travels is what the arms differ in.
const { 'context-on-wire': _, ...knobFlags } = protocolFlags

export const overheadFlags = {
  duration: durationFlag({
    char: 'd',
    summary: 'Measurement time of each run.',
    default: 10_000,
    defaultHelp: async () => '10s',
  }),
  rounds: Flags.integer({
    summary: 'Number of runs per arm. Fewer than 6 give wide confidence intervals.',
    default: 6,
    min: 1,
    max: 1000,
    helpValue: '<n>',
  }),
  nodes: clusterFlags.nodes,
  arm: Flags.string({
    summary: 'Measure only this configuration and the baseline. Repeatable.',
    options: ARMS.map(({ name }) => name),
    multiple: true,
    multipleNonGreedy: true,
  }),
  warmup: durationFlag({
    summary: 'Warm-up time before each measurement.',
    default: 1000,
    defaultHelp: async () => '1s',
  }),
  seed: seedFlag,
  transport: transportFlag,
  keep: Flags.directory({
    summary: 'Save the runs in results/ and traces/ under this folder.',
    helpValue: '<folder>',
  }),
  quiet: Flags.boolean({ char: 'q', summary: 'Do not show progress.' }),
  ...knobFlags,
  'probe-interval': durationFlag({
    summary: KNOBS.probeIntervalMs.summary,
    default: PROBE_INTERVAL_MS,
    defaultHelp: async () => '100ms',
    helpGroup: 'protocol',
  }),
}

export function overheadOptionsFrom(
  flags: Interfaces.InferredFlags<typeof overheadFlags>,
  signal: AbortSignal,
): OverheadOptions {
  if (flags.duration <= 0) throw new UserError('--duration must be above zero', { exitCode: 2 })
  const chosen = flags.arm
  return {
    arms: ARMS.filter(
      ({ name }) => name === BASELINE || chosen === undefined || chosen.includes(name),
    ),
    rounds: flags.rounds,
    nodes: flags.nodes,
    durationMs: flags.duration,
    warmupMs: flags.warmup,
    ...checkedProtocol(flags),
    transport: flags.transport,
    seed: flags.seed,
    keepDir: flags.keep,
    signal,
  }
}
