/**
 * The metric catalogue. Thresholds, comparisons, bisection, history, sweeps, field comparisons and run summaries take
 * titles and values from here. To add a metric, add an entry to `CATALOGUE`.
 */

import { mean, median } from 'simple-statistics'
import type { Values } from '../records/field.ts'
import type { Quantity } from '../records/quantity.ts'
import type { Distribution, RunRecord } from '../records/run-record.ts'
import type { Updates } from '../records/updates.ts'
import { isRolloutAlone, replacedIn } from './capacity/backlog.ts'
import { memberCost, type Usage } from './capacity/member-cost.ts'
import { type DetectionStages, detectionStages } from './detection/detection-stages.ts'
import { healingsOf } from './detection/healings.ts'
import { healthyDeaths, healthySuspicions } from './detection/healthy-members.ts'
import { lossTheory } from './detection/loss-theory.ts'
import { type TimedNouns, timedNouns } from './latency/rtt-assumptions.ts'
import { growthPerS } from './resource-growth.ts'

/** The part of a record that metrics read. A run in progress has it too, except for the optional fields. */
export type MeasuredFigures = Pick<
  RunRecord,
  | ('rtt' | 'lag' | 'witnessed' | 'probes' | 'convergenceS' | 'bareRtt')
  | ('detection' | 'falsePositives' | 'cpu' | 'memory' | 'messages' | 'traffic')
> &
  Partial<Pick<RunRecord, 'accusations' | 'faults' | 'updates' | 'resources' | 'counters'>> &
  Partial<Pick<RunRecord, 'network' | 'measuredUnder' | 'implementation' | 'peers'>> &
  Partial<Pick<RunRecord, 'durationS' | 'config' | 'otherRequests' | 'requestKinds'>>

export type Metric = Quantity & {
  /** The value of one run. Null if not measured; undefined if the implementation does not report it. */
  readonly of: (record: MeasuredFigures) => number | null | undefined
}

/**
 * How sweeps and field comparisons combine runs. `mean` has Student's t interval, `positive-mean` the same on a
 * logarithmic scale, and `rate` divides events by member-hours.
 */
export type Estimator = 'mean' | 'positive-mean' | 'rate'

/** What a run must have for a metric to be measured. */
type Need =
  | ('load' | 'crashes' | 'baseline' | 'traffic-counts')
  /** Clusters that share a machine distort the metric. */
  | 'serial-runs'
  /** Among scripted peers, the metric would measure the script. */
  | 'real-peers'
  /** A library's simulator does not report it. */
  | 'no-simulator'

/** The sources of metrics, and what they need. A metric's id begins with its source. */
const SOURCES = {
  rtt: ['serial-runs', 'real-peers', 'no-simulator'],
  otherRequests: ['serial-runs', 'real-peers', 'no-simulator'],
  answer: ['serial-runs', 'real-peers'],
  lag: ['serial-runs', 'no-simulator'],
  bareRtt: ['baseline', 'serial-runs', 'real-peers', 'no-simulator'],
  detection: ['crashes', 'real-peers'],
  falsePositives: ['real-peers'],
  news: ['real-peers', 'no-simulator'],
  probes: ['no-simulator'],
  messages: ['no-simulator'],
  traffic: ['traffic-counts'],
  cpu: ['serial-runs', 'no-simulator'],
  memory: ['no-simulator'],
  updates: ['load', 'real-peers'],
  growth: [],
  convergence: [],
  reconvergence: [],
  peers: [],
  field: [],
} as const satisfies Record<string, readonly Need[]>

type Source = keyof typeof SOURCES

