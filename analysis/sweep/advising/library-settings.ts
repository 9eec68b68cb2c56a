/**
 * The settings that `--advise` may choose for each library, and how to write them in its configuration. The formulas
 * here only propose candidates. Every number in a report comes from simulating the library.
 */

/** The cluster that the advice is for. */
export type ClusterShape = {
  readonly members: number
  readonly loss: number
  /** The one-way network delay, including jitter. */
  readonly delayMs: number
}

/** Settings in terms that both libraries share. */
export type Tuning = {
  readonly probeIntervalMs: number
  /** The suspicion timeout in probe intervals, before it is scaled by the cluster size. */
  readonly multiplier: number
  /** An index into `LEVELS`. */
  readonly level: number
}

export type Candidate = Tuning & {
  /** The display name in tables and charts. */
  readonly label: string
  readonly suspicionMs: number
  /** Every setting that the search decides, by the library's name for it. */
  readonly settings: Readonly<Record<string, string>>
  /** The same settings as configuration lines, by program. */
  readonly configurations: Readonly<Record<string, readonly string[]>>
  /** Whether the settings equal the LAN defaults of the library's released versions. */
  readonly isDefault: boolean
}

/**
 * Levels of protection against packet loss. Each level sends more messages than the previous one, and the higher levels
 * reserve more of the detection time for the suspicion timeout.
 */
export const LEVELS = [
  { multiplierMin: 4, redundancy: 1 },
  { multiplierMin: 4, redundancy: 2 },
  { multiplierMin: 8, redundancy: 3 },
  { multiplierMin: 12, redundancy: 5 },
] as const

const PROBE_INTERVALS_MS = [5000, 3000, 2000, 1500, 1000, 750, 500, 400, 300, 200, 150, 100]
export const MULTIPLIER_MIN = 2
/**
 * At the longest probe interval this gives a suspicion timeout of minutes. A higher limit would only lengthen the runs.
 */
const MULTIPLIER_MAX = 24
/**
 * Probe intervals from a crash to the first suspicion, at p99. The time until a crashed member is first probed is
 * exponentially distributed, and below 4.6 intervals in 99 % of crashes. That probe fails one interval later.
 */
const INTERVALS_TO_SUSPICION = 5.6
const GOSSIP_ROUNDS = 3
const DEFAULT = { probeIntervalMs: 1000, multiplier: 4, level: 0 } as const

type Values = Readonly<Record<'probeMs' | 'gossipMs' | 'suspicionMs' | 'redundancy', number>> &
  Pick<Tuning, 'multiplier'>
type FormattedSettings = Pick<Candidate, 'settings' | 'configurations'>

const LIBRARIES = {
  /** `probesPerRun` is the budget of probe cycles per run, which keeps a run to a few seconds of CPU time. */
  memberlist: { write: memberlistSettings, probesPerRun: 20_000, hasDefaultLevel: true },
  foca: { write: focaSettings, probesPerRun: 100_000, hasDefaultLevel: false },
}

export type AdvisedLibrary = keyof typeof LIBRARIES

export function isAdvisable(name: string): name is AdvisedLibrary {
  return Object.hasOwn(LIBRARIES, name)
}

export function candidateOf(
  library: AdvisedLibrary,
  cluster: ClusterShape,
  { probeIntervalMs, multiplier, level }: Tuning,
): Candidate {
  const { write, hasDefaultLevel } = LIBRARIES[library]
  const { redundancy } = LEVELS[level] ?? LEVELS[0]
  const suspicionMs = Math.round((multiplier * probeIntervalMs * scaleOf(cluster)) / 10) * 10
  const gossipMs = gossipIntervalMs(probeIntervalMs)
  const values = { probeMs: probeIntervalMs, gossipMs, suspicionMs, multiplier, redundancy }
  const timing = `probe ${duration(probeIntervalMs)}, suspicion ${duration(Number(suspicionMs.toPrecision(2)))}`
  return {
    probeIntervalMs,
    multiplier,
    level,
    suspicionMs,
    ...write(values, cluster),
    label: redundancy === 1 ? timing : `${timing}, redundancy ×${redundancy}`,
    isDefault:
      hasDefaultLevel &&
      probeIntervalMs === DEFAULT.probeIntervalMs &&
      multiplier === DEFAULT.multiplier &&
      level === DEFAULT.level,
  }
}

/**
 * Chooses the longest probe interval that leaves room for the level's minimum suspicion multiplier, and then the
 * longest suspicion timeout that should detect 99 % of crashes within `budgetMs`. If nothing fits, returns the fastest
 * settings.
 */
export function tuningFor(cluster: ClusterShape, budgetMs: number, level: number): Tuning {
  // Skip intervals too short for an indirect probe, which takes two round trips. The longest is always kept.
  const usableIntervalsMs = PROBE_INTERVALS_MS.filter(
    (ms, index) => index === 0 || ms >= 4 * cluster.delayMs,
  )
  const tunings = usableIntervalsMs.map((probeIntervalMs) => {
    const spreadMs = GOSSIP_ROUNDS * (gossipIntervalMs(probeIntervalMs) + cluster.delayMs)
    const remainingMs = budgetMs - INTERVALS_TO_SUSPICION * probeIntervalMs - spreadMs
    const fittingMultiplier = Math.floor(remainingMs / (probeIntervalMs * scaleOf(cluster)))
    const multiplier = Math.min(MULTIPLIER_MAX, Math.max(MULTIPLIER_MIN, fittingMultiplier))
    return { probeIntervalMs, multiplier, level }
  })
  const { multiplierMin } = LEVELS[level] ?? LEVELS[0]
  return (tunings.find(({ multiplier }) => multiplier >= multiplierMin) ?? tunings.at(-1)) as Tuning
}

