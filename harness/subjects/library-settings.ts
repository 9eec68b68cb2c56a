/** Maps our protocol settings to those of libraries whose suspicion timeout is a multiple of the probe interval. */
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { configFrom, type PresetName } from '../../agent/protocol/presets.ts'
import { formatNumber } from '../../analysis/formatting/format.ts'
import { refuse } from '../machine/option.ts'
import type { Setting } from './adapter.ts'

/** One of our settings, with the library's name and value for it. */
export type Translation<Value> = readonly [setting: Setting, name: string, value: Value]

const ROUNDING_ERROR = 1e-9

/** The suspicion timeout follows the probe interval unless it is changed too. `defaults` amend the preset. */
export function configureMultiples(
  name: string,
  preset: PresetName,
  changed: Partial<ProtocolConfig>,
  defaults: Partial<ProtocolConfig> = {},
): ProtocolConfig {
  const config = configFrom(preset, { ...defaults, ...changed })
  const basis = changed.suspicionMs === undefined ? configFrom(preset, defaults) : config
  const multiples = [
    ['--suspicion', basis.suspicionMs / basis.probeIntervalMs, 'a multiple of --probe-interval'],
    ['--suspicion-stretch', config.suspicionStretch, 'an integer'],
  ] as const
  for (const [flag, multiple, remedy] of multiples) {
    if (Math.abs(multiple - Math.round(multiple)) < ROUNDING_ERROR) continue
    refuse(
      `${flag}: ${name} takes whole multiples only, not ${formatNumber(multiple)}`,
      `Make ${flag} ${remedy}.`,
    )
  }
  const suspicionMs = suspicionMultiplier(basis) * config.probeIntervalMs
  return configFrom(preset, { ...defaults, ...changed, suspicionMs })
}

export function suspicionMultiplier({ suspicionMs, probeIntervalMs }: ProtocolConfig): number {
  return Math.round(suspicionMs / probeIntervalMs)
}

/**
 * The settings that the user changed and those that follow from them, by the library's names. The rest are left to
 * the library, because another version may have other defaults.
 */
export function overridesOf<Value>(
  translate: (protocol: ProtocolConfig) => readonly Translation<Value>[],
  defaults: ProtocolConfig,
  protocol: ProtocolConfig,
  changed: readonly Setting[],
): Readonly<Record<string, Value>> {
  const defaultValues = new Map(translate(defaults).map(([, name, value]) => [name, value]))
  return Object.fromEntries(
    translate(protocol)
      .filter(
        ([setting, name, value]) => changed.includes(setting) || value !== defaultValues.get(name),
      )
      .map(([, name, value]) => [name, value]),
  )
}