export type Definition = Metric & {
  readonly source: Source
  readonly needs: readonly Need[]
  readonly estimator: Estimator
  /** Only reported: never a threshold, and never compared between two sides. */
  readonly isDescriptive?: true
  /** Shows the metric in sweeps. `key` is its name in their JSON; `expected` is the range that theory gives a run. */
  readonly sweep?: {
    readonly key: string
    readonly heading: string
    readonly expected?: (record: RunRecord) => readonly [number, number] | undefined
  }
  /** Shows the metric in field comparisons. `key` is its name in field.json, which stores its values. */
  readonly field?: {
    readonly key: keyof Values
    /** The displayed unit, and the factor that converts stored values to it. */
    readonly unit: string
    readonly scale?: number
    /** Its column in the terminal summary. Metrics that have one are also in the overview chart. */
    readonly heading?: string
    /**
     * The text shown for a timeout, such as `not detected`. Metrics that can time out are estimated by their median.
     */
    readonly miss?: string
    /**
     * The metric only gives context for another metric. It has no chart, and is not used to find where our agent loses.
     */
    readonly isUnranked?: true
  }
}

type Details = Partial<Omit<Definition, 'id' | 'title' | 'unit' | 'of'>>

/** For events that should never happen, an increase of one event per two runs is large enough to matter. */
const RARE_EVENT = { marginAbsolute: 0.5, estimator: 'rate' } as const
const REMOVALS = 'removals per member-hour'

