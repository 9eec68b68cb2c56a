/** The report of lists of latencies from other tools. Its percentiles are those of `compare`. */
import type { Chart } from '../charts/chart.ts'
import { type Drift, driftOf } from '../compare/samples/levels.ts'
import { observedPercentiles } from '../compare/samples/recording.ts'
import {
  asideOf,
  type Block,
  chartsOf,
  type Document,
  part,
  presentOf,
  type ReportWarning,
  tableOf,
  textOf,
  warningsOf,
} from '../documents/document.ts'
import { firstFew, formatCount, plural } from '../formatting/format.ts'
import { missingPercentile } from '../metrics/latency/missing-percentile.ts'
import {
  PERCENTILE_LABELS,
  PERCENTILE_NAMES,
  PERCENTILES,
  type PercentileName,
  summarizeLatency,
} from '../metrics/latency/summarize-latency.ts'
import type { Distribution } from '../records/run-record.ts'
import { recordingCharts, SCALES } from './recording-charts.ts'

export type Recording = {
  readonly name: string
  /** `number` if the file has no unit. */
  readonly unit: keyof typeof SCALES
  /** At least one, and none is negative. */
  readonly values: readonly number[]
  /** How its file was read. */
  readonly notes: readonly string[]
  /** The entries of its file that are invalid, or report a failure. */
  readonly problems: readonly string[]
  /** Set if its file has peers that differ clearly, and whose rows were not divided. */
  readonly pooling?: ReportWarning
  /** Set if its file was divided into series that are too small. */
  readonly division?: ReportWarning
}

export type RecordingSummary = Omit<Recording, 'values'> & {
  /** As in a run's record, a percentile without an interval is null, and `rough` has its observed value. */
  readonly rtt: Distribution & { readonly rough: Partial<Record<PercentileName, number>> }
  /** Set if stretches of the recording have clearly different medians. */
  readonly drift?: Drift
  readonly charts: readonly Chart[]
}

const CHARTED_MAX = 8
const MAIN_PERCENTILES = ['p50', 'p95', 'p99'] as const
const DRIFTS_NAMED = 3
const SORTED = 'The values are in order of size. Unless the file was sorted, the latency drifts.'

export function summarizeRecordings(recordings: readonly Recording[]): RecordingSummary[] {
  return recordings.map(({ values, ...about }, index) => {
    const charts = index < CHARTED_MAX ? recordingCharts(new Float64Array(values), about.unit) : []
    const prefix = recordings.length === 1 ? '' : `m${index + 1}-`
    // Peers that were probed one after the other would look like a drift.
    const drift = about.pooling ? undefined : driftOf(values)
    return {
      ...about,
      ...(drift && { drift }),
      rtt: distributionOf(values),
      charts: charts.map((chart) => ({ ...chart, id: prefix + chart.id })),
    }
  })
}

/** A run counts very many samples in bins. Here all values are at hand, so the percentiles are exact. */
function distributionOf(values: readonly number[]): RecordingSummary['rtt'] {
  const rtt = { ...summarizeLatency([new Float64Array(values)]) }
  const intervals = { ...rtt.intervals }
  const rough: RecordingSummary['rtt']['rough'] = {}
  const percentiles = PERCENTILE_NAMES.map((name) => 100 * PERCENTILES[name])
  for (const [at, { value, interval }] of observedPercentiles(values, percentiles).entries()) {
    const name = PERCENTILE_NAMES[at] as PercentileName
    rtt[name] = interval && value
    intervals[name] = interval && [...interval]
    if (!interval) rough[name] = value
  }
  return { ...rtt, intervals, rough }
}

export function recordingDocument(
  title: string,
  recordings: readonly RecordingSummary[],
): Document {
  const only = recordings.length === 1 ? recordings[0] : undefined
  const distinct = (field: 'notes' | 'problems'): string[] => [
    ...new Set(recordings.flatMap((one) => one[field])),
  ]
  const details = recordings
    .slice(0, CHARTED_MAX)
    .map((one, index) =>
      part('detail', `m${index + 1}`, only ? 'Charts' : one.name, [
        only ? undefined : percentileTable(one),
        chartsOf(one.charts),
      ]),
    )
  return {
    command: 'report',
    title,
    about: [],
    blocks: presentOf([
      ...(only ? [textOf(answerOf(only)), percentileTable(only)] : overview(recordings)),
      ...distinct('notes').map(asideOf),
      asideOf(
        recordings.length > CHARTED_MAX
          ? `Only the first ${CHARTED_MAX} have charts. Choose another with FILE#NAME.`
          : '',
      ),
      asideOf(recordings.some(({ drift }) => drift?.course === 'sorted') ? SORTED : ''),
      warningsOf([
        ...distinct('problems').map((message) => ({ message, advice: null })),
        ...new Set(recordings.flatMap(({ pooling }) => pooling ?? [])),
        ...new Set(recordings.flatMap(({ division }) => division ?? [])),
        ...driftWarnings(recordings),
      ]),
      ...details,
    ]),
    note: 'Percentiles are nearest ranks, and ~ marks those with too few values for an interval. An interval covers this recording, and not the spread between runs. Jitter is the standard deviation.',
  }
}

