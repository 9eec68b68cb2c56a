/** The distribution of measured crash detection times, with the SWIM model's prediction. */

import { axisEnd, linearAxis, round, shareAxis, stepsUpTo, titled } from '../../charts/axes.ts'
import {
  baseOption,
  type Chart,
  type ChartOption,
  fn,
  type Json,
  legend,
} from '../../charts/chart.ts'
import type { ColorName } from '../../charts/palette.ts'
import { lineSeries } from '../../charts/series.ts'
import { formatDuration, formatPercent, plural } from '../../formatting/format.ts'
import { checkDetection } from '../../metrics/detection/agreement.ts'
import type { Detection, RunRecord } from '../../records/run-record.ts'

const THEORY_POINTS = 120
const STAGES = ['firstSuspectS', 'firstDeadS', 'allDeadS'] as const

/** Undefined for a record without crashes. */
export function detectionChart(
  record: Pick<RunRecord, 'config' | 'detection' | 'implementation'>,
): Chart | undefined {
  const crashes = record.detection
  if (crashes.length === 0) return undefined
  const check = checkDetection(record)
  const times = (key: (typeof STAGES)[number]) =>
    crashes.flatMap((crash) => crash[key] ?? []).sort((a, b) => a - b)
  const firstSuspicionTimes = times('firstSuspectS')
  const lastTimes = STAGES.map((key) => times(key).at(-1) ?? 0)
  const longestS = axisEnd(Math.max(check?.theory.firstSuspectS ?? 0, ...lastTimes) * 1.05)

  const stepSeries = (name: string, hue: ColorName, values: number[]): ChartOption =>
    lineSeries(name, hue, 'percent', {
      step: 'end',
      data: [
        [0, 0],
        ...values.map((value, index): Json => [round(value), round((index + 1) / crashes.length)]),
        [round(longestS), round(values.length / crashes.length)],
      ],
    })
  const series: ChartOption[] = [
    // A flat line would imply that there were no suspicions, but the implementation may just not report them.
    ...(firstSuspicionTimes.length === 0
      ? []
      : [stepSeries('first suspicion', 'suspect', firstSuspicionTimes)]),
    stepSeries('first detection', 'second', times('firstDeadS')),
    stepSeries('full detection', 'dead', times('allDeadS')),
  ]
  if (check !== undefined) {
    const { theory } = check
    const data = stepsUpTo(longestS, THEORY_POINTS).map((atS) => [
      round(atS),
      round(theory.firstSuspectWithin(atS)),
    ])
    const lineStyle = { width: 1.5, type: 'dashed' }
    series.push(lineSeries('first suspicion, expected', 'first', 'percent', { data, lineStyle }))
  }
  return {
    id: 'detection',
    title: 'Time to detection',
    summary: `Share of ${plural(crashes.length, 'crash', 'crashes')} detected within a given time. ${agreementText(check)}`,
    heightPx: 320,
    option: baseOption({
      legend: legend(series),
      xAxis: titled('Time since the crash', {
        ...linearAxis('duration-short'),
        max: longestS,
        splitLine: { show: false },
        axisPointer: { label: { formatter: fn('duration') } },
      }),
      yAxis: shareAxis('Share of crashes'),
      series,
    }),
    table: crashTable(crashes),
  }
}

/** The same chart for the crashes of several runs. There may be thousands, so its table lists quantiles. */
export function detectionOverRuns(records: readonly RunRecord[]): Chart | undefined {
  const [first] = records
  const crashes = records.flatMap(({ detection }) => detection)
  const chart = first && detectionChart({ ...first, detection: crashes })
  return chart && { ...chart, table: shareTable(crashes) }
}

/** One sentence on how measurement and theory compare. */
export function agreementText(check: ReturnType<typeof checkDetection>): string {
  const first = check?.firstSuspect
  if (first === undefined) return ''
  const { mean, interval, expected, agrees } = first
  const measured = `The first suspicion came after ${formatDuration(mean)} on average`
  const expectation = `the SWIM model predicts ${formatDuration(expected)}`
  if (interval === undefined) return `${measured}; ${expectation}.`
  const range = `95 % interval ${formatDuration(interval[0])} to ${formatDuration(interval[1])}`
  return `${measured} (${range}); ${expectation}, which ${agrees ? 'agrees' : 'does not agree'}.`
}

const SHARES = [0.05, 0.1, 0.25, 0.5, 0.75, 0.9, 0.95, 0.99, 1]

function shareTable(crashes: readonly Detection[]): Chart['table'] {
  const columns = STAGES.map((key) =>
    crashes.map((crash) => crash[key] ?? Number.POSITIVE_INFINITY).sort((a, b) => a - b),
  )
  return {
    columns: ['share of crashes', 'first suspicion', 'first detection', 'full detection'],
    rows: SHARES.map((share) => [
      formatPercent(share),
      ...columns.map((times) => formatDuration(times[Math.ceil(share * times.length) - 1])),
    ]),
  }
}

function crashTable(crashes: readonly Detection[]): Chart['table'] {
  return {
    columns: [
      'member',
      'crashed at',
      'first suspicion',
      'first detection',
      'full detection',
      'detected by',
    ],
    rows: crashes.map((crash) => [
      crash.member,
      formatDuration(crash.goneAtS),
      ...STAGES.map((key) => formatDuration(crash[key])),
      `${crash.detectedBy} of ${crash.survivors} (${formatPercent(crash.survivors === 0 ? null : crash.detectedBy / crash.survivors)})`,
    ]),
  }
}