/** Sweeps and field comparisons show their metrics in this order. */
export const CATALOGUE = catalogue([
  ...latencies('rtt', 'RTT', ({ rtt }) => rtt, { scalesWithBareRtt: true }),
  metric(
    'otherRequests.p50',
    'RTT p50 of other requests',
    'seconds',
    ({ otherRequests }) => otherRequests?.[0]?.p50 ?? null,
  ),
  ...latencies('answer', 'ping response time', ({ witnessed }) => witnessed?.answerTime),
  ...latencies('lag', 'scheduling lag', ({ lag }) => lag),

  stageMean('suspect', 'firstSuspectS', 'firstSuspicion', 'first suspicion'),
  stageMean('first', 'firstDeadS', 'firstVerdict', 'first detection'),
  stageMean('all', 'allDeadS', 'lastVerdict', 'full detection'),
  metric(
    'reconvergence',
    'time to reconverge',
    'seconds',
    ({ faults = [] }) => healingsOf(faults)?.agreedAfterS?.mean ?? null,
    { isDescriptive: true, sweep: { key: 'healing', heading: 'reconverged' } },
  ),
  metric(
    'falsePositives.healthySuspicions',
    'healthy members suspected',
    'count',
    healthy(healthySuspicions),
    {
      ...RARE_EVENT,
      sweep: { key: 'falseSuspicions', heading: 'suspected', expected: suspicionsFromLoss },
    },
  ),
  metric(
    'falsePositives.healthyDeaths',
    'healthy members declared dead',
    'count',
    healthy(healthyDeaths),
    { ...RARE_EVENT, sweep: { key: 'falseDeaths', heading: 'declared dead' } },
  ),

  // Each of these metrics covers one phase of a field run, and is computed from the member lists of all observers.
  detectionMetric('killed process', 'detectionS', 'killed'),
  detectionMetric('silent host', 'silentDetectionS', 'silent'),
  detectionMetric('hung process', 'hungDetectionS', 'hung'),
  detectionMetric('packet loss', 'lossDetectionS', 'lossy'),
  phaseMetric('False positives, slow members', 'count', {
    key: 'slowDeaths',
    unit: REMOVALS,
    heading: 'FP slow',
  }),
  phaseMetric('False positives, packet loss', 'count', {
    key: 'lossDeaths',
    unit: REMOVALS,
    heading: 'FP loss',
  }),
  phaseMetric('False positives, one-way loss', 'count', { key: 'oneWayDeaths', unit: REMOVALS }),
  phaseMetric('False positives, pauses', 'count', { key: 'pauseDeaths', unit: REMOVALS }),
  phaseMetric('Time wrongly removed, packet loss', 'share', {
    key: 'lossDeadShare',
    unit: '% of the time',
    scale: 100,
    isUnranked: true,
  }),
  phaseMetric('Recovery after a partition', 'seconds', {
    key: 'recoveryS',
    unit: 'seconds',
    heading: 'heal',
    miss: 'did not recover',
  }),
  phaseMetric('Join time', 'seconds', { key: 'joinS', unit: 'seconds', miss: 'did not join' }),
  phaseMetric('Idle traffic', 'bytes', {
    key: 'bytesPerS',
    unit: 'bytes/s per member',
    heading: 'B/s',
  }),
  phaseMetric('Idle packets', 'per-second', { key: 'packetsPerS', unit: 'packets/s per member' }),

  metric('cpu.perAgent', 'CPU per agent (cores)', 'number', ({ cpu }) => cpu.perAgent, {
    estimator: 'positive-mean',
    field: { key: 'cpuCores', unit: '% of a core', scale: 100 },
  }),
  metric('memory.perAgent', 'memory per agent', 'bytes', ({ memory }) => memory.rssBytesPerAgent, {
    estimator: 'positive-mean',
    field: { key: 'rssBytes', unit: 'resident MiB', scale: 2 ** -20, heading: 'MiB' },
  }),
  metric(
    'messages.perAgent',
    'messages per agent',
    'per-second',
    ({ messages }) => positive(messages?.sentPerMemberPerSecond),
    { sweep: { key: 'messages', heading: 'messages/s' } },
  ),
  metric(
    'messages.bytesPerAgent',
    'bytes sent per agent per second',
    'bytes',
    ({ messages }) => positive(messages?.bytesPerMemberPerSecond),
    { sweep: { key: 'bytes', heading: 'sent/s' } },
  ),
  metric('probes.lost', lostTitle(timedNouns()), 'share', lostShare, { marginAbsolute: 0.001 }),
  metric('probes.unacked', unackedTitle(timedNouns()), 'share', unackedShare, {
    marginAbsolute: 0.01,
  }),
  growth('descriptors', 'descriptors', 'growth of open files', 0.5),
  growth('threads', 'threads', 'growth of threads', 0.5),
  growth('goroutines', 'goroutines', 'growth of goroutines', 1),
  growth('memory', 'rssBytes', 'growth of memory per second', 100 * 1024),
  metric('convergence', 'time to converge', 'seconds', ({ convergenceS }) => convergenceS),
  metric('detection.first', 'median first detection time', 'seconds', crashMedian('firstDeadS')),
  metric(
    'news.suspect',
    'suspicion dissemination time p50',
    'seconds',
    ({ witnessed }) => witnessed?.newsAge.suspect.p50,
  ),
  metric(
    'news.dead',
    'failure dissemination time p50',
    'seconds',
    ({ witnessed }) => witnessed?.newsAge.dead.p50,
    { sweep: { key: 'newsAge', heading: 'dissemination' } },
  ),
  metric('detection.all', 'median full detection time', 'seconds', crashMedian('allDeadS')),
  // Unlike the metrics of healthy members, these include running members that have an injected fault.
  metric(
    'falsePositives.suspicions',
    'false suspicions',
    'count',
    ({ falsePositives }) => falsePositives.suspicions ?? undefined,
    RARE_EVENT,
  ),
  metric(
    'falsePositives.deaths',
    'false deaths',
    'count',
    ({ falsePositives }) => falsePositives.deaths ?? undefined,
    RARE_EVENT,
  ),
  metric('bareRtt.p50', 'baseline RTT p50', 'seconds', bareRttP50S),
  metric(
    'traffic.packetsPerMember',
    'IP packets sent per member',
    'per-second',
    ({ traffic }) => traffic?.packetsPerMemberPerSecond ?? null,
    { sweep: { key: 'ipPackets', heading: 'IP packets/s' } },
  ),
  metric(
    'traffic.bytesPerMember',
    'IP bytes sent per member per second',
    'bytes',
    ({ traffic }) => traffic?.bytesPerMemberPerSecond ?? null,
    { sweep: { key: 'ipBytes', heading: 'IP bytes/s' } },
  ),

  updateMetric('published', 'updates published', 'count', (one) => one.published, {
    isDescriptive: true,
  }),
  updateMetric('latency.p50', 'update latency p50', 'seconds', ({ latency }) => latency.p50, {
    sweep: { key: 'updateLatency', heading: 'latency p50' },
  }),
  updateMetric('latency.p99', 'update latency p99', 'seconds', ({ latency }) => latency.p99, {
    sweep: { key: 'updateLatencyP99', heading: 'latency p99' },
  }),
  updateMetric('full.p50', 'time to reach all members p50', 'seconds', ({ full }) => full.p50, {
    sweep: { key: 'updateFull', heading: 'all members p50' },
  }),
  updateMetric('full.p99', 'time to reach all members p99', 'seconds', ({ full }) => full.p99),
  updateMetric('incomplete', 'incomplete updates', 'share', (one) => one.incomplete, {
    sweep: { key: 'updatesIncomplete', heading: 'incomplete' },
    marginAbsolute: 0.01,
  }),
  updateMetric('missed', 'missed deliveries', 'share', (one) => one.missed, {
    sweep: { key: 'updatesMissed', heading: 'undelivered' },
    marginAbsolute: 0.001,
  }),
  updateMetric('damaged', 'damaged deliveries', 'count', (one) => one.damaged ?? null, RARE_EVENT),
  updateMetric('repeated', 'repeated deliveries', 'count', (one) => one.repeated, RARE_EVENT),
  updateMetric('cpuPerUpdate', 'CPU time per update', 'seconds', (one) => one.cpuPerUpdate, {
    needs: [...SOURCES.updates, ...SOURCES.cpu],
  }),
  updateMetric('bytesPerUpdate', 'bytes sent per update', 'bytes', (one) => one.bytesPerUpdate, {
    sweep: { key: 'updateBytes', heading: 'sent/update' },
  }),

  peerMetric(
    'capacityPerSecond',
    'replacements that gossip carries',
    'per-second',
    ({ peers }) => peers?.capacityPerSecond,
    { better: 'higher' },
  ),
  peerMetric('load', 'load on gossip', 'share', ({ peers }) => peers?.gossipLoad),
  peerMetric(
    'cpuPerReplaced',
    'CPU time per replaced peer',
    'seconds',
    (run) => memberCost(run)?.cpuSPerReplaced,
  ),
  metric('peers.scenarioCpu', 'CPU use with the backlog', 'share', scenarioCpu, {
    estimator: 'positive-mean',
  }),
  peerMetric('backlog', 'backlog after the last change', 'seconds', ({ peers }) =>
    typeof peers?.changedAtS === 'number' ? peers.backlogS : null,
  ),
  ...(['p50', 'p99', 'max'] as const).map((name) =>
    peerMetric(
      `acks.${name}`,
      `ack latency ${name}`,
      'seconds',
      ({ peers }) => peers?.acks?.[name],
    ),
  ),
  peerMetric(
    'acks.late',
    'late acks',
    'count',
    // Under a network fault no ping is timed.
    ({ peers }) => (peers?.acks?.count || peers?.acks?.late ? peers.acks.late : null),
    { marginAbsolute: RARE_EVENT.marginAbsolute },
  ),
  peerMetric('joinCpu', 'CPU time to start and join', 'seconds', ({ peers }) => peers?.join?.cpuS),
  peerMetric(
    'joinTime',
    'time to learn every peer',
    'seconds',
    ({ peers }) => peers?.join?.durationS,
  ),
  peerMetric('joinerBusy', 'busy time of a joiner', 'seconds', ({ peers }) => peers?.joinerBusyS),
  peerMetric(
    'joinerSent',
    'data sent by a joiner',
    'bytes',
    ({ peers }) => peers?.join?.whole?.sentBytes,
  ),
  peerMetric(
    'joinerCpu',
    'CPU time of a joiner',
    'seconds',
    ({ peers }) => peers?.join?.whole?.cpuS,
  ),
  ...restAndPeak('Cpu', 'CPU use', 'share', 'cpuCores'),
  ...restAndPeak('Memory', 'memory', 'bytes', 'rssBytes'),
  ...restAndPeak('Sent', 'data sent per second', 'bytes', 'sentBytesPerS'),
  ...restAndPeak('Received', 'data received per second', 'bytes', 'receivedBytesPerS'),
])

