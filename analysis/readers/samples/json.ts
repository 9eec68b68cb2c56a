/** Reads `[1, 2]`, `[[1, 2], [3, 4]]` with a list per run, either of them as `{"runs": …}`, and hyperfine's export. */
import { z } from 'zod'
import {
  chosenIndex,
  type ParsedSamples,
  Problems,
  quoted,
  type SeriesChoice,
  unchosen,
  unreadable,
} from './series.ts'

const hyperfineResult = z.object({
  command: z.string().catch(''),
  times: z.array(z.number()),
  /** Null for a run that a signal ended. */
  exit_codes: z.array(z.number().nullable()).optional(),
})
const hyperfineExport = z.object({ results: z.array(hyperfineResult).min(1) })

export function parseJson(text: string, choice: SeriesChoice): ParsedSamples {
  let value: { readonly runs?: unknown }
  try {
    value = JSON.parse(text)
  } catch (error) {
    // The rest of the parser's message quotes the file, whose commands may have secrets.
    const position = / at position \d+/.exec(String(error))?.[0] ?? ''
    return unreadable(`it is not JSON: it is cut off or has a syntax error${position}`)
  }
  const results = hyperfineExport.safeParse(value).data?.results
  if (results !== undefined) return hyperfineTimes(results, choice)
  const entries = value.runs ?? value
  if (Array.isArray(entries)) return listsOf(entries)
  return unreadable(
    "it is not a list, an object with a list called runs, or hyperfine's export with times",
  )
}

function listsOf(entries: readonly unknown[]): ParsedSamples {
  const problems = new Problems()
  const numbersOf = (list: readonly unknown[], where: string) =>
    list.filter((entry, index): entry is number => {
      const isNumber = typeof entry === 'number' && Number.isFinite(entry)
      if (!isNumber)
        problems.add(`entry ${where}[${index}] is not a number: ${describeValue(entry)}`)
      return isNumber
    })
  if (!entries.some(Array.isArray))
    return { shape: 'values', lists: [numbersOf(entries, '')], ...problems }
  const lists = entries.flatMap((entry, index) => {
    if (Array.isArray(entry)) {
      if (entry.length === 0) problems.add(`entry [${index}] is an empty list`)
      return [numbersOf(entry, `[${index}]`)]
    }
    problems.add(`entry [${index}] is not a list, but other entries are: ${describeValue(entry)}`)
    return []
  })
  return { shape: 'runs', lists, ...problems }
}

/** A run that failed may have done none of its work, so its time is left out. */
function hyperfineTimes(
  results: readonly z.infer<typeof hyperfineResult>[],
  choice: SeriesChoice,
): ParsedSamples {
  const commands = results.map(({ command }) => command)
  const index = chosenIndex(commands, choice) ?? chosenIndex(commands.map(programOf), choice)
  const result = results[index ?? -1]
  if (result === undefined) return unchosen('commands', commands.map(programOf))
  const problems = new Problems()
  const times = result.times.filter((_, run) => {
    const code = result.exit_codes?.[run]
    if (code === undefined || code === 0) return true
    const ending = code === null ? 'was killed' : `exited with ${code}`
    problems.add(`run ${run + 1} ${ending}, and was left out`)
    return false
  })
  return {
    shape: 'values',
    lists: [times],
    ...problems,
    unit: 's',
    writtenUnits: ['s'],
    failedRuns: problems.bad,
    ...(results.length > 1 && { series: quoted(programOf(result.command)) }),
  }
}

/** A command's arguments and variables may be secret, so only its program is shown. */
function programOf(command: string): string {
  const [, program = '', rest] =
    /^\s*(?:\w+=(?:'[^']*'|"[^"\\$`]*"|[^\s'"\\$`(])*\s+)*([\w./~+-]*)(.)?/.exec(command) ?? []
  return rest === undefined ? program : `${program} …`
}

/** Lists and objects are described and not printed, because they may be nested too deeply to serialize. */
function describeValue(entry: unknown): string {
  if (Array.isArray(entry)) return 'a list'
  return Object(entry) === entry ? 'an object' : quoted(JSON.stringify(entry))
}
