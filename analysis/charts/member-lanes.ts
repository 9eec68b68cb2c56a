/** A lane per member: when it was suspected or dead, and when the symptoms of its findings occurred. */
import type { Diagnosis } from '../diagnosis/diagnose.ts'
import { durationOf } from '../diagnosis/history/episodes.ts'
import { burstsOf, spanOf } from '../diagnosis/history/events.ts'
import type { Span } from '../diagnosis/model/event.ts'
import { axisLook, round, timeAxis } from './axes.ts'
import { titledOption } from './axis-titles.ts'
import { type Chart, color, fn, legend } from './chart.ts'

/** `paint` indexes the colours of the strip renderer; `low` and `high` are shares of the lane's height. */
const LAYERS = [
  { name: 'no suspicion seen', tone: 'alive', paint: 0, low: 0.3, high: 1 },
  { name: 'suspected', tone: 'suspect', paint: 1, low: 0.3, high: 1 },
  { name: 'declared dead', tone: 'dead', paint: 2, low: 0.3, high: 1 },
  { name: 'symptom', tone: 'ink', paint: 4, low: 0, high: 0.22 },
] as const
/** Marks are at least this share of the time axis wide, and closer ones merge. */
const RESOLUTION = 1 / 400
const TABLE_ROWS_MAX = 200

export function memberLanesChart(
  { history, episodes, findings, clock }: Diagnosis,
  members: readonly string[],
  timeText: (atS: number) => string,
): Chart {
  const { fromS } = history.span
  const toS = Math.max(history.span.toS, fromS + 1)
  const originS = clock === 'relative' ? 0 : Math.floor(fromS)
  const stepS = (toS - fromS) * RESOLUTION
  const lanes = members.map((member): Span[][] => {
    const own = episodes.filter((episode) => episode.member === member)
    const symptoms = findings
      .filter((finding) => finding.member === member)
      .flatMap((one) => burstsOf(one.symptoms, stepS))
    return [
      [{ fromS, toS }],
      own.map((one) => ({ fromS: one.fromS, toS: one.death?.atS ?? durationOf(one).toS })),
      own.flatMap((one) =>
        one.death ? { fromS: one.death.atS, toS: Math.min(toS, durationOf(one).toS) } : [],
      ),
      symptoms.map(spanOf),
    ].map((spans) => merged(spans, stepS))
  })
  const series = LAYERS.map(({ name, tone, paint, low, high }, layer) => ({
    name,
    type: 'custom',
    renderItem: fn('strip'),
    encode: { x: [1, 2], y: 0 },
    itemStyle: { color: color(tone) },
    clip: true,
    silent: true,
    data: lanes.flatMap((lane, row) =>
      (lane[layer] ?? []).map((span) => {
        const endS = Math.max(span.toS, span.fromS + stepS)
        return [row, round(span.fromS - originS), round(endS - originS), low, high, paint]
      }),
    ),
  }))
  const rows = lanes.flatMap((lane, row) =>
    LAYERS.flatMap(({ name }, layer) =>
      (layer === 0 ? [] : (lane[layer] ?? [])).map((span) => [
        members[row] ?? '',
        name,
        timeText(span.fromS),
        timeText(span.toS),
      ]),
    ),
  )
  return {
    id: 'member-lanes',
    title: 'Member states',
    summary: `Time since ${clock === 'relative' ? 'the start of the run' : timeText(originS)}. A lane shows the worst state that a peer reported. Marks below it are the symptoms attributed to that member.`,
    heightPx: 108 + members.length * 30,
    option: titledOption(
      { x: 'Time', y: 'Member' },
      {
        legend: { ...legend(series), selectedMode: false },
        tooltip: { show: false },
        xAxis: timeAxis(fromS - originS, toS + stepS - originS),
        yAxis: {
          type: 'category',
          data: members,
          inverse: true,
          ...axisLook(),
          splitLine: { show: false },
          axisLabel: { color: color('muted'), interval: 0, width: 160, overflow: 'truncate' },
        },
        series,
      },
    ),
    table: { columns: ['member', 'state', 'from', 'to'], rows: rows.slice(0, TABLE_ROWS_MAX) },
  }
}

function merged(spans: readonly Span[], gapS: number): Span[] {
  const result: { fromS: number; toS: number }[] = []
  for (const span of spans.toSorted((one, other) => one.fromS - other.fromS)) {
    const last = result.at(-1)
    if (last === undefined || span.fromS > last.toS + gapS) result.push({ ...span })
    else last.toS = Math.max(last.toS, span.toS)
  }
  return result
}
