/** The part of a sweep's report about scripted peers: a member's costs at each size, and how they grow. */

import {
  asSentence,
  type Block,
  type Lead,
  part,
  presentOf,
  tableOf,
} from '../../documents/document.ts'
import { ABSENT, formatBytes, formatCount, formatNumber, plural } from '../../formatting/format.ts'
import { standingFindings } from '../../judgement/findings/use-of-run.ts'
import { isBacklogShortened, isUnfinished, replacedIn } from '../../metrics/capacity/backlog.ts'
import { carriedEveryMs, isTooFast } from '../../metrics/capacity/pace.ts'
import {
  fullRolloutText,
  loadPercent,
  mixText,
  rateText,
} from '../../metrics/capacity/pace-text.ts'
import { ASSUMED_SETTINGS, assumesSettings, isSaturationInLead } from '../../peers/pace-verdict.ts'
import type { PeersRecord } from '../../records/peers.ts'
import { type Growth, type GrowthShape, growthOf } from '../growth.ts'
import { RUNS_FIGURES, type RunsFigureName } from '../repeated-runs.ts'
import { figureText } from '../runs-figure-text.ts'
import type { MeasuredPoint } from '../survey.ts'
import { growthQuestion } from '../sweep-questions.ts'

/** The configurations that differ only in the number of peers, from the smallest to the largest. */
type Series = { readonly name: string; readonly points: readonly MeasuredPoint[] }

type FigureGrowth = { readonly figure: RunsFigureName; readonly growth: Growth }

export const COST_FIGURES = Object.entries(RUNS_FIGURES)
  .filter(([, { source }]) => source === 'peers')
  .map(([key]) => key as RunsFigureName)

/** The figures that do not depend on the scenario: those of the join, of the rest before it, and the capacity. */
const OF_SIZE_ALONE = /^(?:join|rest|capacity)/

const VERBS: Readonly<Record<GrowthShape, string>> = {
  falling: 'falls as the cluster grows',
  flat: 'does not grow with the cluster',
  sublinear: 'grows more slowly than the cluster',
  linear: 'grows linearly with the cluster',
  superlinear: 'grows faster than the cluster',
  quadratic: 'grows at least quadratically with the cluster',
  unclear: 'varies too much between runs to show a trend',
}

/** A full rollout replaces every peer, so its cost grows by one more power of the size. */
const FULL_ROLLOUT: Readonly<Partial<Record<GrowthShape, string>>> = {
  falling: 'at most linear',
  flat: 'linear',
  sublinear: 'between linear and quadratic',
  linear: 'quadratic',
  superlinear: 'worse than quadratic',
  quadratic: 'worse than quadratic',
}

/** The first of these whose growth is known leads the report. */
const LEADING: readonly RunsFigureName[] = ['cpuPerReplaced', 'joinCpu']

export function hasPeers(points: readonly MeasuredPoint[]): boolean {
  return points.some(({ records }) => records[0]?.peers !== undefined)
}

/** The pace that gossip carries, the trend, and what casts doubt on it. Undefined if there is nothing to say. */
export function growthVerdict(points: readonly MeasuredPoint[]): Lead | undefined {
  const allSeries = seriesOf(points)
  const leads = allSeries.flatMap((series) => {
    const [lead] = growthsOf(series, LEADING)
    if (lead === undefined) return []
    const subject = allSeries.length > 1 ? `${series.name}: ` : ''
    return { ...lead, text: `${subject}${trendText(lead)}` }
  })
  const isSaturated = points.some(({ records }) => records.some(({ peers }) => isTooFast(peers)))
  const mixed = allSeries.every(hasOneWorkload)
    ? ''
    : 'The sizes replaced different numbers of peers, so the cost of that shows no trend'
  const doubts = [mixed, doubtText(points, leads.length > 0)].filter(Boolean)
  const trends = leads.map((lead) => lead.text).join('; ')
  const sentences = [...paceSentences(points, allSeries.length > 1), trends, ...doubts].filter(
    Boolean,
  )
  if (sentences.length === 0) return undefined
  const scalesWell = leads.every(({ figure, growth }) => scales(figure, growth))
  const isGood = doubts.length === 0 && !isSaturated && scalesWell
  const text = `${sentences.join('. ')}.`
  return { question: growthQuestion(leads.length, isGood), text }
}

