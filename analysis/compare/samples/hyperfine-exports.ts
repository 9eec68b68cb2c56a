/** Reads the wall-clock times in the exports of hyperfine 1 and 2. Only the JSON has the single runs. */
import { z } from 'zod'
import { splitRows } from './cells.ts'
import { meaningOf } from './units.ts'
import { loneNumber } from './written-numbers.ts'

const resultOfVersion1 = z.object({
  /** Or the name that the user gave it. */
  command: z.string().catch(''),
  times: z.array(z.number()),
  /** Null for a run that a signal ended. */
  exit_codes: z.array(z.number().nullable()).optional(),
  parameters: z.record(z.string(), z.coerce.string()).optional().catch(undefined),
})

export type Result = z.infer<typeof resultOfVersion1>

const measurement = z.object({
  time_wall_clock: z.object({ value: z.number(), unit: z.literal('second') }),
  exit_code: z.number().nullable().default(null),
})
const parameter = z.object({ value: z.coerce.string() }).transform(({ value }) => value)
const resultOfVersion2 = z
  .object({
    command: z.string(),
    name: z.string().optional(),
    measurements: z.array(measurement),
    parameters: z.record(z.string(), parameter).optional(),
  })
  .transform(
    ({ command, name, measurements, parameters }): Result => ({
      command: name ?? command,
      times: measurements.map((one) => one.time_wall_clock.value),
      exit_codes: measurements.map((one) => one.exit_code),
      parameters,
    }),
  )
const jsonExport = z.object({
  results: z.array(z.union([resultOfVersion1, resultOfVersion2])).min(1),
})

const CSV_HEADER = /^"?command"?([,;\t]) ?"?(?:mean"?\1 ?"?stddev|(?:\w+_unit"?\1 ?"?)\w+_mean)\b/m
const MARKDOWN_TABLE = /^\| *Command *\| *Mean (?:\[|[^|\n]*\| *Change *\| *Factor).*(?:\n\|.*)*/gm
const MEAN_TIME = /^(?:mean|time_wall_clock_mean|Mean (?:Wall Time )?\[.*)$/

/** Undefined if the value is not such an export. */
export function jsonResults(value: unknown): Result[] | undefined {
  return jsonExport.safeParse(value).data?.results
}

/** Reads the CSV or the Markdown, with each command's mean as its only time, if it has one. Empty for other text. */
export function summaryResults(text: string): Result[] {
  const header = CSV_HEADER.exec(text)
  const rows = header
    ? splitRows(text.slice(header.index), header[1]).map(({ cells }) => cells)
    : markdownRows(text)
  const results: Result[] = []
  let headings: readonly string[] = []
  for (const cells of rows) {
    const [command = '', second = ''] = cells
    if (/^mean|_unit$/i.test(second)) headings = cells
    else
      results.push({
        command,
        times: meanTimeIn(cells, headings),
        parameters: parametersIn(cells, headings),
      })
  }
  return results
}

function meanTimeIn(cells: readonly string[], headings: readonly string[]): number[] {
  const at = headings.findIndex((heading) => MEAN_TIME.test(heading))
  const mean = loneNumber((cells[at] ?? '').replace(/±.*/, '').trim())
  const stated =
    cells[headings.indexOf('time_wall_clock_unit')] ?? /\[(.*)\]/.exec(headings[at] ?? '')?.[1]
  const unit = mean?.unit ?? meaningOf(stated ?? 's').unit
  return mean && unit ? [mean.value * unit.factor] : []
}

function parametersIn(
  cells: readonly string[],
  headings: readonly string[],
): Record<string, string> {
  return Object.fromEntries(
    headings.flatMap((heading, at) => {
      const name = /^parameter_(.+)/.exec(heading)?.[1]
      return name && cells[at] ? [[name, cells[at]]] : []
    }),
  )
}

/** The first two cells in each of hyperfine's tables. A page may have prose and other tables between them. */
function markdownRows(text: string): string[][] {
  const tables = text.match(MARKDOWN_TABLE) ?? []
  return [
    ...tables.join('\n').matchAll(/^\|(?! *:?--)( *`[^`\n]*` *|(?:\\\||[^|\n])*)\|([^|\n]*)/gm),
  ].map((cells) => cells.slice(1).map((cell) => cell.replaceAll('`', '').trim()))
}
