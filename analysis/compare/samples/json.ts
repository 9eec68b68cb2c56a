/** Reads `[1, 2]`, `[[1, 2], [3, 4]]` with a list per run, either of them as `{"runs": …}`, and hyperfine's export. */

import { parseHyperfine } from './hyperfine.ts'
import {
  fileOf,
  Problems,
  quoted,
  RUNS_MAX,
  type SampleFile,
  type Series,
  type SeriesChoice,
  TOO_MANY_VALUES,
  unreadable,
  VALUES_MAX,
} from './series.ts'
import { summaryProblem } from './summary-rows.ts'

export function parseJson(text: string, choice: SeriesChoice): SampleFile {
  let value: { readonly runs?: unknown }
  try {
    value = JSON.parse(text)
  } catch (error) {
    // The rest of the parser's message quotes the file, whose commands may have secrets.
    const position = / at position \d+/.exec(String(error))?.[0] ?? ''
    return unreadable(`it is not JSON: it is cut off or has a syntax error${position}`)
  }
  const commands = parseHyperfine(value, choice)
  if (commands !== undefined) return commands
  const entries = value.runs ?? value
  if (Array.isArray(entries) && entries.length > VALUES_MAX) return unreadable(TOO_MANY_VALUES)
  const summary = Array.isArray(entries) && summaryProblem(columnsOfPairs(entries))
  if (summary) return unreadable(summary)
  if (Array.isArray(entries)) return fileOf('column', [listsOf(entries)], 0)
  return unreadable(
    "it is not a list, an object with a list called runs, or hyperfine's export with times",
  )
}

/** `[[100, 40], [150, 700]]` may be the buckets of a histogram. Empty for other lists. */
function columnsOfPairs(entries: readonly unknown[]): Parameters<typeof summaryProblem>[0] {
  const isPair = (entry: unknown): entry is number[] =>
    Array.isArray(entry) && entry.length === 2 && entry.every(Number.isFinite)
  if (!entries.every(isPair)) return []
  return ['column 1', 'column 2'].map((name, at) => ({
    name,
    words: '',
    heading: undefined,
    cells: entries.map((pair) => String(pair[at])),
  }))
}

function listsOf(entries: readonly unknown[]): Series {
  const problems = new Problems()
  const numbersOf = (list: readonly unknown[], where: string) =>
    list.filter((entry, index): entry is number => {
      const isNumber = typeof entry === 'number' && Number.isFinite(entry)
      if (!isNumber)
        problems.add(`entry ${where}[${index}] is not a number: ${describeValue(entry)}`)
      return isNumber
    })
  const bare = {
    name: undefined,
    keys: [],
    unit: undefined,
    better: 'lower',
    isDirectionAssumed: true,
    problems,
  } as const
  if (!entries.some(Array.isArray)) {
    const origins = (entries.length > RUNS_MAX ? [] : entries).flatMap((one, at) =>
      Number.isFinite(one) ? { position: at + 1 } : [],
    )
    return { ...bare, shape: 'values', lists: [numbersOf(entries, '')], origins }
  }
  const lists = entries.flatMap((entry, index) => {
    if (Array.isArray(entry)) {
      if (entry.length === 0) problems.add(`entry [${index}] is an empty list`)
      return [numbersOf(entry, `[${index}]`)]
    }
    problems.add(`entry [${index}] is not a list, but other entries are: ${describeValue(entry)}`)
    return []
  })
  return { ...bare, shape: 'runs', lists, origins: [] }
}

/** Lists and objects are described and not printed, because they may be nested too deeply to serialize. */
function describeValue(entry: unknown): string {
  if (Array.isArray(entry)) return 'a list'
  return Object(entry) === entry ? 'an object' : quoted(JSON.stringify(entry))
}
