/** What the readers of samples return, and the choice among several series in one file. */
import { redact } from '../logs/redact.ts'

export type ParsedSamples = {
  /** `values`: one list of numbers. `runs`: one list per run. */
  readonly shape: 'values' | 'runs'
  /** A single list for `values`. */
  readonly lists: readonly (readonly number[])[]
  /** Number of entries that were left out, and of other problems. Headers and comments are not counted. */
  readonly bad: number
  /** The first few problems and their positions, unescaped. */
  readonly problems: readonly string[]
  /** Set if the numbers are times with a unit. They are converted to this one. */
  readonly unit?: 's'
  /** The time units that the file uses, as `label:ms=file` spells them. */
  readonly writtenUnits?: readonly string[]
  /** A unit that a header or the next column names. The numbers are not converted. */
  readonly namedUnit?: string
  /** Set if the format says that each number is one run. Counts the runs that failed, which are not in `lists`. */
  readonly failedRuns?: number
  /** The command, benchmark or column that was read, if the format names it. */
  readonly series?: string
}

export type SeriesChoice = {
  /** The side's label. It chooses a series if it names exactly one. */
  readonly label?: string | undefined
  /** What follows `#` in `label=file#NAME`: a name, a word of a name, or a position. */
  readonly name?: string | undefined
  /** The unit in `label:ms=file`. */
  readonly unit?: string | undefined
}

const PROBLEMS_MAX = 5
const SHOWN_CHARS = 60
const NAMES_SHOWN = 8

/** Counts all problems and keeps the first few. */
export class Problems {
  bad = 0
  readonly problems: string[] = []

  add(problem: string): void {
    this.bad += 1
    if (this.problems.length < PROBLEMS_MAX) this.problems.push(problem)
  }
}

/** A file that gives no samples at all. */
export function unreadable(problem: string): ParsedSamples {
  return { shape: 'values', lists: [[]], bad: 1, problems: [problem] }
}

/** The position of the one name that `wanted` equals, or else that has it as a word. */
function indexNamed(names: readonly string[], wanted = ''): number | undefined {
  const tests = [
    (name: string) => name === wanted,
    (name: string) => wordsOf(name) === wordsOf(wanted),
    (name: string) => wordsOf(name).includes(wordsOf(wanted)),
  ]
  for (const test of wanted === '' ? [] : tests) {
    const matches = names.flatMap((name, index) => (test(name) ? [index] : []))
    if (matches.length > 0) return matches.length === 1 ? matches[0] : undefined
  }
  return undefined
}

/** The position of the series to read. Undefined if the choice leaves several, or none. */
export function chosenIndex(
  names: readonly string[],
  { label, name }: SeriesChoice,
): number | undefined {
  if (name === undefined) return names.length === 1 ? 0 : indexNamed(names, label)
  if (!/^\d+$/.test(name)) return indexNamed(names, name)
  return Number(name) >= 1 && Number(name) <= names.length ? Number(name) - 1 : undefined
}

/** Lists the series, and says how to choose one. */
export function unchosen(what: string, names: readonly string[]): ParsedSamples {
  const listed = names.slice(0, NAMES_SHOWN).map((name, index) => `#${index + 1} ${quoted(name)}`)
  if (names.length > NAMES_SHOWN) listed.push(`and ${names.length - NAMES_SHOWN} more`)
  return unreadable(
    `choose one of its ${what} by adding # and its number or name to the file's name: ${listed.join(', ')}`,
  )
}

/** The file's own text, as a message may show it. */
export function quoted(text: string): string {
  const shown = redact(text.slice(0, 10 * SHOWN_CHARS))
  return shown.length <= SHOWN_CHARS ? shown : `${shown.slice(0, SHOWN_CHARS)}…`
}

/** ` benchmark merge 8 ` for `BenchmarkMerge-8`. */
function wordsOf(name: string): string {
  const spaced = name.replace(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ').replace(/[^\p{L}\p{N}]+/gu, ' ')
  return ` ${spaced.trim().toLowerCase()} `
}