/** A crash, its detection and the restart take about the suspicion timeout plus this many probe intervals. */
const INTERVALS_PER_CRASH = 5
const CRASHES_PER_RUN = { min: 8, max: 100 }

/** The simulated duration of one run. Without a tuning, the library's defaults are assumed. */
export function runDurationMs(
  library: AdvisedLibrary,
  cluster: ClusterShape,
  { probeIntervalMs, multiplier }: Tuning = DEFAULT,
): number {
  const perCrash = multiplier * scaleOf(cluster) + INTERVALS_PER_CRASH
  const affordableIntervals = LIBRARIES[library].probesPerRun / cluster.members
  const { min, max } = CRASHES_PER_RUN
  const intervals = Math.max(min * perCrash, Math.min(max * perCrash, affordableIntervals))
  return Math.ceil((intervals * probeIntervalMs) / 1000) * 1000
}

/** The factor by which the suspicion timeout grows with the cluster size, as in memberlist. */
function scaleOf({ members }: ClusterShape): number {
  return Math.max(1, Math.log10(members))
}

/** Five gossip rounds per probe, as in both libraries' defaults, and never less often than their default of 200 ms. */
function gossipIntervalMs(probeIntervalMs: number): number {
  return Math.min(200, probeIntervalMs / 5)
}

/** Uses only fields that Consul's `gossip_lan` also has, so that the Go and HCL forms are equivalent. */
function memberlistSettings({
  probeMs,
  gossipMs,
  multiplier,
  redundancy,
}: Values): FormattedSettings {
  const fields = [
    ['ProbeInterval', 'probe_interval', { ms: probeMs }],
    ['ProbeTimeout', 'probe_timeout', { ms: probeMs / 2 }],
    ['SuspicionMult', 'suspicion_mult', multiplier],
    ['RetransmitMult', 'retransmit_mult', 4 * redundancy],
    ['GossipInterval', 'gossip_interval', { ms: gossipMs }],
    ['GossipNodes', 'gossip_nodes', Math.max(3, 1 + redundancy)],
  ] as const
  const formatValue = (value: number | { ms: number }, time: (ms: number) => string): string =>
    typeof value === 'number' ? String(value) : time(value.ms)
  const go = (ms: number): string =>
    ms % 1000 === 0 ? `${ms / 1000} * time.Second` : `${ms} * time.Millisecond`
  const hcl = (ms: number): string => `"${duration(ms)}"`
  return {
    settings: Object.fromEntries(
      fields.map(([name, , value]) => [name, formatValue(value, duration)]),
    ),
    configurations: {
      memberlist: [
        'config := memberlist.DefaultLANConfig()',
        ...fields.map(([name, , value]) => `config.${name} = ${formatValue(value, go)}`),
      ],
      Consul: [
        'gossip_lan {',
        ...fields.map(([, name, value]) => `  ${name.padEnd(15)} = ${formatValue(value, hcl)}`),
        '}',
      ],
    },
  }
}

/**
 * With t transmissions by each member, an update misses one of n members with a probability of about n·e^−t. Using t =
 * ln(n) + this margin keeps that probability at about 0.1 %.
 */
const TRANSMISSIONS_MARGIN = 7
const TRANSMISSIONS_MAX = 255

/**
 * foca has no state sync, so a member that misses an update learns of the crash only from its own probe. With foca's
 * default number of transmissions, that happens too often to detect 95 % of crashes in time.
 */
function focaSettings(values: Values, { members, loss }: ClusterShape): FormattedSettings {
  const { probeMs, gossipMs, suspicionMs, redundancy } = values
  const neededTransmissions = (Math.log(members) + TRANSMISSIONS_MARGIN) / (1 - loss)
  const transmissions = Math.min(
    TRANSMISSIONS_MAX,
    Math.ceil((neededTransmissions * (1 + redundancy)) / 2),
  )
  const relays = 3 * redundancy
  const time = (ms: number): string => `Duration::from_millis(${ms})`
  return {
    settings: {
      probe_period: duration(probeMs),
      probe_rtt: duration(probeMs / 2),
      suspect_to_down_after: duration(suspicionMs),
      num_indirect_probes: String(relays),
      max_transmissions: String(transmissions),
      'periodic_gossip.frequency': duration(gossipMs),
    },
    configurations: {
      foca: [
        'use std::{num::NonZero, time::Duration};',
        '',
        `let mut config = foca::Config::new_lan(NonZero::new(${members}).unwrap());`,
        `config.probe_period = ${time(probeMs)};`,
        `config.probe_rtt = ${time(probeMs / 2)};`,
        `config.suspect_to_down_after = ${time(suspicionMs)};`,
        `config.num_indirect_probes = NonZero::new(${relays}).unwrap();`,
        `config.max_transmissions = NonZero::new(${transmissions}).unwrap();`,
        `config.periodic_gossip.as_mut().unwrap().frequency = ${time(gossipMs)};`,
      ],
    },
  }
}

/** Formats a duration in the syntax that both Go and our flags accept. */
function duration(ms: number): string {
  return ms < 1000 ? `${ms}ms` : `${ms / 1000}s`
}