/** A table with a column for each size, and one for the growth of each cost. */
export function growthBlocks(points: readonly MeasuredPoint[]): Block[] {
  const allSeries = seriesOf(points)
  if (allSeries.every((series) => series.points.length === 1))
    return presentOf([costTable(points, ({ name }) => name, [])])
  return allSeries.flatMap((series, index) => {
    const headingOf = (point: MeasuredPoint): string => `${formatCount(peersOf(point))} peers`
    const blocks = presentOf([costTable(series.points, headingOf, growthsOf(series, COST_FIGURES))])
    if (allSeries.length === 1) return blocks
    return presentOf([part('answer', `cost-${index + 1}`, series.name, blocks)])
  })
}

/** About the configuration whose gossip carries least, and the highest load of any run. */
function paceSentences(points: readonly MeasuredPoint[], namesSubject: boolean): string[] {
  const capacityAt = ({ figures }: MeasuredPoint): number => figures.capacityPerSecond?.mean ?? 0
  const [least] = points.filter(capacityAt).sort((a, b) => capacityAt(a) - capacityAt(b))
  const first = least?.records[0]
  if (!least || !first?.peers) return []
  const [capacity, count] = [capacityAt(least), peersOf(least)]
  const where = namesSubject ? `with ${least.name}` : `among ${plural(count, 'peer')}`
  const capacityText = `Gossip carries ${rateText(capacity)} replacements a second ${where}, so a full rollout takes at least ${fullRolloutText(count, capacity)}${mixText(first.peers.changes)}`
  const isAssumed = points.some(({ records }) => records.some(assumesSettings))
  const carried = isAssumed ? `${capacityText}. ${ASSUMED_SETTINGS}` : capacityText
  const runs = points.flatMap(({ records }) => records.flatMap(({ peers }) => peers ?? []))
  const load = Math.max(...runs.map(({ gossipLoad }) => gossipLoad ?? 0))
  if (load === 0) return [carried]
  const offered = `The runs offered up to ${loadPercent(load)} of what it carries`
  if (load <= 1) return [carried, offered]
  const isChurnAlone =
    first.config.scenario === 'churn' && runs.every(({ changes }) => changes.updates === 0)
  const remedy = isChurnAlone ? `use --every ${carriedEveryMs(capacity)}ms` : 'slow them down'
  return [carried, `${offered}, so ${remedy}`]
}

/** The first finding, apart from a saturation that `paceSentences` reports. */
function doubtText(points: readonly MeasuredPoint[], hasTrend: boolean): string {
  const [first, ...others] = points.flatMap(({ name, records }) => {
    const [finding] = records.flatMap((record) =>
      standingFindings(record, 'run').filter(
        ({ code }) => !(isTooFast(record.peers) && isSaturationInLead(record, code)),
      ),
    )
    return finding === undefined ? [] : { name, summary: finding.summary }
  })
  const isRough = hasTrend && points.some(({ records }) => records.length < 2)
  if (first === undefined) return isRough ? 'One run of a size gives only a rough trend' : ''
  const more =
    others.length > 0 ? ` (${plural(others.length, 'other size')} had a finding too)` : ''
  return `With ${first.name}, ${first.summary}${more}`
}

function costTable(
  points: readonly MeasuredPoint[],
  headingOf: (point: MeasuredPoint) => string,
  growths: readonly FigureGrowth[],
): Block | undefined {
  // A row of zeros, such as late acks, says nothing about growth.
  const measured = COST_FIGURES.filter((name) => points.some(({ figures }) => figures[name]?.mean))
  const cell = (point: MeasuredPoint, name: RunsFigureName): string => {
    const figure = point.figures[name]
    if (figure === undefined) return ABSENT
    return `${isLowerBound(point, name) ? '≥ ' : ''}${figureText(figure).mean}`
  }
  // The column is about the two sizes that the headline compares.
  const sizes = (growths.find(({ figure }) => LEADING.includes(figure)) ?? growths[0])?.growth
  const growthCell = (name: RunsFigureName): string[] => {
    const { growth } = growths.find(({ figure }) => figure === name) ?? {}
    const isShown = growth?.fromPeers === sizes?.fromPeers && growth?.toPeers === sizes?.toPeers
    return sizes ? [growth && isShown ? growthText(name, growth) : ''] : []
  }
  const rows = measured.map((name) => [
    titleOf(name),
    ...points.map((point) => cell(point, name)),
    ...growthCell(name),
  ])
  const growthHeading = sizes
    ? [`${formatCount(sizes.fromPeers)} → ${formatCount(sizes.toPeers)}`]
    : []
  return tableOf('Cost of a member', {
    columns: ['', ...points.map(headingOf), ...growthHeading],
    rows,
  })
}

