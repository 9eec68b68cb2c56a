/** The RTT breakdown as a table and text, for formats without charts. */
import { segmentTable } from '../../charts/segment-table.ts'
import { plural } from '../../formatting/format.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { type Block, tableOf, textOf } from '../document.ts'
import { slowestText } from './slow-cycle-text.ts'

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
