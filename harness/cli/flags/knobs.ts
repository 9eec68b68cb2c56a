/**
 * The flag for each protocol setting. A setting of `ProtocolConfig` without a flag is a compile error. Bounds and
 * constraints are checked by the agent.
 */
import { type Command, Errors, Flags, type Interfaces } from '@oclif/core'
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { configFrom, PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import type { Implementation, Setting } from '../../cluster/implementations/implementation.ts'
import { swimbench } from '../../cluster/implementations/own-agent.ts'
import { durationFlag, writeDuration } from '../../machine/duration.ts'
import { UserError } from '../../machine/errors.ts'

type Knob = {
  /** Without dashes. */
  readonly flag: string
  readonly takes: 'duration' | 'integer' | 'number' | 'switch'
  readonly summary: string
}

export const KNOBS = {
  probeIntervalMs: {
    flag: 'probe-interval',
    takes: 'duration',
    summary:
      'Time between probes, from 1ms. Higher means less traffic but slower failure detection.',
  },
  probeTimeoutMs: {
    flag: 'probe-timeout',
    takes: 'duration',
    summary:
      'Wait for a direct ack; scales with the interval by default. Higher tolerates slow links but leaves less time for indirect probes.',
  },
  relayCount: {
    flag: 'relays',
    takes: 'integer',
    summary:
      'Members asked to probe indirectly after a timeout. Higher means fewer false suspicions but more traffic per failed probe.',
  },
  suspicionMs: {
    flag: 'suspicion',
    takes: 'duration',
    summary:
      'Time a suspect has to refute before it is declared dead. Higher means fewer false positives but slower detection.',
  },
  suspicionGrows: {
    flag: 'suspicion-grows',
    takes: 'switch',
    summary:
      'Scale the suspicion timeout by log10 of the cluster size. Slows detection above 10 members.',
  },
  suspicionStretch: {
    flag: 'suspicion-stretch',
    takes: 'number',
    summary:
      'Lifeguard: timeout multiplier for unconfirmed suspicions; 1 disables it. Higher means fewer false positives but slower detection when few members confirm.',
  },
  confirmationCount: {
    flag: 'confirmations',
    takes: 'integer',
    summary:
      'Lifeguard: confirmations needed to reach the minimum suspicion timeout. Higher demands more evidence but slows detection.',
  },
  localHealthMax: {
    flag: 'local-health-max',
    takes: 'integer',
    summary:
      'Lifeguard: maximum local health score; 0 disables it. Higher makes a slow member raise fewer false suspicions but detect real failures later.',
  },
  buddy: {
    flag: 'buddy',
    takes: 'switch',
    summary:
      'Lifeguard: notify a suspect directly so that it refutes sooner. Adds one update to messages sent to it.',
  },
  nack: {
    flag: 'nack',
    takes: 'switch',
    summary:
      'Lifeguard: relays report an unresponsive target. Adds one message per relay to a failed probe.',
  },
  retransmitFactor: {
    flag: 'retransmit-factor',
    takes: 'integer',
    summary:
      'Each member sends an update up to factor × ceil(log10(n + 1)) times. Higher survives more packet loss but uses more bandwidth.',
  },
  gossipIntervalMs: {
    flag: 'gossip-interval',
    takes: 'duration',
    summary:
      'Time between gossip rounds; 0 disables them. Higher means fewer packets but slower spread of updates.',
  },
  gossipFanout: {
    flag: 'gossip-fanout',
    takes: 'integer',
    summary:
      'Members contacted per gossip round. Higher spreads updates faster but sends larger bursts.',
  },
  antiEntropyMs: {
    flag: 'anti-entropy',
    takes: 'duration',
    summary:
      'Time between full state syncs (push/pull); 0 disables them. Higher saves bandwidth but heals partitions more slowly.',
  },
  reapMs: {
    flag: 'reap',
    takes: 'duration',
    summary:
      'How long dead and departed members are retained. Higher guards against stale updates but enlarges member lists and state syncs.',
  },
  datagramBytesMax: {
    flag: 'datagram-bytes-max',
    takes: 'integer',
    summary:
      'Maximum datagram size in bytes. Higher fits more updates but risks IP fragmentation and loss.',
  },
  joinBackoffMs: {
    flag: 'join-backoff',
    takes: 'duration',
    summary:
      'Initial wait between join attempts; doubles each time. Higher eases the load on seeds but delays joining.',
  },
  joinTimeoutMs: {
    flag: 'join-timeout',
    takes: 'duration',
    summary:
      'How long to keep trying to join. Higher tolerates slow seeds but reports a wrong address later.',
  },
  leaveMs: {
    flag: 'leave',
    takes: 'duration',
    summary:
      'How long a leaving member gossips its departure. Higher reaches more members but slows shutdown.',
  },
  contextOnWire: {
    flag: 'context-on-wire',
    takes: 'switch',
    summary:
      'Send trace context with probes so that peers add their spans to the trace. Adds 25 bytes per message.',
  },
} as const satisfies Record<keyof ProtocolConfig, Knob>

/** Plain SWIM: the settings that `--no-lifeguard` applies unless their own flags are given. */
const WITHOUT_LIFEGUARD = {
  suspicionStretch: 1,
  localHealthMax: 0,
  buddy: false,
  nack: false,
} as const satisfies Partial<ProtocolConfig>

/** Settings that the harness itself uses, so every implementation accepts them. */
const OF_HARNESS: ReadonlySet<Setting> = new Set(['joinTimeoutMs'])

type KnobFlags = {
  [Key in keyof ProtocolConfig as (typeof KNOBS)[Key]['flag']]: ProtocolConfig[Key] extends boolean
    ? Interfaces.BooleanFlag<boolean | undefined>
    : Interfaces.OptionFlag<number | undefined>
}

const GROUP = 'protocol'

const numberFlag = Flags.custom<number>({
  helpValue: '<number>',
  async parse(input) {
    const value = Number(input)
    if (input.trim() !== '' && Number.isFinite(value)) return value
    throw new Errors.CLIError(`${JSON.stringify(input)} is not a number`)
  },
})

/** The flags of `run`, `cluster` and `agent` that make a `ProtocolConfig`. */
export const protocolFlags = {
  preset: Flags.option({
    summary: 'Base protocol settings; the other protocol flags override them.',
    options: Object.keys(PRESETS) as PresetName[],
    helpGroup: GROUP,
  })(),
  ...(Object.fromEntries(
    Object.values(KNOBS).map((knob) => [knob.flag, flagOf(knob)]),
  ) as unknown as KnobFlags),
  'no-lifeguard': Flags.boolean({
    summary:
      'Disable all four Lifeguard extensions, except those set by their own flags. Slow members then cause more false positives.',
    helpGroup: GROUP,
  }),
}

export type ChosenProtocol = { readonly preset: PresetName; readonly protocol: ProtocolConfig }

/** Applies the flags to the preset. Throws if the implementation does not support one of them. */
export function protocolFrom(
  flags: Readonly<Record<string, unknown>>,
  implementation: Implementation = swimbench,
): ChosenProtocol {
  const { presets, configure = configFrom } = implementation
  const asked = flags['preset'] as PresetName | undefined
  if (asked !== undefined && !presets.includes(asked)) {
    throw foreign(implementation, `--preset ${asked}`)
  }
  // For a program with unknown settings, assume the most common ones.
  const preset = asked ?? presets[0] ?? 'lan'
  const knobs = turnedKnobs(flags)
  for (const key of Object.keys(knobs) as Setting[]) {
    if (!implementation.knobs.includes(key) && !OF_HARNESS.has(key)) {
      throw foreign(implementation, `--${KNOBS[key].flag}`)
    }
  }
  return { preset, protocol: configure(preset, knobs) }
}

/** The settings given explicitly on the command line. */
export function turnedKnobs(flags: Readonly<Record<string, unknown>>): Partial<ProtocolConfig> {
  const turned = Object.entries(KNOBS)
    .map(([key, knob]) => [key, flags[knob.flag]] as const)
    .filter(([, value]) => value !== undefined)
  const lifeguard = flags['no-lifeguard'] === true ? WITHOUT_LIFEGUARD : {}
  return { ...lifeguard, ...Object.fromEntries(turned) }
}

function foreign({ name, presets, knobs }: Implementation, asked: string): UserError {
  const flags = knobs.map((key) => `--${KNOBS[key].flag}`)
  const has = [...presets.map((preset) => `--preset ${preset}`), ...flags]
  return new UserError(`${name} does not support ${asked}`, {
    suggestion:
      has.length === 0
        ? 'Pass settings through placeholders in the command, such as {probeIntervalMs} for --probe-interval. An adapter lists them in its settings field.'
        : `Supported: ${has.join(', ')}.`,
    exitCode: 2,
  })
}

/**
 * What the agent says is wrong with a config, in the words of the command line: flags for knobs, and
 * durations as one would type them.
 */
export function inFlagWords(problem: string): string {
  const isOfDuration = /^\w+Ms\b/.test(problem)
  const text = isOfDuration
    ? problem.replaceAll(/\b\d+(?:\.\d+)?\b/g, (milliseconds) =>
        writeDuration(Number(milliseconds)),
      )
    : problem
  return Object.entries(KNOBS).reduce(
    (result, [key, { flag }]) => result.replaceAll(new RegExp(`\\b${key}\\b`, 'g'), `--${flag}`),
    text,
  )
}

function flagOf(knob: Knob): Command.Flag.Any {
  const props = { summary: knob.summary, helpGroup: GROUP }
  switch (knob.takes) {
    case 'duration':
      return durationFlag(props)
    case 'integer':
      return Flags.integer({ ...props, min: 0, helpValue: '<n>' })
    case 'number':
      return numberFlag(props)
    case 'switch':
      return Flags.boolean({ ...props, allowNo: true })
  }
}
