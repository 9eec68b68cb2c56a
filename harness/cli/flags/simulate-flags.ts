/** The flags of `simulate`: those of `run` that mean something to members on virtual time. */
import { Flags, type Interfaces } from '@oclif/core'
import { runsToTell, type Wish } from '../../../analysis/figures/advising/wish.ts'
import { durationFlag } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'
import { refuseUndecidable } from '../../run/refuse-undecidable.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { plannedScenario } from '../../run/scenarios/planned-scenario.ts'
import { checkedProtocol } from './cluster-flags.ts'
import { protocolFlags } from './knobs.ts'
import { networkOptionsFrom } from './network-flags.ts'
import { foldersOf, runFlags } from './run-flags.ts'
import { scenarioOptionFlags, scenarioOptionsFrom } from './scenario-flags.ts'
import { uiAtFlag } from './server-flags.ts'
import { sweepFlag } from './sweep-flag.ts'
import { readThreshold } from './threshold-flag.ts'

/** Long enough for many crashes, and short enough that all cores have work. */
const ADVICE_RUN_MS = 1_800_000
const RUNS = 20
/** So many take 3 GiB, and a minute of CPU time for each crash. */
const MEMBERS_MAX = 100_000
/** Enough for settings with which somebody healthy is declared dead half as often as may be. */
const ADVICE_PATIENCE = 4

const duration = durationFlag({
  char: 'd',
  aliases: ['for'],
  summary: 'Measurement time of each run, in virtual time (default with --advise: 30m).',
  default: async ({ flags }) => (flags['advise'] === undefined ? 30_000 : ADVICE_RUN_MS),
  defaultHelp: async () => '30s',
})
const scenario: typeof runFlags.scenario = {
  ...runFlags.scenario,
  default: async ({ flags }) => (flags['advise'] === undefined ? 'steady' : 'crash'),
  defaultHelp: async () => 'steady',
}
const { warmup, seed, loss, delay, threshold, out, open, quiet } = runFlags

const nodes = Flags.integer({
  char: 'n',
  summary: 'Number of members, up to 100,000.',
  default: 4,
  min: 2,
  max: MEMBERS_MAX,
  helpValue: '<n>',
})

/** Those that can be swept. */
const variableFlags = {
  duration,
  nodes,
  scenario,
  warmup,
  ...scenarioOptionFlags,
  loss,
  delay,
  ...protocolFlags,
}

const adviceFlags = {
  advise: durationFlag({
    summary: 'Search for settings with which all members detect 95% of crashes within this time.',
    exclusive: ['sweep', 'threshold', 'ui', ...Object.keys(protocolFlags)],
  }),
  'false-deaths': Flags.integer({
    summary: 'With --advise: upper limit on healthy members declared dead per day.',
    default: 1,
    min: 1,
    helpValue: '<n>',
  }),
}

export const simulateFlags = {
  ...variableFlags,
  runs: Flags.integer({
    summary: `Number of runs, with consecutive seeds (default: ${RUNS}; with --advise, as many as needed).`,
    min: 1,
    helpValue: '<n>',
  }),
  sweep: sweepFlag,
  ...adviceFlags,
  seed,
  threshold,
  resume: Flags.string({
    summary:
      'Continue a simulation with its original flags, or extend it with --runs: its id, or `latest`.',
    helpValue: '<id>',
  }),
  open,
  ui: Flags.boolean({
    summary: 'Play one run in real time on a live page, where you can inject faults.',
    exclusive: ['quiet', 'runs', 'sweep', 'resume'],
  }),
  'ui-at': uiAtFlag,
  out,
  quiet,
}

export const SWEPT_IN_SIMULATIONS = variableFlags

export type SimulateFlags = Interfaces.InferredFlags<typeof simulateFlags>

/** What settings are to be looked for; undefined where they are given. */
export function wishFrom(flags: SimulateFlags): Wish | undefined {
  if (flags.advise === undefined) return undefined
  return { withinS: flags.advise / 1000, deathsPerDay: flags['false-deaths'] }
}

/** With a wish, several times what it takes to see that it is fulfilled if nobody is ever wrong. */
export function runsFrom(flags: SimulateFlags): number {
  const wish = wishFrom(flags)
  if (flags.runs !== undefined || wish === undefined) return flags.runs ?? RUNS
  return ADVICE_PATIENCE * runsToTell(wish, flags.duration / 3_600_000)
}

export async function simulationFrom(
  flags: SimulateFlags,
  signal: AbortSignal,
): Promise<RunOptions> {
  if (flags.duration <= 0) throw new UserError('--duration must be above zero', { exitCode: 2 })
  const options: RunOptions = {
    scenario: flags.scenario,
    scenarioOptions: await scenarioOptionsFrom(flags),
    ...networkOptionsFrom({ ...flags, network: undefined, packets: false }),
    nodes: flags.nodes,
    durationMs: flags.duration,
    warmupMs: flags.warmup,
    ...checkedProtocol(flags),
    seed: flags.seed,
    thresholds: (flags.threshold ?? []).map(readThreshold),
    signal,
    isSimulated: true,
    // There are no processes.
    ...{ name: undefined, agentsPerProcess: 1, basePort: 0, transport: 'auto' },
    ...{ spans: false, bareRtt: false, ...foldersOf(flags.out) },
  }
  refuseUndecidable(options, await plannedScenario(options), flags.ui)
  return options
}
