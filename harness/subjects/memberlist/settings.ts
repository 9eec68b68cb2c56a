/** Our settings as fields of `memberlist.Config`. The presets `lan`, `wan` and `local` are memberlist's own. */
import type { ProtocolConfig } from '../../../agent/protocol/config.ts'
import { PRESETS, type PresetName } from '../../../agent/protocol/presets.ts'
import type { OwnSettings, Setting } from '../adapter.ts'
import {
  configureMultiples,
  overridesOf,
  suspicionMultiplier,
  type Translation,
} from '../library-settings.ts'

export const CHANGEABLE_SETTINGS: readonly Setting[] = translate(PRESETS.lan).map(
  ([setting]) => setting,
)
export const FIXED_SETTINGS: readonly Setting[] = ['suspicionGrows', 'buddy', 'nack']
export const MEMBERLIST_SETTINGS: readonly Setting[] = [
  ...CHANGEABLE_SETTINGS,
  ...FIXED_SETTINGS,
  'confirmationCount',
]

/** memberlist expects two confirmations fewer than its suspicion multiplier. */
export function configure(preset: PresetName, changed: Partial<ProtocolConfig>): ProtocolConfig {
  const config = configureMultiples('memberlist', preset, changed)
  return { ...config, confirmationCount: Math.max(0, suspicionMultiplier(config) - 2) }
}

/** The fields to set on top of the preset. */
export function configOverrides(
  preset: PresetName,
  protocol: ProtocolConfig,
  changed: readonly Setting[],
): Readonly<Record<string, number>> {
  return overridesOf(translate, PRESETS[preset], protocol, changed)
}

/** Converts the settings from `--set` to the JSON values that Go reads, with durations in nanoseconds. */
export function ownFields(own: OwnSettings): Readonly<Record<string, number | boolean>> {
  return Object.fromEntries(
    Object.entries(own).map(([name, { kind, value }]) => [
      name,
      kind === 'duration' ? nanoseconds(Number(value)) : value,
    ]),
  )
}

function nanoseconds(durationMs: number): number {
  return Math.round(durationMs * 1e6)
}

function translate(protocol: ProtocolConfig): Translation<number>[] {
  return [
    ['probeIntervalMs', 'ProbeInterval', nanoseconds(protocol.probeIntervalMs)],
    ['probeTimeoutMs', 'ProbeTimeout', nanoseconds(protocol.probeTimeoutMs)],
    ['suspicionMs', 'SuspicionMult', suspicionMultiplier(protocol)],
    ['suspicionStretch', 'SuspicionMaxTimeoutMult', protocol.suspicionStretch],
    ['gossipIntervalMs', 'GossipInterval', nanoseconds(protocol.gossipIntervalMs)],
    ['gossipFanout', 'GossipNodes', protocol.gossipFanout],
    ['antiEntropyMs', 'PushPullInterval', nanoseconds(protocol.antiEntropyMs)],
    ['relayCount', 'IndirectChecks', protocol.relayCount],
    ['retransmitFactor', 'RetransmitMult', protocol.retransmitFactor],
    ['localHealthMax', 'AwarenessMaxMultiplier', protocol.localHealthMax + 1],
    ['datagramBytesMax', 'UDPBufferSize', protocol.datagramBytesMax],
  ]
}
