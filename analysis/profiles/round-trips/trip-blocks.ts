/** Says where ordinary round trips spend their time, and where the slow ones spend more. */

import { sum } from 'simple-statistics'
import {
  asideOf,
  listOf,
  numberColumn,
  type Part,
  part,
  type ReportWarning,
  type Table,
  tableOfItems,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import { formatDuration, formatDurationShort, plural } from '../../formatting/format.ts'
import type { RoundTripReport, SlowSite, TripCost } from '../../records/profile-report.ts'
import type { TailCause } from '../../records/tail.ts'
import { placeText, siteClause } from '../../round-trips/sites.ts'
import { PURPOSE_NOUNS } from '../../round-trips/wait-purpose.ts'
import { withoutImportPath } from '../../stacks/code-origin.ts'
import { isHandful, NAME_COLUMN, roundedPercent } from '../../stacks/graph/wording.ts'
import { costName, costPlace } from '../report/cost-names.ts'
import { FIXED_COSTS } from './fixed-costs.ts'
import { isNamed } from './slow-sites.ts'
import { isChangeable, isPartOf } from './trip-costs.ts'
import { STATE_FRAMES } from './trip-profile.ts'

type Row = { readonly label: string; readonly timeS: number }

const ROWS_SHORT = 5
/** Beyond this, the members and the profiler were short of CPU, and the times mislead. */
const SLOWDOWN_MAX = 3
const UNSCHEDULED: readonly string[] = [STATE_FRAMES.wakes, STATE_FRAMES.preempted]
/** On an idle machine, a thread wakes within about a tenth of this. */
const UNSCHEDULED_S_MAX = 500e-6
/** A smaller part of the time that the program works or waits is no answer. */
const SHARE_MIN = 0.05
/** Below this share of a round trip, there is little to gain. */
const SMALL_SHARE = 0.1
/** A rarer delay does not reach the p99, and is usually the machine's. */
const SLOW_SHARE_MIN = 0.01
const PACKET_SAMPLES_MIN = 15
const UNSEEN_WAIT = ', in its event loop or in a call that was not traced'

/** A wait is timed exactly, so it needs no samples. If most work has none, a function may well stand out unseen. */
export function hasRankedTrips(report: RoundTripReport | undefined): report is RoundTripReport {
  if (report === undefined || report.costs.length === 0) return false
  const lead = leadOf(report)
  if (lead?.wait !== undefined) return true
  if (isMostlyPackets(report)) return true
  const unsampledS = timeOf(report, STATE_FRAMES.unsampled)
  const isMostlyUnsampled = unsampledS > (meanS(report) - unscheduledS(report)) / 2
  if (lead === undefined && isMostlyUnsampled) return false
  return !isHandful({ kind: 'on-cpu' }, report.samples)
}

/** Then no function can stand out, and a few samples are enough to see that. */
function isMostlyPackets(report: RoundTripReport): boolean {
  const sampledS = meanS(report) - unscheduledS(report) - timeOf(report, STATE_FRAMES.unsampled)
  const hasMost = timeOf(report, FIXED_COSTS.packets) > sampledS / 2
  return hasMost && report.samples >= PACKET_SAMPLES_MIN && leadOf(report) === undefined
}

function timeOf({ costs }: RoundTripReport, cost: string): number {
  return costs.find(({ name }) => name === cost)?.timeS ?? 0
}

/** Whether the answer about round trips names only a little work, and no wait or slow round trips. */
export function hasSmallLead(report: RoundTripReport): boolean {
  const lead = leadOf(report)
  if (lead === undefined || lead.wait !== undefined || shownSite(report)) return false
  return lead.timeS < SMALL_SHARE * (meanS(report) - timeOf(report, STATE_FRAMES.preempted))
}

/** With `onlyWaits`, as in a profile without names, work is left to the table. */
export function tripAnswer(report: RoundTripReport, onlyWaits: boolean): string[] {
  const lead = leadOf(report)
  const site = shownSite(report)
  const isSameWait =
    site && lead?.wait && (isPartOf(site, lead.wait) || siteClause(site) === siteClause(lead.wait))
  return [
    onlyWaits && lead?.wait === undefined ? '' : leadClause(lead, report),
    isSameWait
      ? `${roundedPercent(site.probes / report.count)} of the round trips wait there about ${rough(site.delayS)} longer`
      : slowText(report),
  ]
}

export function slowText(report: RoundTripReport | undefined): string {
  const site = report && shownSite(report)
  return report && site ? siteText(site, report.count) : ''
}

/** It has only shares, because `run` alone times a round trip undisturbed. */
export function tripPart(report: RoundTripReport): Part | undefined {
  return part('answer', 'round-trips', 'An ordinary round trip', [
    tripTable('Ordinary round trips', report, ROWS_SHORT, false),
  ])
}

/** `hasPart`: the summary has the first rows of the table. */
export function tripDetails(
  report: RoundTripReport | undefined,
  hasPart: boolean,
): Part | undefined {
  if (report === undefined) return undefined
  const { count, costs, medianS, slow } = report
  const isRanked = hasRankedTrips(report)
  const all = plural(slow.count, 'slow round trip')
  return part('detail', 'round-trip-details', 'Round trips, broken down', [
    isRanked && (!hasPart || costs.length > ROWS_SHORT)
      ? tripTable('All costs of a round trip', report, costs.length, true)
      : undefined,
    textOf(
      isRanked ? '' : `${plural(count, 'round trip')} gave too few samples to rank their functions`,
      slow.unscheduled > 0
        ? `${slow.unscheduled} of ${all} waited for a thread to wake or to get a CPU`
        : '',
    ),
    listOf(slow.sites.slice(slowText(report) ? 1 : 0).map((site) => siteText(site, count))),
    asideOf(
      `The median of ${plural(count, 'traced round trip')} is ${formatDuration(medianS)}, and those over ${formatDuration(slow.limitS)} count as slow. An ordinary round trip is the mean of the others. These times include the profiler’s cost; swimbench run measures the RTT.`,
    ),
  ])
}

export function tripWarnings(report: RoundTripReport | undefined): ReportWarning[] {
  if (!hasRankedTrips(report)) return []
  const slowdown = report.medianS / (report.untracedMedianS ?? report.medianS)
  const share = unscheduledS(report) / meanS(report)
  const advice = 'Repeat this on an idle machine, or with a longer probe interval.'
  if (slowdown > SLOWDOWN_MAX)
    return [{ message: `tracing made a round trip ${Math.round(slowdown)} times as long`, advice }]
  if (unscheduledS(report) < UNSCHEDULED_S_MAX || share < 0.5) return []
  return [
    {
      message: `waking up and waiting for a CPU take ${roundedPercent(share)} of a round trip`,
      advice,
    },
  ]
}

/** The largest cost that an author can change. */
function leadOf(report: RoundTripReport): TripCost | undefined {
  const leastS = SHARE_MIN * (meanS(report) - unscheduledS(report))
  return report.costs.find((cost) => isChangeable(cost) && cost.timeS >= leastS)
}

function unscheduledS({ costs }: RoundTripReport): number {
  return sum(costs.map(({ name, timeS }) => (UNSCHEDULED.includes(name) ? timeS : 0)))
}

/** The profiler and the replay change how long work takes, so it has only a share. A wait keeps its length. */
function leadClause(lead: TripCost | undefined, report: RoundTripReport): string {
  if (isMostlyPackets(report))
    return 'in a round trip, most work is receiving and sending, and no function stands out'
  if (lead === undefined) return 'in a round trip, no function of the program stands out'
  const share = roundedPercent(lead.share)
  if (lead.wait !== undefined)
    return `in a round trip, ${waitClause(lead.wait, lead.timeS)} (${share})`
  return `in a round trip, ${costName(lead, report.costs.filter(isWork))} takes ${share}${costPlace(lead)}`
}

/** The place that loses the most time in slow round trips, unless it holds few of them, or is work without a name. */
function shownSite({
  slow: {
    sites: [site],
  },
  count,
}: RoundTripReport): SlowSite | undefined {
  if (site === undefined || site.probes < SLOW_SHARE_MIN * count) return undefined
  return isNamed(site) || site.activity === 'waits' ? site : undefined
}

/** The time of which the costs are shares. */
function meanS({ costs: [first], medianS }: RoundTripReport): number {
  return first === undefined ? medianS : first.timeS / first.share
}

function tripTable(
  label: string,
  report: RoundTripReport,
  rowsMax: number,
  hasTimes: boolean,
): Table {
  const { costs } = report
  const wholeS = meanS(report)
  const rows: Row[] = costs
    .slice(0, rowsMax)
    .map((cost) => ({ label: labelOf(cost, costs), timeS: cost.timeS }))
  const restS = wholeS - sum(rows.map(({ timeS }) => timeS))
  if (restS >= wholeS / 200) rows.push({ label: 'the rest', timeS: restS })
  return tableOfItems(label, rows, [
    { ...textColumn('function or activity', 0, (row: Row) => row.label), ...NAME_COLUMN },
    ...(hasTimes ? [numberColumn('traced time', 1, ({ timeS }: Row) => rough(timeS))] : []),
    numberColumn('share', 0, ({ timeS }) => roundedPercent(timeS / wholeS)),
  ])
}

function labelOf(cost: TripCost, all: readonly TripCost[]): string {
  const { wait } = cost
  if (wait === undefined) return `${costName(cost, all.filter(isWork))}${costPlace(cost)}`
  const place = placeText(wait)
  return place === '' ? STATE_FRAMES.waits : `waiting${purposeText(wait)} in ${place}`
}

function isWork({ wait }: TripCost): boolean {
  return wait === undefined
}

function waitClause(wait: TailCause, timeS: number): string {
  const who = wait.function === undefined ? `the ${wait.member}` : withoutImportPath(wait.function)
  const unseen = wait.function === undefined ? UNSEEN_WAIT : ''
  const call = wait.call === undefined ? unseen : `, in ${withoutImportPath(wait.call)}`
  return `${who} waits ${rough(timeS)}${purposeText(wait)}${call}`
}

function purposeText({ waitsFor }: TailCause): string {
  return waitsFor === undefined ? '' : ` for ${PURPOSE_NOUNS[waitsFor]}`
}

function siteText(site: SlowSite, count: number): string {
  const { probes, delayS, rival, activity } = site
  const beside =
    rival === undefined ? '' : `, while another thread is in ${withoutImportPath(rival)}`
  const limit = activity === 'waits' && !isNamed(site) ? UNSEEN_WAIT : ''
  return `${roundedPercent(probes / count)} of the round trips take about ${rough(delayS)} longer: ${siteClause(site)}${beside || limit}`
}

/** A few hundred samples support two digits. */
function rough(seconds: number): string {
  return formatDurationShort(Number(seconds.toPrecision(2)))
}
