/** What runs are compared by: every metric's name, unit, direction, and where it stands in a run record. */

import { median } from 'simple-statistics'
import type { Quantity } from '../../records/quantity.ts'
import type { Distribution, RunRecord } from '../../records/run-record.ts'

/** What metrics need of a record: a run that is not over has it as well. */
export type MeasuredFigures = Pick<
  RunRecord,
  | ('rtt' | 'lag' | 'witnessed' | 'probes' | 'convergenceS' | 'bareRtt')
  | ('detection' | 'falsePositives' | 'cpu' | 'memory' | 'messages' | 'traffic')
>

export type Metric = Quantity & {
  /** Null if not measured; undefined if the implementation does not report it. */
  readonly of: (record: MeasuredFigures) => number | null | undefined
}

type Source = (record: MeasuredFigures) => Distribution | null | undefined

/** The name in ids and titles, and the key in the record. */
const PERCENTILES = [
  ['p50', 'p50'],
  ['p90', 'p90'],
  ['p95', 'p95'],
  ['p99', 'p99'],
  ['p99.9', 'p999'],
] as const

/** Of events that must not happen at all, one in two runs matters. */
const RARE_EVENT = 0.5
/** One lost probe in a thousand matters. */
const LOST_SHARE = 0.001

/** The default metrics. Runs with crashes use detection metrics. */
export function usualMetrics(hasCrashes: boolean): readonly string[] {
  return hasCrashes ? ['detection.first', 'detection.all'] : ['rtt.p50', 'rtt.p99']
}

export const METRICS: readonly Metric[] = [
  ...latencies('rtt', 'RTT', true, (record) => record.rtt),
  ...latencies('answer', 'ping response time', false, ({ witnessed }) => witnessed?.answerTime),
  ...latencies('lag', 'lag', false, (record) => record.lag),
  cost('cpu.perAgent', 'CPU per agent (cores)', 'number', ({ cpu }) => cpu.perAgent),
  cost('memory.perAgent', 'memory per agent', 'bytes', ({ memory }) => memory.rssBytesPerAgent),
  cost('messages.perAgent', 'messages per agent', 'per-second', ({ messages }) =>
    positive(messages?.sentPerMemberPerSecond),
  ),
  cost('messages.bytesPerAgent', 'bytes sent per agent per second', 'bytes', ({ messages }) =>
    positive(messages?.bytesPerMemberPerSecond),
  ),
  {
    ...cost('probes.lost', 'probes lost', 'share', lostShare),
    marginAbsolute: LOST_SHARE,
  },
  cost('convergence', 'time to converge', 'seconds', ({ convergenceS }) => convergenceS),
  cost('detection.first', 'first detection', 'seconds', (record) =>
    medianOf(record.detection.map(({ firstDeadS }) => firstDeadS)),
  ),
  cost(
    'news.suspect',
    'suspicion dissemination time p50',
    'seconds',
    ({ witnessed }) => witnessed?.newsAge.suspect.p50,
  ),
  cost(
    'news.dead',
    'failure dissemination time p50',
    'seconds',
    ({ witnessed }) => witnessed?.newsAge.dead.p50,
  ),
  cost('detection.all', 'full detection', 'seconds', (record) =>
    medianOf(record.detection.map(({ allDeadS }) => allDeadS)),
  ),
  {
    ...cost(
      'falsePositives.suspicions',
      'healthy members suspected',
      'count',
      ({ falsePositives }) => falsePositives.suspicions ?? undefined,
    ),
    marginAbsolute: RARE_EVENT,
  },
  {
    ...cost(
      'falsePositives.deaths',
      'healthy members declared dead',
      'count',
      ({ falsePositives }) => falsePositives.deaths ?? undefined,
    ),
    marginAbsolute: RARE_EVENT,
  },
  cost('bareRtt.p50', 'baseline RTT p50', 'seconds', bareRttP50S),
  cost(
    'traffic.packetsPerMember',
    'IP packets sent per member',
    'per-second',
    ({ traffic }) => traffic?.packetsPerMemberPerSecond ?? null,
  ),
  cost(
    'traffic.bytesPerMember',
    'IP bytes sent per member per second',
    'bytes',
    ({ traffic }) => traffic?.bytesPerMemberPerSecond ?? null,
  ),
]

/** A run's baseline RTT: the mean of the medians measured before and after it, or whichever exists. */
export function bareRttP50S({ bareRtt }: Pick<RunRecord, 'bareRtt'>): number | null {
  const medians = [bareRtt?.before?.p50, bareRtt?.after?.p50].filter(
    (p50) => typeof p50 === 'number',
  )
  return medians.length === 0 ? null : medians.reduce((sum, p50) => sum + p50, 0) / medians.length
}

function latencies(id: string, title: string, scalesWithBareRtt: boolean, of: Source): Metric[] {
  const metric = (name: string, value: Metric['of']): Metric => ({
    ...cost(`${id}.${name}`, `${title} ${name}`, 'seconds', value),
    scalesWithBareRtt,
  })
  return [
    ...PERCENTILES.map(([name, key]) => metric(name, (record) => of(record)?.[key])),
    metric('mean', (record) => of(record)?.mean),
  ]
}

/** Something of which less is better. */
function cost(id: string, title: string, unit: Quantity['unit'], of: Metric['of']): Metric {
  return { id, title, unit, better: 'lower', marginAbsolute: null, scalesWithBareRtt: false, of }
}

/** A run that has no messages at all did not measure them. */
function positive(value: number | undefined): number | null | undefined {
  return value === undefined || value > 0 ? value : null
}

function lostShare({ probes: { sent, timedOut } }: MeasuredFigures): number | null | undefined {
  if (sent === null || timedOut === null) return undefined
  return sent === 0 ? null : timedOut / sent
}

/**
 * Null if any is missing: a crash that was never detected has no time, and a median without it would look too
 * good.
 */
function medianOf(times: readonly (number | null)[]): number | null {
  const known = times.filter((time) => time !== null)
  return known.length === 0 || known.length < times.length ? null : median(known)
}
