/**
 * Parses and checks k6-style thresholds such as `rtt.p99<1ms`, which a run must meet. A limit has the unit of its metric.
 * A threshold is missed if the metric was not measured or has too few samples.
 */

import { spoils } from '../records/findings/finding.ts'
import type { RunRecord, ThresholdResult } from '../records/run-record.ts'
import type { Updates } from '../records/updates.ts'
import { isBacklogShortened, isUnfinished } from './capacity/backlog.ts'
import { areAcksDiscarded } from './capacity/peers.ts'
import {
  CATALOGUE,
  includesBacklog,
  isFrom,
  isUnobserved,
  type MeasuredFigures,
} from './catalogue.ts'
import { mayHideSuspicions } from './detection/reported-states.ts'
import { implausibleRtt } from './latency/claimed-rtt.ts'
import { hasCuts, prefixText, whyUnknown } from './updates.ts'

export type Threshold = Omit<ThresholdResult, 'value' | 'reason' | 'isMet'>
type Operator = Threshold['operator']

/** The number of updates is not compared between sides, but a threshold can require enough of them. */
const METRICS = CATALOGUE.filter((one) => !one.isDescriptive || one.id === 'updates.published')

const NOT_MEASURED = 'not measured, or too few samples'

const OPERATORS: Readonly<Record<Operator, (value: number, limit: number) => boolean>> = {
  '<': (value, limit) => value < limit,
  '<=': (value, limit) => value <= limit,
  '>': (value, limit) => value > limit,
  '>=': (value, limit) => value >= limit,
  '==': (value, limit) => value === limit,
  '!=': (value, limit) => value !== limit,
}

export type ParsedThreshold =
  | { readonly ok: true; readonly threshold: Threshold }
  | {
      readonly ok: false
      readonly problem: string
      /** Valid names, if applicable. */
      readonly known: readonly string[]
      /** The unknown name that was given. */
      readonly meant: string | undefined
    }

