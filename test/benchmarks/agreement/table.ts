/** The comparison of real and simulated runs, as a Markdown table. */
import { sum } from 'simple-statistics'
import { formatNumber } from '../../../analysis/formatting/format.ts'
import type { Interruption, RunRecord } from '../../../analysis/records/run-record.ts'
import { estimateRate, type RateEstimate } from '../../../analysis/statistics/event-rate.ts'
import { estimateMean, type MeanEstimate } from '../../../analysis/statistics/student-t.ts'
import { LONG_PAUSE_MS } from './pauses.ts'
import type { Results, Workload } from './workloads.ts'

const DETECTION_MARGIN = 0.1
const BYTES_MARGIN = 0.15
const DEATHS_FACTOR = 2
/** From this share on, the table shows how many crashes some survivor never detected. */
const MISSED_SHARE_MIN = 0.02
const HEADER = [
  'Library',
  'Members',
  'Fault',
  'Full detection time (s)',
  'Ratio',
  'IP bytes/s per member',
  'Ratio',
  'False deaths per member-hour',
]

export function agreementTable(workloads: readonly Workload[], real: Results, simulated: Results) {
  const rows = workloads
    .filter(({ scenario }) => scenario !== 'crashes')
    .map((workload) => {
      const { library, nodes, loss, scenario } = workload
      const timed: Workload =
        scenario === 'pauses' ? workload : { ...workload, scenario: 'crashes' }
      const records = [real, simulated].map((half) => half.read(workload))
      const times = [real, simulated].map((half) => half.read(timed).flatMap(detectionTimes))
      const missed = times.map((all) => all.filter((time) => time === null).length / all.length)
      const detected = times.map((all) => all.filter((time) => time !== null))
      const note = missed.some((share) => share >= MISSED_SHARE_MIN)
        ? ` (${missed.map((share) => (Number.isNaN(share) ? '–' : Math.round(100 * share))).join(' / ')} % missed)`
        : ''
      const [means, ratio] = meanCells(detected.map(estimateMean), DETECTION_MARGIN)
      const bytes = records.map((runs) =>
        runs.flatMap(({ traffic }) => traffic?.bytesPerMemberPerSecond ?? []),
      )
      const fault = loss > 0 ? `${100 * loss} % loss` : scenario === 'pauses' ? 'pauses' : 'none'
      return [
        ...[library, String(nodes), fault],
        ...[means + note, ratio],
        ...meanCells(bytes.map(estimateMean), BYTES_MARGIN),
        rateCell(records.map((runs) => pooledRate(runs.map(falseDeaths)))),
      ]
    })
  const lines = [HEADER, HEADER.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`)
  const sizes = [sampleSize('Real', workloads, real), sampleSize('Simulated', workloads, simulated)]
  return [...lines, '', ...sizes].join('\n')
}

function sampleSize(label: string, workloads: readonly Workload[], half: Results): string {
  const records = workloads.flatMap((workload) => half.read(workload))
  const faults = records.flatMap(faultsToDetect)
  const missed = faults.filter(({ allDeadS }) => allDeadS === null).length
  return `${label}: ${records.length} runs with ${faults.length} crashes and long pauses, of which ${missed} were not fully detected.`
}

function faultsToDetect({ detection, interruptions }: RunRecord) {
  return [...detection, ...interruptions.filter(isLong)]
}

function detectionTimes(record: RunRecord): (number | null)[] {
  return faultsToDetect(record).map(({ allDeadS }) => allDeadS)
}

/** Allows for a real pause that ends a little early. */
function isLong({ goneAtS, backAtS }: Interruption): boolean {
  return backAtS !== null && 1000 * (backAtS - goneAtS) > 0.9 * LONG_PAUSE_MS
}

/** The record does not count a paused member's death as false. Here it is, if the pause was short. */
function falseDeaths({ falsePositives, interruptions, config, durationS }: RunRecord) {
  const paused = interruptions.map((one) => Number(!isLong(one) && one.firstDeadS !== null))
  const events = (falsePositives.deaths ?? Number.NaN) + sum(paused)
  return { events, hours: (config.nodes * durationS) / 3600 }
}

/** With a Poisson interval. One that allowed for the spread between two or three runs would overlap with anything. */
function pooledRate(runs: readonly { events: number; hours: number }[]): RateEstimate | undefined {
  const total = (field: 'events' | 'hours') => sum(runs.map((run) => run[field]))
  return estimateRate([{ events: total('events'), hours: total('hours') }])
}

/** Both means, and their ratio with its 95 % interval. A ratio outside the margin is bold. */
function meanCells(
  [real, simulated]: (MeanEstimate | undefined)[],
  margin: number,
): [string, string] {
  const means = [real, simulated].map((one) => (one ? formatNumber(one.mean) : '–')).join(' / ')
  if (real === undefined || simulated === undefined) return [means, '–']
  const ratio = simulated.mean / real.mean
  const errors = [real, simulated].map(
    ({ mean, interval }) => (interval?.[1] ?? Number.NaN) / mean - 1,
  )
  const half = ratio * Math.hypot(...errors)
  const text = ratio.toFixed(2) + (Number.isNaN(half) ? '' : ` ± ${half.toFixed(2)}`)
  return [means, Math.abs(ratio - 1) <= margin ? text : `**${text}**`]
}

function rateCell([real, simulated]: (RateEstimate | undefined)[]): string {
  const show = (rate: RateEstimate | undefined) =>
    rate ? `${round(rate.perHour)} (${rate.interval.map(round).join('–')})` : '–'
  const text = `${show(real)} / ${show(simulated)}`
  if (real === undefined || simulated === undefined) return text
  const isClose = Math.abs(Math.log(simulated.perHour / real.perHour)) <= Math.log(DEATHS_FACTOR)
  const overlaps =
    real.interval[0] <= simulated.interval[1] && simulated.interval[0] <= real.interval[1]
  return isClose || overlaps ? text : `**${text}**`
}

function round(value: number): string {
  return String(Number(value.toPrecision(2)))
}
