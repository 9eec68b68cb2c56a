/** Judges the configurations of a sweep by their updates, and finds the highest rate that kept up. */
import { formatPercent } from '../formatting/format.ts'
import {
  MISSED_SHARE_MAX,
  rateText,
  type UpdateProblem,
  updateProblems,
} from '../metrics/updates.ts'
import { type Updates, VERDICTS } from '../records/updates.ts'
import type { SurveyPoint } from './survey.ts'

/** One run in many may look overloaded, or too short, by chance. */
const CHANCE_RUNS_SHARE = 0.1

export type PointLoad = Pick<Updates, 'rate' | 'verdict'> & {
  /** No growing latency or queue, no damage, long enough to tell, and at most 1 % of deliveries missed. */
  readonly keptUp: boolean
  /** The worst reason why it did not keep up. */
  readonly problem?: UpdateProblem['kind']
  readonly saturatedRuns: number
  /** The broadcast queues kept growing in most runs. */
  readonly isQueueing: boolean
  readonly missed: number | null
}

/** The highest rate that kept up while no lower one failed, among the points that differ only in their rate. */
export type Capacity = Pick<SurveyPoint, 'side' | 'settings'> & {
  readonly highest: PointLoad | null
  /** The next rate; null if all kept up. */
  readonly exceeded: PointLoad | null
}

/** Undefined for a configuration without updates. */
export function loadOf({ records }: Pick<SurveyPoint, 'records'>): PointLoad | undefined {
  const runs = records.flatMap(({ updates }) => updates ?? [])
  if (runs[0] === undefined) return undefined
  const total = (key: 'count' | 'missing'): number =>
    runs.reduce((sum, { latency }) => sum + latency[key], 0)
  const missed = total('count') === 0 ? null : total('missing') / total('count')
  const saturatedRuns = runs.filter(({ verdict }) => verdict === 'saturated').length
  const worst = VERDICTS.find((one) => runs.some(({ verdict }) => verdict === one))
  const kindsByRun = records.map((record) => updateProblems(record).map(({ kind }) => kind))
  const shareWith = (...kinds: UpdateProblem['kind'][]): number =>
    kindsByRun.filter((found) => kinds.some((kind) => found.includes(kind))).length / runs.length
  const problem = (
    [
      ['saturated', shareWith('saturated') >= CHANCE_RUNS_SHARE],
      ['damaged', shareWith('damaged') > 0],
      ['missed', (missed ?? 0) > MISSED_SHARE_MAX],
      ['backlog', shareWith('saturated', 'backlog') >= CHANCE_RUNS_SHARE],
      ['unjudged', shareWith('saturated', 'backlog', 'unjudged') >= CHANCE_RUNS_SHARE],
    ] as const
  ).find(([, holds]) => holds)?.[0]
  const isQueueing = 2 * runs.filter(({ growth }) => growth?.of === 'queue').length >= runs.length
  return {
    isQueueing,
    rate: runs[0].rate,
    verdict: worst ?? 'unmeasured',
    keptUp: problem === undefined,
    ...(problem && { problem }),
    saturatedRuns,
    missed,
  }
}

export function capacities(points: readonly SurveyPoint[]): Capacity[] {
  const loaded = points.flatMap((point) => {
    const [load, { updates: _, ...settings }] = [loadOf(point), point.settings]
    return load === undefined ? [] : { side: point.side, settings, load }
  })
  const groups = Map.groupBy(loaded, ({ side, settings }) => JSON.stringify([side, settings]))
  return [...groups.values()].map((group) => {
    const { side, settings } = group[0] as (typeof group)[number]
    const loads = group.map(({ load }) => load).sort((one, other) => one.rate - other.rate)
    // A rate that could not be judged is no evidence against a higher one.
    const failed = loads.find(({ problem = 'unjudged' }) => problem !== 'unjudged')
    const highest =
      loads.findLast(({ keptUp, rate }) => keptUp && rate < (failed?.rate ?? Infinity)) ?? null
    const exceeded =
      loads.find(({ keptUp, rate }) => !keptUp && rate >= (highest?.rate ?? 0)) ?? null
    return { side, settings, highest, exceeded }
  })
}

export function capacityText({ highest, exceeded }: Capacity): string {
  const missedText = ({ missed }: PointLoad): string =>
    `missed ${formatPercent(missed)} of deliveries`
  const clauses: string[] = []
  if (highest !== null) {
    const flaws: Partial<Record<Updates['verdict'], string>> = {
      delivered: ', and missed none',
      repeated: ', but delivered some updates again',
    }
    const flaw = highest.missed ? `, but ${missedText(highest)}` : flaws[highest.verdict]
    clauses.push(`kept up with ${rateText(highest.rate)}${flaw ?? ' in most runs'}`)
  }
  if (exceeded !== null) {
    const failures: Partial<Record<UpdateProblem['kind'], string>> = {
      saturated: 'saturated',
      damaged: 'damaged updates',
      backlog: 'had growing queues',
      unjudged: exceeded.missed === null ? 'published nothing' : 'ran too briefly to be judged',
    }
    const failure = failures[exceeded.problem ?? 'missed'] ?? missedText(exceeded)
    clauses.push(`${failure} at ${rateText(exceeded.rate)}`)
  }
  return clauses.join('; ')
}

/** The result of several configurations at one rate. */
export function tallyText(found: readonly Capacity[]): string {
  const loads = found.flatMap(({ highest, exceeded }) => highest ?? exceeded ?? [])
  const countOf = (holds: (load: PointLoad) => unknown): number => loads.filter(holds).length
  const queueing = countOf(({ isQueueing }) => isQueueing)
  const unjudged = countOf(({ problem }) => problem === 'unjudged')
  const damaged = countOf(({ problem }) => problem === 'damaged')
  return [
    `${countOf(({ keptUp }) => keptUp)} of ${loads.length} configurations kept up with ${rateText(loads[0]?.rate ?? 0)}`,
    `${countOf(({ missed }) => missed) || 'none'} of them missed deliveries`,
    ...(queueing > 0 ? [`the queues kept growing in ${queueing}`] : []),
    ...(damaged > 0 ? [`${damaged} damaged updates`] : []),
    ...(unjudged > 0 ? [`${unjudged} ran too briefly to be judged`] : []),
  ].join('; ')
}