/** The metrics that thresholds, comparisons, bisection and history accept. */
export const METRICS: readonly Metric[] = CATALOGUE.filter(({ isDescriptive }) => !isDescriptive)

/** Throws if two definitions share an id, a JSON key or a title. Titles are compared without case or punctuation. */
export function catalogue(definitions: readonly Definition[]): readonly Definition[] {
  const owners = new Map<string, string>()
  for (const { id, title, sweep, field } of definitions) {
    const words = title
      .toLowerCase()
      .match(/[\p{L}\d]+/gu)
      ?.join(' ')
    const names = { id, title: words, 'sweep key': sweep?.key, 'field key': field?.key }
    for (const [kind, name] of Object.entries(names)) {
      const owner = owners.get(`${kind} ${name}`)
      if (owner !== undefined) throw new Error(`${owner} and ${id} have the same ${kind}: ${name}`)
      if (name !== undefined) owners.set(`${kind} ${name}`, id)
    }
  }
  return definitions
}

/** Whether the metric with this id is in the catalogue, and comes from one of the sources. */
export function isFrom(id: string, ...sources: readonly Source[]): boolean {
  return CATALOGUE.some((one) => one.id === id && sources.includes(one.source))
}

export function needs(id: string, need: Need): boolean {
  return CATALOGUE.some((one) => one.id === id && one.needs.includes(need))
}

