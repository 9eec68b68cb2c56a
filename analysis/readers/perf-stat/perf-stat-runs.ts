/** Splits `perf stat` output into runs (`--append` writes several) and makes sure that nothing counts twice. */
import { linesOf } from '../../records/text-lines.ts'
import { Uncoloured } from '../uncoloured.ts'
import {
  type CounterLine,
  parseCsvOrJsonLine,
  parseDecimal,
  parseTableLine,
} from './counter-line.ts'

const RUN_START = /^(?:# started on |Performance counter stats for )/
const COMMAND = /^Performance counter stats for (.*?)(?: \(\d+ runs\))?:$/
const TABLE_START = /^(?:Performance counter stats for |#\s+time\s)/
/** Identifies a table that was copied without its heading. */
const COMMON_EVENT = /^(?:(?:task|cpu)-clock|context-switches|page-faults|cycles|instructions)\b/
const COMMAND_CHARS_MAX = 4096
const TIME = /^(\d{1,10}(?:[.,]\d+)?)\s+(?:\+-\s+\S+\s+)?seconds (time elapsed|user|sys)/

export class Run {
  /** What was measured, as the heading of a table quotes it. CSV and JSON have no heading. */
  command: string | null = null
  readonly lines = new Map<string, CounterLine>()
  /** Null if the output does not state it. */
  wallS: number | null = null
  hasIntervals = false

  /** False for a duplicate, such as an event that was counted in two groups. */
  add(line: CounterLine): boolean {
    const { timeS, scope, event, value } = line
    // The totals that --summary prints after the intervals.
    if (this.hasIntervals && timeS === undefined) return true
    const key = `${timeS} ${scope} ${event}`
    if (this.lines.has(key)) return false
    this.lines.set(key, line)
    if (timeS !== undefined) {
      this.hasIntervals = true
      this.wallS = timeS
    } else if (event.startsWith('duration_time') && typeof value === 'number')
      this.wallS = value / 1e9
    return true
  }
}

export function splitRuns(text: string): {
  readonly runs: readonly Run[]
  readonly skipped: readonly string[]
} {
  let run = new Run()
  const runs = [run]
  const skipped: string[] = []
  let isInTable = false
  // On a terminal, perf colours its metrics.
  const plain = new TextDecoder().decode(new Uncoloured().read(new TextEncoder().encode(text)))
  for (const line of linesOf(plain)) {
    const trimmed = line.trim().replace(/\s+/g, ' ')
    const [, seconds, clock] = TIME.exec(trimmed) ?? []
    isInTable ||= TABLE_START.test(trimmed)
    if (RUN_START.test(trimmed)) {
      const isSummary = run.hasIntervals && !trimmed.startsWith('#')
      if (!isSummary) {
        run = new Run()
        runs.push(run)
      }
      run.command ??= COMMAND.exec(trimmed)?.[1]?.slice(0, COMMAND_CHARS_MAX) ?? null
    } else if (seconds !== undefined) {
      if (clock === 'time elapsed') run.wallS = parseDecimal(seconds)
      isInTable = false
    } else if (trimmed !== '' && !trimmed.startsWith('# ')) {
      const row = parseTableLine(line)
      isInTable ||= COMMON_EVENT.test(row?.event ?? '')
      const counter = parseCsvOrJsonLine(line.trimEnd()) ?? (isInTable ? row : undefined)
      if (counter === undefined || !run.add(counter)) skipped.push(line)
    }
  }
  return { runs: runs.filter(({ lines }) => lines.size > 0), skipped }
}
