/** The details of a run's round trips: the outcomes of its probe cycles, and the segments of its RTT. */

import { segmentTable } from '../../charts/segment-table.ts'
import { formatCount, formatDuration, plural } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Block, tableOf, textOf } from '../document.ts'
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

/** Breaks a run's probe cycles down by outcome, written as equations so that the reader can check the totals. */
export function probeText({ probes, relayed, lag }: RunRecord): Block | undefined {
  const { intended, skipped, sent, acked, ackedIndirect, timedOut, inFlight, late } = probes
  const count = formatCount
  return textOf(
    intended === null
      ? undefined
      : `${plural(intended, 'probe cycle')} intended = ${count(sent)} sent + ${count(skipped)} skipped`,
    sent === null
      ? undefined
      : `${count(sent)} sent = ${count(acked)} acked + ${count(ackedIndirect)} acked indirectly + ${count(timedOut)} timed out + ${count(inFlight)} in flight`,
    relayed === null || relayed.count === 0
      ? undefined
      : `indirect acks arrived ${formatDuration(relayed.mean)} after the ping (mean), ${formatDuration(relayed.max)} at most, and are excluded from RTT`,
    late === null || late === 0 ? undefined : `${plural(late, 'ack')} arrived after the timeout`,
    lag === null || lag.count === 0
      ? undefined
      : `scheduling lag: probes were sent late by ${formatDuration(lag.p50)} (p50), ${formatDuration(lag.max)} at most`,
  )
}
