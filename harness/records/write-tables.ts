/** Writes a run as tables for other tools, or as metrics. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { openMetrics } from '../../analysis/reports/tables/open-metrics.ts'
import { type RunTable, runTables } from '../../analysis/reports/tables/run-tables.ts'
import { tableCsv } from '../../analysis/reports/tables/table-csv.ts'
import { writeWhole } from '../machine/files/write.ts'
import { readRunData, readUnanswered } from './read-run.ts'
import type { StoredRun } from './store/store.ts'
import type { TableFormat } from './table-formats.ts'

const ONLY_RECORDS =
  'a simulation with several runs saves only their summaries, so most tables are empty; use ' +
  '`simulate --runs 1 --seed N` for full data'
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
    await writeWhole(to, 'metrics.txt', text)
    const rows = text.split('\n').filter((line) => line !== '' && !line.startsWith('#')).length
    const about = 'summary metrics of the run'
    return { written: [{ path: join(to, 'metrics.txt'), about, rows }], problems: [] }
  }
  const { probes, views, problems } = await readRunData(folder)
  const { rows: pings = [], problems: pingProblems } = await readUnanswered(folder)
  const written: WrittenTable[] = []
  for (const table of runTables({ record, probes, views, unanswered: pings })) {
    const name = `${table.name}.${format}`
    await writeWhole(to, name, format === 'csv' ? tableCsv(table) : await parquetOf(table))
    const rows = table.columns[0]?.values.length ?? 0
    written.push({ path: join(to, name), about: table.about, rows })
  }
  const hasDetails = ['probes.csv.gz', 'views.csv'].some((name) => existsSync(join(folder, name)))
  if (record.world === 'simulated' && !hasDetails) return { written, problems: [ONLY_RECORDS] }
  const leftOut = record.warnings.filter(({ code }) => code === 'details-left-out')
  const samplingNotes = leftOut.map(({ message }) => `${record.id}: ${message}`)
  return { written, problems: [...samplingNotes, ...problems, ...pingProblems] }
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
  return new Uint8Array(parquetWriteBuffer({ columnData }))
}
