/** Named sets of settings to start from. */
import type { ProtocolConfig } from './config.ts'

/** Values shared by the presets. */
const BASE: ProtocolConfig = {
  probeIntervalMs: 1000,
  probeTimeoutMs: 500,
  relayCount: 2,
  suspicionMs: 2000,
  suspicionGrows: false,
  suspicionStretch: 1,
  confirmationCount: 2,
  localHealthMax: 7,
  buddy: true,
  nack: true,
  retransmitFactor: 6,
  gossipIntervalMs: 200,
  gossipFanout: 3,
  antiEntropyMs: 30_000,
  reapMs: 60_000,
  datagramBytesMax: 1400,
  joinBackoffMs: 100,
  joinTimeoutMs: 15_000,
  leaveMs: 1000,
  contextOnWire: false,
}

export const ISOLATION_MS = 30_000

export const PRESETS = {
  /** As swim-rs documents it: a member is dead two seconds after a probe cycle on it has failed. */
  default: BASE,
  /** memberlist's DefaultLANConfig. */
  lan: {
    ...BASE,
    relayCount: 3,
    retransmitFactor: 4,
    suspicionMs: 4000,
    suspicionGrows: true,
    suspicionStretch: 6,
  },
  /** memberlist's DefaultWANConfig. */
  wan: {
    ...BASE,
    probeIntervalMs: 5000,
    probeTimeoutMs: 3000,
    relayCount: 3,
    retransmitFactor: 4,
    suspicionMs: 30_000,
    suspicionGrows: true,
    suspicionStretch: 6,
    confirmationCount: 4,
    gossipIntervalMs: 500,
    gossipFanout: 4,
    antiEntropyMs: 60_000,
    reapMs: 360_000,
    leaveMs: 3000,
  },
  /** memberlist's DefaultLocalConfig, for one host, where relays help little. */
  local: {
    ...BASE,
    probeTimeoutMs: 200,
    relayCount: 1,
    suspicionMs: 3000,
    suspicionGrows: true,
    suspicionStretch: 6,
    confirmationCount: 1,
    retransmitFactor: 2,
    gossipIntervalMs: 100,
    antiEntropyMs: 15_000,
  },
  /**
   * The paper (Das, Gupta, Motivala 2002) and nothing else: no
   * Lifeguard, no dedicated gossip, and state sync only to join.
   */
  swim: {
    ...BASE,
    relayCount: 3,
    suspicionMs: 3000,
    suspicionGrows: true,
    confirmationCount: 0,
    localHealthMax: 0,
    buddy: false,
    nack: false,
    gossipIntervalMs: 0,
    antiEntropyMs: 0,
  },
  /** For a LAN: asks the target's kernel and other members for evidence, instead of waiting longer. */
  resilient: {
    ...BASE,
    probeTimeoutMs: 300,
    relayCount: 3,
    suspicionMs: 3000,
    suspicionGrows: true,
    localHealthMax: 1,
    gossipIntervalMs: 100,
    tcpPing: true,
    trustClosedPort: true,
    pauseGraceMs: 5000,
    witnessCount: 4,
    isolationMs: ISOLATION_MS,
  },
} as const satisfies Record<string, ProtocolConfig>

export type PresetName = keyof typeof PRESETS

/** Every setting, including the optional ones, with a value of its type. */
export const EVERY_SETTING: Required<ProtocolConfig> = PRESETS.resilient

/** The shortest retention of dead members that outlasts every suspicion about them. */
export function reapMsMin(config: ProtocolConfig): number {
  const { suspicionMs, suspicionStretch, pauseGraceMs = 0, isolationMs = ISOLATION_MS } = config
  const checkMs = config.witnessCount ? isolationMs : 0
  return 2 * (suspicionMs * suspicionStretch + pauseGraceMs) + checkMs
}

/**
 * A preset with overrides. Unless overridden too, the probe timeout keeps its ratio to the probe interval, and dead
 * members are retained for at least two suspicion timeouts.
 */
export function configFrom(
  preset: PresetName,
  overrides: Partial<ProtocolConfig> = {},
): ProtocolConfig {
  const base: ProtocolConfig = PRESETS[preset]
  const merged = { ...base, ...overrides }
  const { probeIntervalMs } = merged
  return {
    ...merged,
    probeTimeoutMs:
      overrides.probeTimeoutMs ?? base.probeTimeoutMs * (probeIntervalMs / base.probeIntervalMs),
    reapMs: overrides.reapMs ?? Math.max(base.reapMs, reapMsMin(merged)),
  }
}
