/** An option for each protocol setting. The subject checks their bounds and constraints. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import {
  choice,
  decimal,
  duration,
  integer,
  type Option,
  optionName,
  toggle,
  type Values,
} from '../../machine/option.ts'
import type { Setting } from '../../subjects/implementation.ts'
import { SETTING_FLAGS, type SettingsRequest } from '../../subjects/settings.ts'

type CamelCase<Flag> = Flag extends `${infer Head}-${infer Tail}`
  ? `${Head}${Capitalize<CamelCase<Tail>>}`
  : Flag & string

const PLAIN = { group: 'protocol' }
const COUNT = { ...PLAIN, min: 0 }
const SWITCH = { ...PLAIN, negatable: true }

/** Plain SWIM: what `noLifeguard` sets, unless these settings are given themselves. */
const WITHOUT_LIFEGUARD = { suspicionStretch: 1, localHealthMax: 0, buddy: false, nack: false }

/** A setting without an option is a compile error. */
const settingOptions = {
  probeInterval: duration(
    'Time between probes, from 1ms. Higher means less traffic but slower failure detection.',
    PLAIN,
  ),
  probeTimeout: duration(
    'Wait for a direct ack; scales with the interval by default. Higher tolerates slow links but leaves less time for indirect probes.',
    PLAIN,
  ),
  relays: integer(
    'Members asked to probe indirectly after a timeout. Higher means fewer false suspicions but more traffic per failed probe.',
    COUNT,
  ),
  suspicion: duration(
    'Time a suspect has to refute before it is declared dead. Higher means fewer false positives but slower detection.',
    PLAIN,
  ),
  suspicionGrows: toggle(
    'Scale the suspicion timeout by log10 of the cluster size. Slows detection above 10 members.',
    SWITCH,
  ),
  suspicionStretch: decimal(
    'Lifeguard: timeout multiplier for unconfirmed suspicions; 1 disables it. Higher means fewer false positives but slower detection when few members confirm.',
    PLAIN,
  ),
  confirmations: integer(
    'Lifeguard: confirmations needed to reach the minimum suspicion timeout. Higher demands more evidence but slows detection.',
    COUNT,
  ),
  localHealthMax: integer(
    'Lifeguard: maximum local health score; 0 disables it. Higher makes a slow member raise fewer false suspicions but detect real failures later.',
    COUNT,
  ),
  buddy: toggle(
    'Lifeguard: notify a suspect directly so that it refutes sooner. Adds one update to messages sent to it.',
    SWITCH,
  ),
  nack: toggle(
    'Lifeguard: relays report an unresponsive target. Adds one message per relay to a failed probe.',
    SWITCH,
  ),
  retransmitFactor: integer(
    'Each member sends an update up to factor × ceil(log10(n + 1)) times. Higher survives more packet loss but uses more bandwidth.',
    COUNT,
  ),
  gossipInterval: duration(
    'Time between gossip rounds; 0 disables them. Higher means fewer packets but slower spread of updates.',
    PLAIN,
  ),
  gossipFanout: integer(
    'Members contacted per gossip round. Higher spreads updates faster but sends larger bursts.',
    COUNT,
  ),
  antiEntropy: duration(
    'Time between full state syncs (push/pull); 0 disables them. Higher saves bandwidth but heals partitions more slowly.',
    PLAIN,
  ),
  reap: duration(
    'How long dead and departed members are retained. Higher guards against stale updates but enlarges member lists and state syncs.',
    PLAIN,
  ),
  datagramBytesMax: integer(
    'Maximum datagram size in bytes. Higher fits more updates but risks IP fragmentation and loss.',
    COUNT,
  ),
  joinBackoff: duration(
    'Initial wait between join attempts; doubles each time. Higher eases the load on seeds but delays joining.',
    PLAIN,
  ),
  joinTimeout: duration(
    'How long to keep trying to join. Higher tolerates slow seeds but reports a wrong address later.',
    PLAIN,
  ),
  leave: duration(
    'How long a leaving member gossips its departure. Higher reaches more members but slows shutdown.',
    PLAIN,
  ),
  contextOnWire: toggle(
    'Send trace context with probes so that peers add their spans to the trace. Adds 25 bytes per message. Pings are then not acked early, so RTT includes the protocol.',
    SWITCH,
  ),
  tcpPing: toggle(
    'After a probe timeout, also ping over TCP, so that members survive blocked UDP. Adds one connection to each such probe.',
    SWITCH,
  ),
  trustClosedPort: toggle(
    'Skip the suspicion timeout if the TCP and UDP ports are closed and a relay sends a nack. Even a quick restart then counts as a death.',
    SWITCH,
  ),
  pauseGrace: duration(
    'Extra suspicion time for a member whose port accepts connections. Higher tolerates longer pauses but detects a hung process later.',
    PLAIN,
  ),
  witnesses: integer(
    'Nacks from other members needed to declare a suspect dead; 0 disables the check. Higher means fewer false positives but more messages and slower detection.',
    COUNT,
  ),
  isolationTimeout: duration(
    'Wait for witnesses before declaring a death without gossiping it; 30s unless set. Higher rides out longer isolation but delays a last survivor.',
    PLAIN,
  ),
} satisfies {
  [Key in Setting as CamelCase<(typeof SETTING_FLAGS)[Key]>]: Option<Required<ProtocolConfig>[Key]>
}

export const protocolOptions = {
  preset: choice(Object.keys(PRESETS) as PresetName[])(
    'Base protocol settings; the other protocol flags override them.',
    PLAIN,
  ),
  ...settingOptions,
  noLifeguard: toggle(
    'Disable all four Lifeguard extensions, except those set by their own flags. Slow members then cause more false positives.',
    PLAIN,
  ),
}

export function settingsRequest(values: Partial<Values<typeof protocolOptions>>): SettingsRequest {
  const entries = Object.entries(SETTING_FLAGS)
    .map(([setting, flag]) => [setting, values[optionName(flag) as keyof typeof settingOptions]])
    .filter(([, value]) => value !== undefined)
  const changed = { ...(values.noLifeguard && WITHOUT_LIFEGUARD), ...Object.fromEntries(entries) }
  return { preset: values.preset, changed }
}
