/** The details of a run's round trips: the outcomes of its probe cycles, and the segments of its RTT. */

import { asSentence, type Block, factsOf, tableOf, textOf } from '../../documents/document.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import { timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { segmentTable } from '../charts/segment-table.ts'
import { slowestText } from './slow-cycle-text.ts'

/** The RTT breakdown as a table and text, for formats without charts. */
export function segmentBlocks({ rtt, slowest }: RunRecord): (Block | undefined)[] {
  const segments = rtt?.segments ?? null
  if (segments === null) return []
  const { cycles, unsplit } = segments
  const worst = slowestText(slowest)
  return [
    tableOf('RTT segments', segmentTable(segments), { ranks: [0, 0, 2, 1, 3] }),
    textOf(
      unsplit === 0
        ? undefined
        : `${plural(cycles, 'cycle')} split into segments, ${plural(unsplit, 'other')} lacked timestamps`,
      worst === undefined ? undefined : `the slowest cycle with a breakdown took ${worst}`,
    ),
  ]
}

/** A run's probe cycles by outcome. Those that were sent add up from the four outcomes below them. */
export function probeFacts(record: RunRecord): Block | undefined {
  const { probes, relayed } = record
  const count = (value: number | null) => (value === null ? undefined : formatCount(value))
  const unlessZero = (value: number | null) => count(value || null)
  return factsOf([
    [asSentence(`${timedNouns(record).probe}s intended`), count(probes.intended)],
    ['Skipped', unlessZero(probes.skipped)],
    ['Sent', count(probes.sent)],
    ['Acked', count(probes.acked)],
    ['Acked indirectly', unlessZero(probes.ackedIndirect)],
    ['Timed out', count(probes.timedOut)],
    ['In flight at the end', unlessZero(probes.inFlight)],
    ['Acks after the timeout', unlessZero(probes.late)],
    [
      'Indirect acks',
      relayed?.count
        ? `mean ${formatDuration(relayed.mean)}, max ${formatDuration(relayed.max)}; not part of RTT`
        : undefined,
    ],
  ])
}