const FORM = /^\s*([A-Za-z][\w.-]*)\s*(<=|>=|==|!=|<|>|=)\s*(.+?)\s*$/
const NUMBER = /^([+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?)\s*(.*)$/i

/**
 * The factor that converts each suffix to the base unit. Durations and sizes require a suffix, because a bare number is
 * ambiguous.
 */
const SUFFIXES: Readonly<Record<Threshold['unit'], Readonly<Record<string, number>>>> = {
  seconds: { ns: 1e-9, us: 1e-6, µs: 1e-6, μs: 1e-6, ms: 1e-3, s: 1, m: 60, h: 3600 },
  bytes: { B: 1, kB: 1e3, MB: 1e6, GB: 1e9, KiB: 1024, MiB: 1024 ** 2, GiB: 1024 ** 3 },
  share: { '%': 0.01, '': 1 },
  count: { '': 1 },
  'per-second': { '': 1, '/s': 1 },
  number: { '': 1, '%': 0.01 },
}
const EXAMPLES: Readonly<Record<Threshold['unit'], string>> = {
  seconds: '500µs, 1ms or 2s',
  bytes: '80MiB or 512kB',
  share: '1% or 0.01',
  count: '0',
  'per-second': '20 or 20/s',
  number: '0.02 or 2%',
}

export function parseThreshold(text: string): ParsedThreshold {
  const [, name = '', sign = '', amount = ''] = FORM.exec(text) ?? []
  if (name === '') {
    return parseFailure(`${JSON.stringify(text)} is not a threshold such as rtt.p99<1ms`)
  }
  const metric = METRICS.find((one) => one.id === name)
  if (metric === undefined) {
    const known = METRICS.map(({ id }) => id)
    return { ok: false, problem: `unknown metric ${name}`, known, meant: name }
  }
  const operator = sign as Operator | '='
  if (operator === '=') return parseFailure(`${text}: write == for "equal"`)
  const [, digits = '', suffix = ''] = NUMBER.exec(amount) ?? []
  const factor = SUFFIXES[metric.unit][suffix]
  if (digits === '' || factor === undefined) {
    const cause =
      digits !== '' && suffix === '' ? `${amount} has no unit` : `${amount} is not a valid limit`
    return parseFailure(`${text}: ${cause} for ${name}; write ${EXAMPLES[metric.unit]}`)
  }
  // Without rounding, 1ms could differ from 0.001 in the last digit.
  const limit = Number((Number(digits) * factor).toPrecision(15))
  if (!Number.isFinite(limit)) return parseFailure(`${text}: ${amount} is too large`)
  const { unit } = metric
  return { ok: true, threshold: { text: text.trim(), metric: name, unit, operator, limit } }
}

/** A finished run, or the figures so far. */
type Checked = RunRecord | (MeasuredFigures & Pick<RunRecord, 'implementation' | 'exits'>)

export function checkThresholds(
  record: Checked,
  thresholds: readonly Threshold[],
): ThresholdResult[] {
  return thresholds.map((threshold) => {
    const value = METRICS.find(({ id }) => id === threshold.metric)?.of(record)
    const obstacle = obstacleTo(threshold, record)
    if (obstacle !== undefined) return { ...threshold, value: null, reason: obstacle, isMet: false }
    if (typeof value === 'number') {
      const isMet = OPERATORS[threshold.operator](value, threshold.limit)
      return { ...threshold, value, reason: null, isMet }
    }
    const reason =
      value === null ? NOT_MEASURED : `${record.implementation.name} does not report this metric`
    return { ...threshold, value: null, reason, isMet: false }
  })
}

/** Why the metric's value cannot be trusted, if it cannot. */
function obstacleTo({ metric }: Threshold, record: Checked): string | undefined {
  if (isUnobserved(metric, record)) return 'the packet observer missed packets'
  if (/suspicions$/i.test(metric) && 'warnings' in record && mayHideSuspicions(record))
    return 'no member ever reported a suspicion, and probes may have failed'
  if (includesBacklog(metric) && record.peers && isUnfinished(record.peers))
    return 'the run ended before gossip was at rest, so the cost is unfinished'
  if (metric === 'peers.backlog' && record.peers && isBacklogShortened(record.peers))
    return 'this run of 0.8.0 has only a lower bound of the backlog'
  if (isFrom(metric, 'rtt') && 'world' in record && record.rtt === null && record.rttWithheld)
    return record.rttWithheld
  const implausible = isFrom(metric, 'rtt') && 'world' in record && implausibleRtt(record)
  if (implausible) return implausible
  const doubt = 'warnings' in record && record.warnings.find((one) => spoils(one, metric))
  if (doubt) return doubt.message
  if (metric.startsWith('peers.acks.') && areAcksDiscarded(record.peers?.acks))
    return 'most acks were not timed'
  if (isAmongUnanswered(metric, record))
    return 'some pings were never answered, so the latency is unknown'
  return record.updates && updateObstacle(record.updates, metric, record)
}

/** The share of the pings that may be slower than each figure. */
const ACK_TAILS: Readonly<Record<string, number>> = {
  'peers.acks.p50': 0.5,
  'peers.acks.p99': 0.01,
  'peers.acks.max': 0,
}

/** A ping without an ack is slower than all that have one. */
function isAmongUnanswered(metric: string, { peers }: Checked): boolean {
  const { count = 0, unanswered = 0 } = peers?.acks ?? {}
  const tail = ACK_TAILS[metric]
  return tail !== undefined && unanswered > tail * (count + unanswered)
}

/**
 * The figures leave out a member that exited, an overloaded cluster would have worse ones in a longer run, and one that
 * delivers nothing has no cost per update.
 */
function updateObstacle(
  updates: Updates,
  metric: string,
  { exits, faults = [] }: Partial<Pick<RunRecord, 'exits' | 'faults'>>,
): string | undefined {
  if (!isFrom(metric, 'updates')) return undefined
  if (exits?.some(({ isOnStop }) => !isOnStop)) return 'a member exited'
  if (metric === 'updates.damaged' && updates.prefixChars !== undefined) return prefixText(updates)
  if (/^updates\.(damaged|repeated)$/.test(metric)) return undefined
  if (updates.verdict === 'saturated') return 'the cluster was saturated'
  // A member that is cut off has nobody to send to, so its queue grows under any load.
  if (updates.growth && !hasCuts(faults)) return 'the broadcast queues kept growing'
  if (updates.damaged) return 'updates arrived damaged'
  if (updates.missed === 1 && metric.endsWith('PerUpdate')) return 'no update reached any member'
  return whyUnknown(updates, metric)
}

function parseFailure(problem: string): ParsedThreshold {
  return { ok: false, problem, known: [], meant: undefined }
}
