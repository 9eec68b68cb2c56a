/** The settings of our agent that `check --case random` varies. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import type { ProtocolConfig } from '../../agent/protocol/config.ts'
import { PRESETS, reapMsMin } from '../../agent/protocol/presets.ts'
import type { Features, Traits } from './adapter.ts'

export const FEATURES = {
  relayCount: [null, null, 1, 5],
  localHealthMax: [null, 0, 1, 2],
  suspicionStretch: [null, null, 3],
  buddy: [null, null, false],
  nack: [null, null, false],
  retransmitFactor: [null, null, 2, 12],
  gossipFanout: [null, null, 1, 8],
  reapMs: [null, null, 1600, 5000],
  datagramBytesMax: [null, null, 640, 9000],
  joinTimeoutMs: [null, null, null, 5000],
  leaveMs: [null, null, 0, 200],
  contextOnWire: [null, true],
  tcpPing: [null, true],
  trustClosedPort: [null, null, null, true],
  pauseGraceMs: [null, null, null, 1000],
  witnessCount: [null, null, null, 1, 4],
  isolationMs: [2000],
} as const satisfies { [Name in keyof ProtocolConfig]?: readonly (ProtocolConfig[Name] | null)[] }

/** A build refuses settings that it does not know, so it gets the optional ones only if its presets name them. */
export function featuresOfBuild(entry = ''): NonNullable<Traits['features']> {
  const presets = join(dirname(entry), 'protocol', `presets${extname(entry)}`)
  const source = entry !== '' && existsSync(presets) ? readFileSync(presets, 'utf8') : ''
  const isKnown = (name: string) => name in PRESETS.default || source.includes(`${name}:`)
  return Object.fromEntries(Object.entries(FEATURES).filter(([name]) => isKnown(name)))
}

/** Applies drawn features, together with the settings that they depend on. */
export function withFeatures(protocol: ProtocolConfig, features: Features): ProtocolConfig {
  const drawn: ProtocolConfig = { ...protocol, ...features }
  const { trustClosedPort, pauseGraceMs, witnessCount, isolationMs, probeIntervalMs } = drawn
  const config = {
    ...drawn,
    ...(Boolean(trustClosedPort || pauseGraceMs) && { tcpPing: true }),
    nack: drawn.nack || Boolean(trustClosedPort || witnessCount),
    ...(isolationMs !== undefined && { isolationMs: Math.max(isolationMs, probeIntervalMs) }),
  }
  return { ...config, reapMs: Math.max(config.reapMs, reapMsMin(config)) }
}
