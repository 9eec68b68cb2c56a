/** The part of a sweep's report about scripted peers: a member's costs at each size, and how they grow. */

import { ABSENT, formatBytes, formatCount, formatNumber } from '../formatting/format.ts'
import { standingFlaws } from '../judgement/flaws/use-of-run.ts'
import { decide } from '../judgement/verdicts/decide.ts'
import { type Growth, type GrowthShape, growthOf } from '../metrics/capacity/growth.ts'
import { RUNS_FIGURES, type RunsFigureName } from '../metrics/repeated-runs.ts'
import { figureText } from '../metrics/runs-figure-text.ts'
import type { MeasuredPoint } from '../searches/survey.ts'
import {
  asSentence,
  type Block,
  listOf,
  part,
  presentOf,
  tableOf,
  type VerdictBlock,
} from './document.ts'

/** The configurations that differ only in the number of peers, from the smallest to the largest. */
type Series = { readonly name: string; readonly points: readonly MeasuredPoint[] }

export const COST_FIGURES = Object.entries(RUNS_FIGURES)
  .filter(([, { id }]) => id.startsWith('peers.'))
  .map(([key]) => key as RunsFigureName)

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

/** Undefined unless the number of peers was swept. */
export function growthVerdict(points: readonly MeasuredPoint[]): VerdictBlock | undefined {
  const allSeries = seriesOf(points)
  const leads = allSeries.flatMap((series) => {
    const [lead] = growthsOf(series, LEADING)
    if (lead === undefined) return []
    const subject = allSeries.length > 1 ? `${series.name}: ` : ''
    return { ...lead, text: `${subject}${trendText(lead.figure, lead.growth)}` }
  })
  const flawed = points.flatMap(({ name, records }) => {
    const [flaw] = records.flatMap((record) => standingFlaws(record, 'run'))
    return flaw === undefined ? [] : `With ${name}, ${flaw.summary}`
  })
  const isRough = leads.length > 0 && points.some(({ records }) => records.length < 2)
  const doubts = [...flawed, ...(isRough ? ['One run of a size gives only a rough trend'] : [])]
  if (leads.length + doubts.length === 0) return undefined
  const isGood = doubts.length === 0 && leads.every(({ figure, growth }) => scales(figure, growth))
  const text = [...leads.map((lead) => lead.text), ...doubts].join('. ')
  return decide({
    // Each lead is a trend over several sizes. Without one, the doubts say why.
    required: leads.map(({ figure }) => ({ name: `the growth of ${figure}`, isPresent: true })),
    objections: [!isGood && { mark: 'attention' }],
    sentence: text,
  }).headline
}

/** A table with a column for each size, and a sentence on the growth of each cost. */
export function growthBlocks(points: readonly MeasuredPoint[]): Block[] {
  const allSeries = seriesOf(points)
  if (allSeries.every((series) => series.points.length === 1))
    return presentOf([costTable(points, ({ name }) => name)])
  return allSeries.flatMap((series, index) => {
    const growths = growthsOf(series, COST_FIGURES)
    const sizes = growths[0]?.growth
    const blocks = presentOf<Block>([
      costTable(series.points, (point) => `${formatCount(peersOf(point))} peers`),
      sizes && {
        kind: 'text',
        text: `From ${formatCount(sizes.fromPeers)} to ${formatCount(sizes.toPeers)} peers:`,
      },
      listOf(growths.map(({ figure, growth }) => growthText(figure, growth))),
    ])
    if (allSeries.length === 1) return blocks
    return presentOf([part('answer', `cost-${index + 1}`, series.name, blocks)])
  })
}

function costTable(
  points: readonly MeasuredPoint[],
  headingOf: (point: MeasuredPoint) => string,
): Block | undefined {
  const measured = COST_FIGURES.filter((name) => points.some(({ figures }) => figures[name]))
  const rows = measured.map((name) => [
    titleOf(name),
    ...points.map(({ figures }) => (figures[name] ? figureText(figures[name]).mean : ABSENT)),
  ])
  return tableOf('Cost of a member', { columns: ['', ...points.map(headingOf)], rows })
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

function growthsOf(
  { points }: Series,
  figures: readonly RunsFigureName[],
): { readonly figure: RunsFigureName; readonly growth: Growth }[] {
  return figures.flatMap((figure) => {
    const costs = points.map((point) => ({
      peers: peersOf(point),
      values: point.records.flatMap((record) => RUNS_FIGURES[figure]?.of(record) ?? []),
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

function trendText(figure: RunsFigureName, { shape }: Growth): string {
  const rollout = figure === 'cpuPerReplaced' ? FULL_ROLLOUT[shape] : undefined
  return `${titleOf(figure)} ${VERBS[shape]}${rollout ? `, so a full rollout is ${rollout}` : ''}`
}

function growthText(figure: RunsFigureName, { shape, factor, perAdditionalPeer }: Growth): string {
  const title = titleOf(figure)
  if (shape === 'unclear') return `${title} ${VERBS[shape]}.`
  // The runtime's fixed memory would make linear growth look slower, so the slope says more than the exponent.
  const isMemory = figure === 'restMemory' || figure === 'peakMemory'
  const trend =
    isMemory && perAdditionalPeer > 0
      ? `grows by ${formatBytes(perAdditionalPeer)} per peer`
      : VERBS[shape]
  return `${title} ${trend} (× ${formatNumber(factor)}).`
}

function titleOf(figure: RunsFigureName): string {
  return asSentence(RUNS_FIGURES[figure]?.title ?? figure)
}