/** Whether the metric depends on which requests were taken for the probes. */
export function isFromCycles(id: string): boolean {
  return isFrom(id, 'rtt', 'otherRequests', 'probes')
}

/** The title of a metric, in the words for the timed messages of some runs. */
export function titleFor({ id, title }: Pick<Quantity, 'id' | 'title'>, nouns: TimedNouns): string {
  if (id === 'probes.lost') return lostTitle(nouns)
  return id === 'probes.unacked' ? unackedTitle(nouns) : title
}

function lostTitle({ countedProbe }: TimedNouns): string {
  return `${countedProbe}s lost`
}

function unackedTitle({ probe, ack }: TimedNouns): string {
  return `share of ${probe}s without a direct ${ack}`
}

/** The title of a metric, capitalized for use as a label. */
export function labelOf(id: string): string {
  const title = CATALOGUE.find((definition) => definition.id === id)?.title
  if (title === undefined) throw new Error(`unknown metric ${id}`)
  return title.charAt(0).toUpperCase() + title.slice(1)
}

/** The default metrics: those of the updates under load, otherwise detection times if members crash, otherwise RTT. */
export function usualMetrics(hasCrashes: boolean, hasUpdates = false): readonly string[] {
  if (hasUpdates) return ['updates.latency.p50', 'updates.cpuPerUpdate', 'updates.latency.p99']
  return hasCrashes ? ['detection.first', 'detection.all'] : ['rtt.p50', 'rtt.p99']
}

/** The default metrics among scripted peers, in any scenario. */
export const PEER_METRICS: readonly string[] = ['cpu.perAgent', 'memory.perAgent']
/** A run that waits for its backlog has a length of its own, which would dilute a rate such as CPU use. */
export const BACKLOG_METRICS: readonly string[] = ['peers.scenarioCpu', 'memory.perAgent']
export const ROLLOUT_METRICS: readonly string[] = ['peers.cpuPerReplaced', 'memory.perAgent']

/** Whether the metric includes the work of the backlog, and is only a lower bound in a run that ended before that. */
export function includesBacklog(id: string): boolean {
  return id === 'peers.cpuPerReplaced' || id === 'peers.scenarioCpu'
}

/** The fewest replaced peers for a cost per peer. With fewer, that cost is lost in the noise of the resting rate. */
export const REPLACED_MIN = 20

