/** Writes a run as tables for other tools, or as metrics. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { openMetrics } from '../../analysis/report/tables/open-metrics.ts'
import { type RunTable, runTables } from '../../analysis/report/tables/run-tables.ts'
import { tableCsv } from '../../analysis/report/tables/table-csv.ts'
import { UserError } from '../machine/errors.ts'
import { exportFile } from '../pages/export-file.ts'
import { refuseInputAsOutput } from '../pages/refuse-outputs.ts'
import { unlessFailing, withinDeadline } from '../pages/rendering.ts'
import { readRunData, readUnanswered } from '../store/read-run.ts'
import type { StoredRun } from '../store/store.ts'
import type { TableFormat } from './table-formats.ts'

const ONLY_RECORDS =
  'a simulation with several runs saves only their summaries, so most tables are empty; use ' +
  '`simulate --runs 1 --seed N` for full data'
/** A million rows take about two seconds. */
const PARQUET_MS_MAX = 120_000
const PARQUET_TYPES = { text: 'STRING', number: 'DOUBLE', count: 'INT64' } as const

export type WrittenTable = { readonly path: string; readonly about: string; readonly rows: number }

/** The default folder is `results/<run>/tables`. */
export async function writeTables(
  { folder, record }: StoredRun,
  format: TableFormat,
  to = join(folder, 'tables'),
): Promise<{ readonly written: readonly WrittenTable[]; readonly problems: readonly string[] }> {
  if (format === 'openmetrics') {
    const text = openMetrics(record)
    await exportFile(to, 'metrics.txt', text)
    const rows = text.split('\n').filter((line) => line !== '' && !line.startsWith('#')).length
    const about = 'summary metrics of the run'
    return { written: [{ path: join(to, 'metrics.txt'), about, rows }], problems: [] }
  }
  // The run stores a file under the name of one of its tables.
  if (format === 'csv')
    await refuseInputAsOutput('--to', join(to, 'views.csv'), [join(folder, 'views.csv')])
  const { probes, views, problems } = await readRunData(folder)
  const { rows: pings = [], problems: pingProblems } = await readUnanswered(folder)
  const written: WrittenTable[] = []
  const failures: string[] = []
  for (const table of runTables({ record, probes, views, unanswered: pings })) {
    const name = `${table.name}.${format}`
    const encode = async () => (format === 'csv' ? tableCsv(table) : parquetOf(table))
    const content = await unlessFailing(name, encode, (problem) => failures.push(problem))
    if (content === undefined) continue
    await exportFile(to, name, content)
    const rows = table.columns[0]?.values.length ?? 0
    written.push({ path: join(to, name), about: table.about, rows })
  }
  if (written.length === 0) {
    const suggestion = `The run in ${folder} is not affected. Try another --format.`
    throw new UserError(failures[0] ?? 'the run has no tables', { suggestion })
  }
  const hasDetails = ['probes.csv.gz', 'views.csv'].some((name) => existsSync(join(folder, name)))
  if (record.world === 'simulated' && !hasDetails)
    return { written, problems: [...failures, ONLY_RECORDS] }
  const leftOut = record.warnings.filter(({ code }) => code === 'details-left-out')
  const samplingNotes = leftOut.map(({ message }) => `${record.id}: ${message}`)
  return { written, problems: [...failures, ...samplingNotes, ...problems, ...pingProblems] }
}

async function parquetOf({ columns }: RunTable): Promise<Uint8Array> {
  const { parquetWriteBuffer } = await import('hyparquet-writer')
  const columnData = columns.map(({ name, holds, values }) => ({
    name,
    type: PARQUET_TYPES[holds],
    nullable: true,
    data:
      holds === 'count'
        ? values.map((value) => (value === null ? null : BigInt(value)))
        : [...values],
  }))
  return new Uint8Array(withinDeadline(() => parquetWriteBuffer({ columnData }), PARQUET_MS_MAX))
}