/** The backlog is unknown for an unfinished run, so the mean of the others is too low as well. */
export function isLowerBound({ records }: MeasuredPoint, figure: RunsFigureName): boolean {
  const isAffected = figure === 'cpuPerReplaced' || figure === 'backlog'
  const isShort = (peers: PeersRecord): boolean =>
    isUnfinished(peers) || (figure === 'backlog' && isBacklogShortened(peers))
  return isAffected && records.some(({ peers }) => peers && isShort(peers))
}

/** The sizes of a series have one duration, so the same number of replacements means the same pace. */
function hasOneWorkload({ points }: Series): boolean {
  const replacedAt = ({ records }: MeasuredPoint): number =>
    Math.max(...records.map(({ peers }) => (peers ? replacedIn(peers.changes) : 0)))
  return new Set(points.map(replacedAt)).size <= 1
}

function seriesOf(points: readonly MeasuredPoint[]): Series[] {
  const nameOf = ({ side, settings }: MeasuredPoint): string => {
    const others = Object.entries(settings).filter(([flag]) => flag !== 'peers')
    return [side, ...others.map((setting) => setting.join(' '))].join(', ')
  }
  const bySize = points
    .filter((point) => peersOf(point) > 0)
    .sort((one, other) => peersOf(one) - peersOf(other))
  return [...Map.groupBy(bySize, nameOf)].map(([name, group]) => ({ name, points: group }))
}

function peersOf({ records }: MeasuredPoint): number {
  return records[0]?.peers?.count ?? 0
}

/**
 * A trend needs runs that differ only in their size. At a faster pace more updates share a datagram, so each would seem
 * cheaper. A lower bound would make a cost seem to fall too, so it is left out.
 */
function growthsOf(series: Series, figures: readonly RunsFigureName[]): FigureGrowth[] {
  const { points } = series
  const comparable = figures.filter(
    (figure) => hasOneWorkload(series) || OF_SIZE_ALONE.test(figure),
  )
  return comparable.flatMap((figure) => {
    const costs = points
      .filter((point) => !isLowerBound(point, figure))
      .map((point) => ({
        peers: peersOf(point),
        values: point.records.flatMap((record) => RUNS_FIGURES[figure]?.of(record) ?? []),
        mean: point.figures[figure]?.mean ?? 0,
      }))
    const growth = growthOf(costs)
    return growth === undefined ? [] : [{ figure, growth }]
  })
}

/** Whether joining the cluster, or replacing all of it, costs a member at most linear time. */
function scales(figure: RunsFigureName, { shape }: Growth): boolean {
  if (shape === 'flat' || shape === 'falling') return true
  return figure === 'joinCpu' && (shape === 'sublinear' || shape === 'linear')
}

function trendText({ figure, growth }: FigureGrowth): string {
  const { shape, factor, fromPeers, toPeers } = growth
  const change = `× ${formatNumber(factor)} from ${formatCount(fromPeers)} to ${formatCount(toPeers)} peers`
  const rollout = figure === 'cpuPerReplaced' && FULL_ROLLOUT[shape]
  const trend = `${titleOf(figure)} ${VERBS[shape]} (${change})`
  return rollout ? `${trend}, so a member's cost of a full rollout is ${rollout}` : trend
}

function growthText(figure: RunsFigureName, { shape, factor, perAdditionalPeer }: Growth): string {
  if (shape === 'unclear') return 'unclear'
  // The runtime's fixed memory would make linear growth look slower, so the slope says more than the factor.
  const isMemory = figure === 'restMemory' || figure === 'peakMemory'
  return isMemory && perAdditionalPeer > 0
    ? `${formatBytes(perAdditionalPeer)}/peer`
    : `× ${formatNumber(factor)}`
}

function titleOf(figure: RunsFigureName): string {
  return asSentence(RUNS_FIGURES[figure]?.title ?? figure)
}
