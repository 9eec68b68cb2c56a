/** A lane per member: when it was suspected or dead, and when the symptoms of its problems occurred. */

import { categoryAxis, clockAxis, timeAxis, titled } from '../../charts/axes.ts'
import { baseOption, type Chart, color, legend } from '../../charts/chart.ts'
import { stripSeries } from '../../charts/series.ts'
import type { Diagnosis } from '../diagnose.ts'
import { durationOf } from '../history/episodes.ts'
import { burstsOf, spanOf } from '../history/events.ts'
import type { Span } from '../model/event.ts'

/** `paint` indexes the colours of the strip renderer; `low` and `high` are shares of the lane's height. */
const LAYERS = [
  { name: 'no suspicion seen', tone: 'alive', paint: 0, low: 0.3, high: 1 },
  { name: 'suspected', tone: 'suspect', paint: 1, low: 0.3, high: 1 },
  { name: 'declared dead', tone: 'dead', paint: 2, low: 0.3, high: 1 },
  { name: 'symptom', tone: 'ink', paint: 4, low: 0, high: 0.22 },
] as const
/** Marks are at least this share of the time axis wide, and closer ones merge. */
const RESOLUTION = 1 / 400
const LANE_PX = 24
const TABLE_ROWS_MAX = 200

/** Less important members can share a lane. */
export type Lane = { readonly label: string; readonly members: readonly string[] }

export function memberLanesChart(
  { history, episodes, suspicions, findings: problems, clock }: Diagnosis,
  laneMembers: readonly Lane[],
  timeText: (atS: number) => string,
): Chart {
  const { fromS } = history.span
  const toS = Math.max(history.span.toS, fromS + 1)
  const stepS = (toS - fromS) * RESOLUTION
  const episodesByMember = Map.groupBy(episodes, ({ member }) => member)
  const problemsByMember = Map.groupBy(problems, ({ member }) => member)
  // Show only the episodes that a problem explains. The others concern a member that left, or are false positives
  // from a faulty reporter.
  const explainedEpisodes = new Set(
    suspicions.flatMap(({ episode, finding: problem }) =>
      problem &&
      (problem.member === episode.member || problem.member === undefined || problem.group)
        ? episode
        : [],
    ),
  )
  const lanes = laneMembers.map(({ members }): Span[][] => {
    const laneEpisodes = members
      .flatMap((member) => episodesByMember.get(member) ?? [])
      .filter((one) => explainedEpisodes.has(one))
    const names = new Set(members)
    // A problem without a member is shown in the lanes of the members that could not be reached.
    const sharedSymptoms = (problemsByMember.get(undefined) ?? []).map(({ symptoms }) =>
      symptoms.filter(({ subject }) => names.has(subject)),
    )
    const symptoms = members
      .flatMap((member) => problemsByMember.get(member) ?? [])
      .map((one) => one.symptoms)
    return [
      members
        .map((member) => history.lifetimeOf(member))
        .map((life) => ({ fromS: Math.max(fromS, life.fromS), toS: Math.min(toS, life.toS) })),
      laneEpisodes.map((episode) => ({
        fromS: episode.fromS,
        toS: episode.death?.atS ?? durationOf(episode).toS,
      })),
      laneEpisodes.flatMap((episode) =>
        episode.death
          ? { fromS: episode.death.atS, toS: Math.min(toS, durationOf(episode).toS) }
          : [],
      ),
      [...symptoms, ...sharedSymptoms].flatMap((events) => burstsOf(events, stepS)).map(spanOf),
    ].map((spans) => mergeSpans(spans, stepS))
  })
  const series = LAYERS.map(({ name, tone, paint, low, high }, layer) => {
    const data = lanes.flatMap((lane, row) =>
      (lane[layer] ?? []).map((span) => {
        const endS = Math.max(span.toS, span.fromS + stepS)
        return [row, roundToMs(span.fromS), roundToMs(endS), low, high, paint]
      }),
    )
    return stripSeries(name, tone, { data, silent: true })
  })
  const labels = laneMembers.map(({ label }) => label)
  const rows = lanes.flatMap((lane, row) =>
    LAYERS.flatMap(({ name }, layer) =>
      (layer === 0 ? [] : (lane[layer] ?? [])).map((span) => [
        labels[row] ?? '',
        name,
        timeText(span.fromS),
        timeText(span.toS),
      ]),
    ),
  )
  return {
    id: 'member-lanes',
    title: 'Member states',
    summary: `${clock === 'relative' ? 'Time since the start of the run' : `From ${timeText(fromS)}`}. A lane shows the worst state that a peer reported. Marks below it are the symptoms attributed to that member.`,
    heightPx: 108 + laneMembers.length * LANE_PX,
    option: baseOption({
      legend: { ...legend(series), selectedMode: false },
      tooltip: { show: false },
      xAxis:
        clock === 'relative'
          ? titled('Time', timeAxis(fromS, toS + stepS))
          : titled('Time (UTC)', clockAxis(fromS, toS + stepS)),
      yAxis: categoryAxis('Member', labels, {
        inverse: true,
        axisLabel: { color: color('muted'), interval: 0, width: 200, overflow: 'truncate' },
      }),
      series,
    }),
    table: { columns: ['member', 'state', 'from', 'to'], rows: rows.slice(0, TABLE_ROWS_MAX) },
  }
}

function roundToMs(atS: number): number {
  return Number(atS.toFixed(3))
}

function mergeSpans(spans: readonly Span[], gapS: number): Span[] {
  const result: { fromS: number; toS: number }[] = []
  for (const span of spans.toSorted((one, other) => one.fromS - other.fromS)) {
    const last = result.at(-1)
    if (last === undefined || span.fromS > last.toS + gapS) result.push({ ...span })
    else last.toS = Math.max(last.toS, span.toS)
  }
  return result
}
