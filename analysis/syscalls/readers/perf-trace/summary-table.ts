/** Parses the summary of `perf trace -s` and `-S`, which has one table of system calls for each thread. */
import type { CountedCall } from '../strace/count-table.ts'

const DECIMAL = String.raw`\d+[.,]\d+`
/** Older versions have no column of errors, and the oldest none of totals. Times are in milliseconds. */
export const SUMMARY_ROW = new RegExp(
  String.raw`^[ \t]*(?<name>[a-z_]\w*)[ \t]+(?<calls>\d+)(?:[ \t]+(?<errors>\d+))?(?:[ \t]+(?<total>${DECIMAL}))?[ \t]+${DECIMAL}[ \t]+(?<mean>${DECIMAL})[ \t]+${DECIMAL}[ \t]+${DECIMAL}%[ \t]*$`,
  'm',
)
/** The title, a thread's heading, the column headings, their rule, and the lines of `--errno-summary`. */
const FRAME =
  /^(?:Summary of events:|(?:.{0,40} \(\d+\)|total), \d+ events\b.*|syscall\s+calls\s.*|\(msec\)\s.*|-{3}[\s-]*|E[A-Z0-9]+: \d+)$/
/** Enough for every system call of a thousand threads. */
const ROWS_MAX = 500_000

export class SummaryTable {
  readonly counted: CountedCall[] = []

  /** Consumes the line if it belongs to the summary, and returns whether it did. */
  take(line: string): boolean {
    const row = SUMMARY_ROW.exec(line)?.groups
    if (row === undefined) return FRAME.test(line.trim())
    const numberOf = (column: string) => Number(row[column]?.replace(',', '.'))
    const calls = numberOf('calls')
    const totalMs = row['total'] === undefined ? calls * numberOf('mean') : numberOf('total')
    if (this.counted.length >= ROWS_MAX) return false
    this.counted.push({
      name: row['name'] ?? '',
      calls,
      errors: numberOf('errors'),
      seconds: totalMs / 1000,
    })
    return true
  }
}
