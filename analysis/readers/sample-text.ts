/**
 * Parses samples from other tools, given as one number per line or as JSON, including hyperfine's. An invalid entry is reported with its
 * position, and is never converted to a number.
 */
import { z } from 'zod'
import { unpasted } from './pasted-text.ts'

export type ParsedSamples = {
  /** `values`: one list of numbers. `runs`: one list per run. */
  readonly shape: 'values' | 'runs'
  /** A single list for `values`. */
  readonly lists: readonly (readonly number[])[]
  /** Number of non-numeric entries. */
  readonly bad: number
  /** The first few invalid entries and their positions, unescaped. */
  readonly problems: readonly string[]
  /** Set if the format says that each number is the time of one run, in this unit. */
  readonly unit?: 's'
  /** Set if the format says which runs failed. Their numbers are not in `lists`. */
  readonly failedRuns?: number
}

const PROBLEMS_MAX = 5
const SHOWN_CHARS = 60

/** A plain decimal number. Commas and units are rejected, because their meaning would have to be guessed. */
const NUMBER = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i

/** `command` selects one of several commands in hyperfine's JSON. */
export function parseSampleText(text: string, command?: string): ParsedSamples {
  const plain = unpasted(text.replace(/^\ufeff/, ''))
  // Read line by line, JSON below a comment would give the last number of each list.
  const body = plain.replace(/^(?:\s*(?:#|\/\/).*\r?\n){1,100}/, '')
  return /^\s*[[{]/.test(body) ? parseJson(body, command) : parseLines(plain)
}

/** Ignores blank lines and comments that start with `#`. */
function parseLines(text: string): ParsedSamples {
  const problems: string[] = []
  const values: number[] = []
  text.split(/\r\n|\n|\r/).forEach((line, index) => {
    const entry = line.replace(/#.*/, '').trim()
    if (entry === '') return
    const value = NUMBER.test(entry) ? Number(entry) : Number.NaN
    if (Number.isFinite(value)) values.push(value)
    else problems.push(`line ${index + 1} is not a number: ${truncated(entry)}`)
  })
  return { shape: 'values', lists: [values], ...summaryOf(problems) }
}

/** `[1, 2]`, or `[[1, 2], [3, 4]]` with a list per run, or either of them as `{"runs": …}`. */
function parseJson(text: string, command: string | undefined): ParsedSamples {
  const problems: string[] = []
  const value = readJson(text, problems)
  const results = hyperfineExport.safeParse(value).data?.results
  if (results !== undefined) return hyperfineTimes(results, command)
  const entries = value === undefined ? [] : entriesOf(value, problems)
  const numbersOf = (list: readonly unknown[], where: string) =>
    list.filter((entry, index): entry is number => {
      const isNumber = typeof entry === 'number' && Number.isFinite(entry)
      if (!isNumber)
        problems.push(`entry ${where}[${index}] is not a number: ${describeValue(entry)}`)
      return isNumber
    })
  if (!entries.some(Array.isArray)) {
    return { shape: 'values', lists: [numbersOf(entries, '')], ...summaryOf(problems) }
  }
  const lists = entries.flatMap((entry, index) => {
    if (Array.isArray(entry)) {
      if (entry.length === 0) problems.push(`entry [${index}] is an empty list`)
      return [numbersOf(entry, `[${index}]`)]
    }
    problems.push(`entry [${index}] is not a list, but other entries are: ${describeValue(entry)}`)
    return []
  })
  return { shape: 'runs', lists, ...summaryOf(problems) }
}

function readJson(text: string, problems: string[]): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    problems.push(`it is not JSON: ${truncated(String(error))}`)
    return undefined
  }
}

function entriesOf(value: unknown, problems: string[]): readonly unknown[] {
  const entries = (value as { readonly runs?: unknown }).runs ?? value
  if (Array.isArray(entries)) return entries
  problems.push(
    "it is not a list, an object with a list called runs, or hyperfine's export with times",
  )
  return []
}

const hyperfineResult = z.object({
  command: z.string().catch(''),
  times: z.array(z.number()),
  /** Null for a run that a signal ended. */
  exit_codes: z.array(z.number().nullable()).optional(),
})
const hyperfineExport = z.object({ results: z.array(hyperfineResult).min(1) })

/** A run that failed may have done none of its work, so its time is left out. */
function hyperfineTimes(
  results: readonly z.infer<typeof hyperfineResult>[],
  command: string | undefined,
): ParsedSamples {
  const [result, ...others] =
    results.length === 1 ? results : results.filter((one) => one.command === command)
  if (result === undefined || others.length > 0) {
    const commands = truncated(results.map((one) => one.command).join(', '))
    const problem = `it has ${results.length} commands (${commands}): use one as the label, or name them with hyperfine -n`
    return { shape: 'values', lists: [[]], ...summaryOf([problem]) }
  }
  const problems: string[] = []
  const times = result.times.filter((_, index) => {
    const code = result.exit_codes?.[index]
    if (code === undefined || code === 0) return true
    problems.push(
      `run ${index + 1} ${code === null ? 'was killed' : `exited with ${code}`}, and was left out`,
    )
    return false
  })
  const failedRuns = problems.length
  return { shape: 'values', lists: [times], unit: 's', failedRuns, ...summaryOf(problems) }
}

/** Counts all problems and keeps the first few. */
function summaryOf(problems: readonly string[]): Pick<ParsedSamples, 'bad' | 'problems'> {
  return { bad: problems.length, problems: problems.slice(0, PROBLEMS_MAX) }
}

/** Lists and objects are described and not printed, because they may be nested too deeply to serialize. */
function describeValue(entry: unknown): string {
  if (Array.isArray(entry)) return 'a list'
  return Object(entry) === entry ? 'an object' : truncated(JSON.stringify(entry))
}

function truncated(entry: string): string {
  return entry.length <= SHOWN_CHARS ? entry : `${entry.slice(0, SHOWN_CHARS)}…`
}