export function usualMetricsOf(runs: readonly (RunRecord | undefined)[]): readonly string[] {
  const isRollout = (run: RunRecord | undefined): boolean =>
    !!run?.peers &&
    isRolloutAlone(run.peers.changes) &&
    replacedIn(run.peers.changes) >= REPLACED_MIN
  // A run that waited in vain is the longest of all, so it must not bring the rate back.
  const hasWaited = runs.some((run) => run?.peers?.backlogS)
  if (hasWaited) return runs.every(isRollout) ? ROLLOUT_METRICS : BACKLOG_METRICS
  if (runs.some((run) => run?.peers)) return PEER_METRICS
  return usualMetrics(
    runs.some((run) => run?.detection.length),
    runs.some((run) => run?.updates),
  )
}

/** A run's baseline RTT: the mean of the medians measured before and after it, or whichever exists. */
export function bareRttP50S({ bareRtt }: Pick<RunRecord, 'bareRtt'>): number | null {
  const medians = [bareRtt?.before?.p50 ?? [], bareRtt?.after?.p50 ?? []].flat()
  return medians.length === 0 ? null : mean(medians)
}

function metric(
  id: Source | `${Source}.${string}`,
  title: string,
  unit: Quantity['unit'],
  of: Metric['of'],
  details: Details = {},
): Definition {
  const estimator = unit === 'seconds' ? 'positive-mean' : 'mean'
  const defaults = { better: 'lower', marginAbsolute: null, scalesWithBareRtt: false } as const
  const ofComplete: Metric['of'] = (record) => (isUnobserved(id, record) ? null : of(record))
  const source = id.split('.')[0] as Source
  const needs = SOURCES[source]
  return { id, title, unit, of: ofComplete, source, needs, estimator, ...defaults, ...details }
}

/** Whether a metric comes from packets, and the observer missed some. Its value may then be too high or too low. */
export function isUnobserved(id: string, record: MeasuredFigures): boolean {
  if (!record.network?.unobserved) return false
  const source = record.measuredUnder?.rttSource
  if (isFrom(id, 'rtt', 'otherRequests', 'lag', 'probes'))
    return source === 'decoder' || source === 'inferred'
  if (record.witnessed === null) return false
  // Our agents report their own messages and suspicions.
  const isOurs = record.implementation?.name === 'swimbench'
  return (
    isFrom(id, 'answer', 'news') || (!isOurs && (isFrom(id, 'messages') || /suspicions$/i.test(id)))
  )
}

function updateMetric(
  field: string,
  title: string,
  unit: Quantity['unit'],
  of: (updates: Updates) => number | null,
  details?: Details,
): Definition {
  const ofRun: Metric['of'] = ({ updates }) => (updates ? of(updates) : null)
  return metric(`updates.${field}`, title, unit, ofRun, details)
}

/** A member's cost among scripted peers. */
function peerMetric(
  key: string,
  title: string,
  unit: Quantity['unit'],
  of: Metric['of'],
  details: Details = {},
): Definition {
  // `acks.p50` becomes `acksP50`.
  const sweepKey = key.replace(/\.(.)/, (_, letter: string) => letter.toUpperCase())
  const sweep = { key: sweepKey, heading: title }
  return metric(`peers.${key}`, title, unit, (run) => of(run) ?? null, { sweep, ...details })
}

/**
 * The resting rate, plus all CPU time above it, spread over the planned duration. Unlike the mean of the run, it does not
 * depend on how long the run has waited for rest. Records up to 0.7.0 lack the backlog.
 */
function scenarioCpu(run: MeasuredFigures): number | null {
  const { peers, cpu, durationS, config } = run
  if (peers?.backlogS === undefined || !cpu.perAgent || !durationS || !config?.requestedDurationS)
    return null
  const restCores = Math.min(cpu.perAgent, memberCost(run)?.rest?.cpuCores ?? 0)
  return restCores + ((cpu.perAgent - restCores) * durationS) / config.requestedDurationS
}

