/** Validates protocol settings: the range of each, and the constraints between them. */
import type { ProtocolConfig } from './config.ts'
import { reapMsMin } from './presets.ts'

type NumericSetting = {
  [Setting in keyof ProtocolConfig]-?: Required<ProtocolConfig>[Setting] extends number
    ? Setting
    : never
}[keyof ProtocolConfig]

type Bounds = {
  readonly min: number
  readonly max: number
  readonly whole?: true
  readonly zero?: true
  readonly optional?: true
}

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

/** `zero`: 0 is allowed, too, and switches that part of the protocol off. */
const BOUNDS: Record<NumericSetting, Bounds> = {
  probeIntervalMs: { min: 1, max: HOUR_MS },
  probeTimeoutMs: { min: 0.1, max: HOUR_MS },
  relayCount: { min: 0, max: 16, whole: true },
  suspicionMs: { min: 1, max: DAY_MS },
  suspicionStretch: { min: 1, max: 20 },
  confirmationCount: { min: 0, max: 16, whole: true },
  localHealthMax: { min: 0, max: 16, whole: true },
  retransmitFactor: { min: 1, max: 32 },
  gossipIntervalMs: { min: 1, max: HOUR_MS, zero: true },
  gossipFanout: { min: 1, max: 16, whole: true },
  antiEntropyMs: { min: 100, max: DAY_MS, zero: true },
  reapMs: { min: 1, max: 30 * DAY_MS },
  datagramBytesMax: { min: 640, max: 65_507, whole: true },
  joinBackoffMs: { min: 1, max: HOUR_MS },
  joinTimeoutMs: { min: 1, max: DAY_MS },
  leaveMs: { min: 0, max: 60_000 },
  pauseGraceMs: { min: 0, max: DAY_MS, optional: true },
  witnessCount: { min: 0, max: 16, whole: true, optional: true },
  isolationMs: { min: 1, max: DAY_MS, optional: true },
}

/** Validates a configuration. Returns one message per problem, or an empty array. */
export function configProblems(config: ProtocolConfig): readonly string[] {
  const problems: string[] = []
  for (const [setting, bounds] of Object.entries(BOUNDS) as [NumericSetting, Bounds][]) {
    const value = config[setting]
    if (value === undefined && bounds.optional) continue
    const problem = boundsProblem(setting, value as number, bounds)
    if (problem !== undefined) problems.push(problem)
  }
  return 0 < problems.length
    ? problems
    : [...combinationProblems(config), ...evidenceProblems(config)]
}

function boundsProblem(setting: string, value: number, bounds: Bounds): string | undefined {
  const { min, max, whole = false, zero = false } = bounds
  const isInRange = Number.isFinite(value) && min <= value && value <= max
  const isWhole = !whole || Number.isInteger(value)
  if ((isInRange && isWhole) || (zero && value === 0)) return undefined
  const kind = whole ? 'a whole number' : 'a number'
  return `${setting} is ${value}: expected ${kind} from ${min} to ${max}${zero ? ', or 0 for off' : ''}`
}

function combinationProblems(config: ProtocolConfig): readonly string[] {
  const { probeIntervalMs, probeTimeoutMs, suspicionMs, suspicionStretch, reapMs } = config
  const problems: string[] = []
  if (probeIntervalMs <= probeTimeoutMs) {
    problems.push(
      `probeTimeoutMs (${probeTimeoutMs}) must be below probeIntervalMs (${probeIntervalMs}): indirect probes need the rest of the interval`,
    )
  }
  const refutationMs = Math.max(probeIntervalMs, 2 * probeTimeoutMs)
  if (suspicionMs < refutationMs) {
    problems.push(
      `suspicionMs (${suspicionMs}) is shorter than a member needs to refute: at least ${refutationMs}, the longer of one probe interval and two probe timeouts`,
    )
  }
  const isGossipSlow = config.gossipIntervalMs === 0 || suspicionMs <= config.gossipIntervalMs
  if (isGossipSlow && suspicionMs < 2 * probeIntervalMs) {
    problems.push(
      `suspicionMs (${suspicionMs}) must be at least two probe intervals (${2 * probeIntervalMs}) while gossip is off or slower: updates then spread only with probes`,
    )
  }
  if (reapMs < 2 * suspicionMs * suspicionStretch) {
    problems.push(
      `reapMs (${reapMs}) must be at least twice the longest suspicion timeout (${2 * suspicionMs * suspicionStretch}), or stale updates can revive dead members`,
    )
  }
  if (config.joinTimeoutMs < config.joinBackoffMs) {
    problems.push(
      `joinTimeoutMs (${config.joinTimeoutMs}) is below joinBackoffMs (${config.joinBackoffMs}): there would be no second attempt`,
    )
  }
  return problems
}

function evidenceProblems(config: ProtocolConfig): readonly string[] {
  const { tcpPing, trustClosedPort, pauseGraceMs, witnessCount, isolationMs, reapMs } = config
  const problems: string[] = []
  if (!tcpPing && trustClosedPort) problems.push('trustClosedPort needs tcpPing')
  if (!tcpPing && pauseGraceMs) problems.push('pauseGraceMs needs tcpPing')
  if (trustClosedPort && !(config.nack && 0 < config.relayCount)) {
    problems.push('trustClosedPort needs nack, and a relayCount above 0')
  }
  if (witnessCount && !config.nack) problems.push('witnessCount needs nack')
  if (witnessCount && isolationMs !== undefined && isolationMs < config.probeIntervalMs) {
    problems.push(
      `isolationMs (${isolationMs}) is below probeIntervalMs (${config.probeIntervalMs}): witnesses would have no time to answer`,
    )
  }
  if ((pauseGraceMs || witnessCount) && reapMs < reapMsMin(config)) {
    problems.push(
      `reapMs (${reapMs}) must be at least ${reapMsMin(config)} to outlast pauseGraceMs and isolationMs, or stale updates can revive dead members`,
    )
  }
  return problems
}
