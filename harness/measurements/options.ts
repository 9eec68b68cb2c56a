/** The options of interleaved measurements, which `compare` and `bisect` share. */

import { updateOptions } from '../cluster/workload/update-options.ts'
import {
  command,
  duration,
  type Given,
  refuse,
  share,
  toggle,
  type Values,
} from '../machine/option.ts'
import { nodesFrom, refusePeersWith, restToRest } from '../peers/peer-options.ts'
import {
  conditionOptions,
  hostsFrom,
  hostsOptions,
  jobs,
  out,
  resume,
  warmup,
} from '../run/options/common.ts'
import { protocolOptions, settingsRequest } from '../run/options/protocol.ts'
import { scenarioOptions, workloadFrom } from '../run/options/scenario.ts'
import { directOptions, localNetwork } from '../run/run-options.ts'
import { swimbench } from '../subjects/own-agent.ts'
import { findImplementation, subjectFolder } from '../subjects/registry.ts'
import { chooseSettings, type SettingsRequest } from '../subjects/settings.ts'
import { commands, membersOf } from '../subjects/typed-commands.ts'
import type { Sizing } from './block-run-options.ts'
import { type BlockRunOptions, isParallel } from './block-run-options.ts'

/** Enough probes for a p99 in a short run. */
const FAST_PROBES = { probeIntervalMs: 100 }

const { nodes, peers, basePort, probe, spans, bareRtt, transport, forwarding, seed } = directOptions

/** The options that determine how runs are measured. */
export const methodOptions = {
  duration: duration('Measurement time of each run.', {
    description:
      'In the steady scenario, the default for two sides is 5 to 10 s, as their samples need.',
    char: 'd',
    default: '10s',
  }),
  warmup,
  nodes,
  peers,
  basePort: { ...basePort, description: 'The default is 0.' },
  ...scenarioOptions,
  ...updateOptions,
  probe,
  spans,
  bareRtt,
  realtime: toggle('Give the members real-time priority, so that other work cannot delay them.', {
    description:
      'It is the default for two sides in the steady scenario, where it is permitted. Members that use much CPU lose it.',
    negatable: true,
  }),
  transport,
  network: localNetwork,
  forwarding,
  ...conditionOptions,
  build: command("Command that builds a commit of your project: 'cargo build --release'.", {
    description:
      'It runs in each commit’s view of the current folder. The default is the `build` of the adapter, or is derived from --start. compare remembers it.',
    group: 'project',
  }),
  start: commands(
    "What to run in each commit: a folder, an adapter file, a built-in name, or a command such as './target/release/mine --bind {address} --join {seeds}'.",
    {
      description:
        'As for `swimbench run`, but paths refer to the built checkout. Repeat it for members that have a command each. The default is swimbench.adapter.ts, or the library whose checkout this is.',
      group: 'project',
    },
  ),
  ...hostsOptions,
  ...protocolOptions,
  probeInterval: {
    ...protocolOptions.probeInterval,
    description:
      'For two sides in the steady scenario, the default is 50ms if both can take it and there are no --updates. Otherwise it is 100ms for swimbench agents.',
  },
}

export const interleavedOptions = {
  // A margin of 0 or 100 % is meaningless, so the bounds exclude both.
  margin: share('The smallest change that matters.', {
    default: '5%',
    min: Number.MIN_VALUE,
    max: 1 - Number.EPSILON,
  }),
  ...methodOptions,
  serial: toggle('Run the two sides one after the other, not at the same time.', {
    description:
      'Only two sides in the steady scenario run at the same time, and not with --hosts, --ui or a baseline RTT. So do the runs of --cost, the untimed trials, and the sizes of a sweep among --peers.',
  }),
  jobs: {
    ...jobs,
    char: 'j',
    description: 'The default is 1. Parallel runs do not measure RTT or CPU use.',
  },
  seed,
  resume,
  out,
}

/** The options that may be fitted to the subjects; undefined unless the scenario is the steady one. */
export function sizingFrom(
  { scenario, hosts, updates }: BlockRunOptions,
  given: Given<typeof interleavedOptions>,
  needs: { readonly baseline?: boolean; readonly page?: boolean } = {},
): Sizing | undefined {
  if (scenario !== 'steady' || hosts !== undefined) return undefined
  const hasBaseline = given.bareRtt ?? needs.baseline === true
  const isAdjustable = {
    // It is fitted to the number of RTT samples, which does not matter under load.
    durationMs: given.duration === undefined && updates === undefined,
    bareRtt: !hasBaseline,
    isDuet: !given.serial && !hasBaseline && !needs.page,
  }
  return (Object.keys(isAdjustable) as Sizing[number][]).filter((key) => isAdjustable[key])
}

export async function interleavedRuns(
  values: Values<typeof interleavedOptions>,
  given: Given<typeof interleavedOptions>,
): Promise<{ readonly runOptions: BlockRunOptions; readonly settings: SettingsRequest }> {
  const { spans, transport, forwarding, bareRtt, jobs, peers } = values
  if (peers !== undefined && values.hosts !== undefined) refusePeersWith('--hosts')
  if (peers !== undefined && isParallel({ jobs })) {
    refuse(
      '--jobs cannot be used with --peers: parallel runs do not measure CPU use',
      'Remove --jobs.',
    )
  }
  const { network = forwarding && 'virtual' } = values
  const project = projectFrom(values)
  const request = settingsRequest(values)
  const { preset, protocol } = chooseSettings(swimbench, {
    ...request,
    preferred: peers === undefined ? FAST_PROBES : {},
  })
  return {
    runOptions: {
      ...(await workloadFrom(values)),
      ...restToRest(given, values.warmup),
      nodes: nodesFrom(given, membersOf(given.start) ?? values.nodes),
      agentsPerProcess: 1,
      basePort: values.basePort ?? 0,
      packets: false,
      preset,
      protocol,
      spans,
      transport,
      ...(given.realtime !== undefined && { realtime: given.realtime }),
      ...(values.probe !== undefined && { probe: values.probe }),
      ...(forwarding && { forwarding }),
      ...(network && { network }),
      bareRtt,
      ...(peers !== undefined && { peers, bareRtt: false }),
      jobs,
      hosts: hostsFrom(values),
      project,
      isDefaultWarmup: given.warmup === undefined,
    },
    settings: request,
  }
}

/** Undefined if neither option is set. The repository then determines the subject. */
export function projectFrom(
  values: Partial<Pick<Values<typeof methodOptions>, 'build' | 'start'>>,
): BlockRunOptions['project'] {
  const { build } = values
  const start = values.start ?? (build === undefined ? undefined : subjectFolder('.'))
  if (build !== undefined && start === undefined) {
    refuse(
      '--build requires --start',
      "Add --start './target/release/mine --bind {address} --join {seeds}'.",
    )
  }
  // Refuses a subject that cannot start a member, before anything is built.
  if (start !== undefined) findImplementation(start)
  return start === undefined ? undefined : { build, start }
}