function restAndPeak(
  name: string,
  title: string,
  unit: Quantity['unit'],
  field: keyof Usage,
): Definition[] {
  return [
    peerMetric(`rest${name}`, `${title} at rest`, unit, (run) => memberCost(run)?.rest?.[field]),
    peerMetric(`peak${name}`, `peak ${title}`, unit, (run) => memberCost(run)?.peak?.[field]),
  ]
}

function latencies(
  id: Source,
  title: string,
  of: (record: MeasuredFigures) => Distribution | null | undefined,
  details?: Details,
): Definition[] {
  return (['p50', 'p90', 'p95', 'p99', 'p999', 'mean'] as const).map((key) => {
    const name = key === 'p999' ? 'p99.9' : key
    return metric(`${id}.${name}`, `${title} ${name}`, 'seconds', (run) => of(run)?.[key], details)
  })
}

/** The mean over the crashes that reached a stage. It is never used as a gate, because missing a crash can improve it. */
function stageMean(name: string, stage: keyof DetectionStages, key: string, heading: string) {
  const of = ({ detection }: MeasuredFigures) => {
    const times = detection.flatMap((crash) => crash[stage] ?? [])
    return times.length === 0 ? null : mean(times)
  }
  return metric(`detection.${name}.mean`, `${heading} time`, 'seconds', of, {
    isDescriptive: true,
    sweep: { key, heading, expected: (record) => detectionStages(record)[stage].expected },
  })
}

/** The median over a run's crashes. Null if any was missed, because the median of the rest would look too good. */
function crashMedian(stage: keyof DetectionStages): Metric['of'] {
  return ({ detection }) => {
    const times = detection.flatMap((crash) => crash[stage] ?? [])
    return times.length === 0 || times.length < detection.length ? null : median(times)
  }
}

/** A metric of one phase of a field run. Its values come from the run's timeline: see field/run-values.ts. */
function phaseMetric(title: string, unit: Quantity['unit'], field: Required<Definition>['field']) {
  const estimator = unit === 'count' ? 'rate' : 'positive-mean'
  return metric(`field.${field.key}`, title, unit, () => null, {
    isDescriptive: true,
    estimator,
    field,
  })
}

function detectionMetric(fault: string, key: keyof Values, heading: string): Definition {
  const field = { key, heading, unit: 'seconds', miss: 'not detected' }
  return phaseMetric(`Detection time, ${fault}`, 'seconds', field)
}

function healthy(count: typeof healthyDeaths): Metric['of'] {
  return ({ falsePositives, accusations, faults }) =>
    accusations && faults ? (count({ falsePositives, accusations, faults }) ?? undefined) : null
}

function suspicionsFromLoss(record: RunRecord): readonly [number, number] | undefined {
  const theory = lossTheory(record)
  return theory && [theory.expected, theory.expected]
}

/** Converts zero to null: a message rate of zero means that the run did not measure messages. */
function positive(value: number | undefined): number | null | undefined {
  return value === undefined || value > 0 ? value : null
}

function lostShare({ probes: { sent, timedOut } }: MeasuredFigures): number | null | undefined {
  if (sent === null || timedOut === null) return undefined
  return sent === 0 ? null : timedOut / sent
}

/** Probes that a relay or the TCP fallback had to answer, or that timed out. */
function unackedShare({
  probes: { acked, ackedIndirect, timedOut },
}: MeasuredFigures): number | null | undefined {
  if (acked === null || timedOut === null) return undefined
  const unacked = timedOut + (ackedIndirect ?? 0)
  return acked + unacked === 0 ? null : unacked / (acked + unacked)
}

/** The sustained growth of a resource in one member, per second. */
function growth(
  name: string,
  resource: Parameters<typeof growthPerS>[1],
  title: string,
  marginAbsolute: number,
): Definition {
  const unit = resource === 'rssBytes' ? 'bytes' : 'per-second'
  return metric(`growth.${name}`, title, unit, (run) => growthPerS(run, resource), {
    marginAbsolute,
  })
}