function driftWarnings(recordings: readonly RecordingSummary[]): ReportWarning[] {
  const courses = recordings.flatMap(({ name, unit, drift }) => {
    if (!drift || drift.course === 'sorted') return []
    const { text } = SCALES[unit]
    const subject = recordings.length === 1 ? 'its median' : `the median of ${name}`
    return `${subject} ${drift.course} from ${text(drift.from)} to ${text(drift.to)}`
  })
  if (courses.length === 0) return []
  return [
    {
      message: `the latency drifts during the recording: ${firstFew(courses, DRIFTS_NAMED)}`,
      advice:
        'The percentiles mix these levels. The page shows the course; report a steady part by itself.',
    },
  ]
}

function percentileText({ rtt, unit }: RecordingSummary, name: PercentileName): string {
  return `${rtt[name] === null ? '~' : ''}${SCALES[unit].text(rtt[name] ?? rtt.rough[name])}`
}

function answerOf(recording: RecordingSummary): string {
  const figures = MAIN_PERCENTILES.map((name) => `${name} ${percentileText(recording, name)}`)
  return `${plural(recording.rtt.count, 'value')}: ${figures.join(', ')}`
}

function percentileTable(recording: RecordingSummary): Block | undefined {
  const { rtt, unit } = recording
  const { text } = SCALES[unit]
  const percentiles = PERCENTILE_NAMES.map((name) => [
    PERCENTILE_LABELS[name],
    percentileText(recording, name),
    rtt.intervals[name]?.map(text).join(' … ') ??
      `rough; ${missingPercentile(name, rtt.count, undefined)}`,
  ])
  const row = (key: 'min' | 'max' | 'mean' | 'jitter'): string[] => [key, text(rtt[key]), '']
  const rows = [row('min'), ...percentiles, row('max'), row('mean'), row('jitter')]
  return tableOf(
    'Percentiles',
    { columns: ['', 'latency', '95 % interval'], rows },
    { texts: [0, 2] },
  )
}

/** A terminal shows only the first rows of a long table, so a sentence gives the range of all. */
function overview(recordings: readonly RecordingSummary[]): (Block | undefined)[] {
  const medianOf = ({ rtt }: RecordingSummary): number => rtt.p50 ?? rtt.rough.p50 ?? 0
  const sorted = recordings.toSorted((a, b) => medianOf(a) - medianOf(b))
  const [lowest, highest] = [sorted[0], sorted.at(-1)].map(
    (one) => one && `${SCALES[one.unit].text(medianOf(one))} (${one.name})`,
  )
  const hasRange = sorted.length > CHARTED_MAX && new Set(sorted.map(({ unit }) => unit)).size === 1
  const range = `${formatCount(sorted.length)} series, from ${lowest} to ${highest} at the median`
  return [hasRange ? textOf(range) : undefined, overviewTable(recordings)]
}

function overviewTable(recordings: readonly RecordingSummary[]): Block | undefined {
  if (recordings.every(({ rtt }) => rtt.count === 1)) {
    const rows = recordings.map(({ name, rtt, unit }) => [name, SCALES[unit].text(rtt.max)])
    return tableOf('Values', { columns: ['', 'value'], rows })
  }
  const rows = recordings.map((one) => [
    one.name,
    formatCount(one.rtt.count),
    ...MAIN_PERCENTILES.map((name) => percentileText(one, name)),
    ...[one.rtt.max, one.rtt.jitter].map(SCALES[one.unit].text),
  ])
  return tableOf('Percentiles', {
    columns: ['', 'values', ...MAIN_PERCENTILES, 'max', 'jitter'],
    rows,
  })
}
