/** The report of `bare-rtt`: this machine's baseline RTT, measured without any protocol. */

import { type Document, presentOf, textOf } from '../../documents/document.ts'
import { formatDurationShort, plural } from '../../formatting/format.ts'
import type { Distribution } from '../../records/run-record.ts'
import { latencyTable } from './latency-table.ts'

export type BareRttResult = {
  readonly gapS: number
  readonly rtt: Distribution
  /** Round trips that were not answered within a second. */
  readonly lost: number
}

export function bareRttDocument({ gapS, rtt, lost }: BareRttResult): Document {
  return {
    command: 'bare-rtt',
    title: 'Baseline RTT',
    about: [`two processes, no protocol, one round trip every ${formatDurationShort(gapS)}`],
    blocks: presentOf([
      latencyTable({ rtt: rtt }),
      lost === 0 ? undefined : textOf(`${plural(lost, 'round trip')} unanswered`),
    ]),
  }
}
