/** Says where ordinary round trips spend their time, and where the slow ones spend more. */

import {
  asideOf,
  type Block,
  numberColumn,
  type Part,
  part,
  tableOfItems,
  textColumn,
  textOf,
} from '../../documents/document.ts'
import { formatDuration, formatDurationShort, plural } from '../../formatting/format.ts'
import type { RoundTripReport, SlowSite } from '../../records/profile-report.ts'
import { siteClause, withoutImportPath } from '../../round-trips/sites.ts'
import { isHandful, NAME_COLUMN, roundedPercent } from '../../stacks/graph/wording.ts'
import { costLabel, costName, leadingCosts } from '../report/cost-names.ts'
import { isNamed } from './slow-sites.ts'
import { STATE_FRAMES } from './trip-profile.ts'

type Cost = RoundTripReport['costs'][number]

const ROWS_SHORT = 6
/** Beyond this, the members and the profiler were short of CPU, and the times mislead. */
const SLOWDOWN_MAX = 3
/** A smaller cost is not worth a place in the sentence. */
const SHARE_MIN = 0.02
/** A second site is named if it loses this part of the time that the first does. */
const SECOND_SITE_PART_MIN = 1 / 3

export function tripSentences(report: RoundTripReport | undefined): Block | undefined {
  return report && textOf(ordinaryText(report), ...slowTexts(report))
}

export function tripPart(report: RoundTripReport | undefined): Part | undefined {
  if (report === undefined || !isRanked(report)) return undefined
  const { costs, count, slow } = report
  const table = tableOfItems('Ordinary round trips', costs, [
    {
      ...textColumn('function or activity', 0, (one: Cost) => costLabel(one, costs)),
      ...NAME_COLUMN,
    },
    numberColumn('per probe', 0, ({ timeS }) => rough(timeS)),
    numberColumn('share', 1, ({ share }) => roundedPercent(share)),
  ])
  return part('answer', 'round-trips', 'Ordinary round trips', [
    { ...table, rowsShort: ROWS_SHORT },
    asideOf(
      `Of ${plural(count, 'round trip')}, those over ${formatDuration(slow.limitS)} count as slow. Times include the profiler’s cost.`,
    ),
  ])
}

function isRanked({ samples }: RoundTripReport): boolean {
  return !isHandful({ kind: 'on-cpu' }, samples)
}

function ordinaryText(report: RoundTripReport): string {
  const { costs, count, medianS } = report
  if (!isRanked(report))
    return `${plural(count, 'round trip')} gave too few samples to rank their functions`
  // A sleep is the author's to change, even if its caller is unknown.
  const named = costs.map(
    (one): Cost => (one.name === STATE_FRAMES.waits ? { ...one, kind: 'activity' } : one),
  )
  const leading = leadingCosts(named.filter(({ share }) => share >= SHARE_MIN))
  const list = leading.map((one) => `${costName(one, costs)} ${rough(one.timeS)}`).join(', ')
  const slowdown = medianS / (report.untracedMedianS ?? medianS)
  const caveat =
    slowdown > SLOWDOWN_MAX
      ? `. Tracing made it ${Math.round(slowdown)} times as long, so repeat this on an idle machine or with a longer probe interval`
      : ''
  return `in a round trip of ${rough(medianS)}: ${list}${caveat}`
}

function slowTexts({ count, slow }: RoundTripReport): string[] {
  const lostS = ({ probes, delayS }: SlowSite): number => probes * delayS
  const mostS = Math.max(...slow.sites.map(lostS))
  const named = slow.sites
    .filter((site, index) => index === 0 || isNamed(site))
    .filter((site) => lostS(site) >= SECOND_SITE_PART_MIN * mostS)
    .slice(0, 2)
  if (slow.count === 0) return []
  const texts = named.map((site) => siteText(site, count))
  const all = plural(slow.count, 'slow round trip')
  if (slow.unscheduled >= slow.count / 2)
    return [...texts, `${slow.unscheduled} of ${all} waited for a thread to wake or to get a CPU`]
  return texts.length > 0 ? texts : [`no function stands out in the ${all}`]
}

function siteText(site: SlowSite, count: number): string {
  const { probes, delayS, rival, activity } = site
  const beside =
    rival === undefined ? '' : `, while another thread runs ${withoutImportPath(rival)}`
  const isUnseen = activity === 'waits' && !isNamed(site)
  const limit = isUnseen ? ', in its event loop or in a call that was not traced' : ''
  return `${roundedPercent(probes / count)} of the round trips take about ${rough(delayS)} longer: ${siteClause(site)}${beside || limit}`
}

/** A few hundred samples support two digits. */
function rough(seconds: number): string {
  return formatDurationShort(Number(seconds.toPrecision(2)))
}
