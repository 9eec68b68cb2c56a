/** The updates of a run in its report: headline numbers, and a section with charts. */

import { reachChart, updatesOverTime } from '../../charts/update-charts.ts'
import {
  chartsOf,
  type HeadlineNumber,
  numberOf,
  type Part,
  part,
  textOf,
} from '../../documents/document.ts'
import {
  formatBytes,
  formatCount,
  formatDuration,
  formatDurationShort,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { rateText, whyUnknown } from '../../metrics/updates.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { Updates } from '../../records/updates.ts'

export function updateNumbers({ updates }: RunRecord): HeadlineNumber[] {
  if (updates === undefined) return []
  const { missed, incomplete, published, bytes, cpuPerUpdate, bytesPerUpdate } = updates
  const cost = (label: string, value: string): HeadlineNumber =>
    numberOf(label, value, 'whole cluster, with failure detection')
  return [
    percentileNumber('Update latency p50', updates, 'latency'),
    percentileNumber('All members p50', updates, 'full'),
    {
      label: 'Missed deliveries',
      value: formatPercent(missed),
      note: `${formatPercent(incomplete)} of ${plural(published, 'update')} incomplete; ${bytes} B each`,
      alarming: missed !== 0,
    },
    ...(bytesPerUpdate === null ? [] : [cost('Sent per update', formatBytes(bytesPerUpdate))]),
    ...(cpuPerUpdate === null ? [] : [cost('CPU per update', formatDuration(cpuPerUpdate))]),
  ]
}

function percentileNumber(
  label: string,
  updates: Updates,
  group: 'latency' | 'full',
): HeadlineNumber {
  const { rough, p50, p99, missing } = updates[group]
  const why = (name: string): string | undefined => whyUnknown(updates, `updates.${group}.${name}`)
  const tail =
    rough.p99 === null
      ? `no p99: ${why('p99')}`
      : `p99 ${p99 === null ? 'roughly ' : ''}${formatDuration(rough.p99)}`
  const noValue = missing > 0 ? 'never' : 'unknown'
  if (rough.p50 === null) return { label, value: noValue, note: why('p50') ?? '', alarming: true }
  const note = p50 === null ? `rough: ${why('p50')}` : tail
  const alarming = updates.verdict === 'saturated'
  return { label, value: formatDuration(rough.p50), note, alarming }
}

export function updatesPart(record: RunRecord): Part | undefined {
  const { updates } = record
  if (updates === undefined) return undefined
  const { rate, delivery, wait, excused, overdue, late } = updates
  return part('detail', 'updates', 'Updates', [
    chartsOf([reachChart([{ name: 'members reached', updates }])]),
    ...updatesOverTime(record).map((chart) => chartsOf([chart])),
    textOf(
      `random members published ${rateText(rate)}, timed from their schedule`,
      delivery === 'latest'
        ? 'each update also delivers the older ones of its publisher'
        : undefined,
      wait
        ? `deliveries count as missed after ${formatDurationShort(wait.limitS)}, or once no more are arriving; the run waited ${formatDuration(wait.durationS)} for the last ones`
        : undefined,
      updates.unchecked
        ? 'members printed only the start of each update, so damage to the rest would not show'
        : undefined,
      overdue > 0 ? `${formatCount(overdue)} arrived after that limit` : undefined,
      excused > 0
        ? `${plural(excused, 'delivery was', 'deliveries were')} not expected, because a member went down while the update was spreading`
        : undefined,
      late.count > 0
        ? `${plural(late.count, 'publication was', 'publications were')} late, by up to ${formatDuration(late.maxS)}`
        : undefined,
    ),
  ])
}
