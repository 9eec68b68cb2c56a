/** A data table as CSV, with a header row. */
import { exportedField } from '../../records/csv.ts'
import type { RunTable } from './run-tables.ts'

export function tableCsv({ columns }: RunTable): string {
  const lines = [columns.map(({ name }) => exportedField(name)).join(',')]
  for (const row of columns[0]?.values.keys() ?? []) {
    lines.push(columns.map(({ values }) => exportedField(values[row])).join(','))
  }
  return `${lines.join('\n')}\n`
}
