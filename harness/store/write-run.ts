/** Writes a run's data files. `record.json` comes last, so its presence means that the others are complete. */

import { encodeHistogram, type histogramOf } from '../../analysis/metrics/latency/rtt-histogram.ts'
import type { AccuserState } from '../../analysis/records/accuser-state.ts'
import { formatJsonLines } from '../../analysis/records/json-lines.ts'
import type { PacketEvidence } from '../../analysis/records/packet-evidence.ts'
import { formatProbeTable } from '../../analysis/records/probe-csv.ts'
import type { ProbeTable } from '../../analysis/records/probe-table.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import type { UnansweredPing } from '../../analysis/records/unanswered-ping.ts'
import type { ViewChange } from '../../analysis/records/view-change.ts'
import { formatViewChanges, VIEW_CSV_HEADER } from '../../analysis/records/view-csv.ts'
import { writeWhole } from '../machine/files/write.ts'
import { jsonText } from './json-files.ts'
import { ACCUSERS_FILE, EVIDENCE_FILE, UNANSWERED_FILE } from './read-run.ts'

export type RunTables = {
  /** Round trips in nanoseconds. */
  readonly rtts: ReturnType<typeof histogramOf>
  readonly probes: ProbeTable
  readonly views: readonly ViewChange[]
  /** Pings that were not acknowledged in time. Empty if packets were not observed. */
  readonly unanswered?: readonly UnansweredPing[]
  /** The health of each reporter when it raised a suspicion. Empty if no member raised one. */
  readonly accusers?: readonly AccuserState[]
  /** Signs of misconfiguration that were found in packets. */
  readonly evidence?: readonly PacketEvidence[]
}

export async function writeRun(
  folder: string,
  record: RunRecord,
  { rtts, probes, views, unanswered = [], accusers = [], evidence = [] }: RunTables,
): Promise<void> {
  await writeWhole(folder, 'rtt.hdr', `${encodeHistogram(rtts)}\n`)
  await writeWhole(folder, 'probes.csv.gz', formatProbeTable(probes))
  await writeWhole(folder, 'views.csv', `${VIEW_CSV_HEADER}\n${formatViewChanges(views)}`)
  for (const [name, rows] of [
    [UNANSWERED_FILE, unanswered],
    [ACCUSERS_FILE, accusers],
    [EVIDENCE_FILE, evidence],
  ] as const) {
    if (rows.length > 0) await writeWhole(folder, name, formatJsonLines(rows))
  }
  await writeRecord(folder, record)
}

export async function writeRecord(folder: string, record: RunRecord): Promise<void> {
  await writeWhole(folder, 'record.json', jsonText(record))
}
