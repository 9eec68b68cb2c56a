/** What the readers of samples return, and the choice among several series in one file. */
import { redact } from '../../readers/logs/redact.ts'
import type { TableLayout } from './table-column.ts'
import type { Meaning } from './units.ts'

/** The values of one column, command or benchmark. Bare numbers have neither a name nor a unit. */
export type Series = Meaning & {
  /** Safe to show. */
  readonly name: string | undefined
  /** Its entry in the list from which `#NAME` chooses. */
  readonly listedAs?: string
  /** What identifies it in another file, the strictest first. An empty key matches none. Keys may hold secrets, and are never shown. */
  readonly keys: readonly string[]
  /** In a table with several series in its rows: what those rows measured, and the heading of the column. */
  readonly group?: string
  readonly column?: string
  /** For a table: the column's name as it is written, and the layout of each file that gave values. */
  readonly columnName?: string
  readonly layouts?: readonly TableLayout[]
  /** For a list whose lines could also be rows of a table: how its commas were read, and how to change that. */
  readonly commaNote?: string
  /** Tells groups apart even if their names were shortened or masked alike. */
  readonly groupIndex?: number
  /** It only accompanies other series, as a standard deviation does. */
  readonly isMinor?: true
  /** The last part of a Go benchmark's package, which a fork or a new major version keeps. */
  readonly packageName?: string
  /** The end of a Go benchmark's name, such as `-8`, or else empty. It may be GOMAXPROCS, or a parameter of the benchmark. */
  readonly suffix?: string
  /** `values`: one list of numbers. `runs`: one list per run. */
  readonly shape: 'values' | 'runs'
  /** In `unit`. A single list for `values`. */
  readonly lists: readonly (readonly number[])[]
  /** For `values`: where each one is in the file. Empty for a very long list. */
  readonly origins: readonly Origin[]
  /** Series share one object if their file's problems concern them all. */
  readonly problems: Problems
  /** In a history: the failed rows that were left out, if the benchmark has recovered since. */
  readonly pastFailureLines?: readonly number[]
  /** Nothing in the file says what the numbers are, so `better` is only the usual direction. */
  readonly isDirectionAssumed?: boolean
  /** Most of its rows report a failure. */
  readonly hasMostlyFailed?: true | undefined
  /** The units in which the file writes its times, if they were converted to seconds. */
  readonly timeUnits?: readonly string[]
  /** What else the same runs measured, such as `B/op`. Each is named after its unit. */
  readonly otherMeasures?: readonly Series[]
  readonly machine?: { readonly cpuModel?: string; readonly cores?: number }
}

export type Origin = {
  /** Counted from 1, including the runs that have no value. */
  readonly position: number
  /** Absent in JSON. */
  readonly line?: number
  /** What the file calls the run: `run 41`, a date or a commit. */
  readonly run?: string
  /** The date of its row, as a Unix time. */
  readonly atMs?: number
  /** In a history: `run` is a commit, and no date, version or number puts the rows in order. */
  readonly isBareCommit?: true
}

/** One of the alternatives that a file holds, such as a command of hyperfine. */
export type FileSide = {
  readonly label: string
  readonly series: readonly Series[]
  /** In a parameter scan, such as `size=100`. Only sides with the same setting are compared. Safe to show. */
  readonly setting?: string
}

export type SampleFile = {
  /** What a series is in this format. For a benchmark or a command, the format says that each number is one run. */
  readonly kind: 'benchmark' | 'command' | 'column'
  /** The only series, or the one that was chosen. */
  readonly chosen: Series | undefined
  /** Why there is no chosen series, if there is none. */
  readonly refusal: string
  /** Reads every series. */
  readonly all: () => readonly Series[]
  /** The choice has left several series, such as one column of every benchmark. `all` gives only those. */
  readonly isPart?: true
  /** What to compare if the file is given alone. */
  readonly sides?: () => readonly FileSide[]
  /** Reads a table again, in the layout that it shares with the other side. */
  readonly reread?: ((shared: SharedLayout) => SampleFile) | undefined
}

export type SeriesChoice = {
  /** The side's label. It chooses a series if it names exactly one. */
  readonly label?: string | undefined
  /** What follows `#` in `label=file#NAME`: a name, a word of a name, or a position. */
  readonly name?: string | undefined
  /** The unit in `label:ms=file`. */
  readonly unit?: string | undefined
  /** The value of `--by`: the columns that divide the rows. */
  readonly by?: string | undefined
  /** The user has said that the rows follow each other in time. */
  readonly isHistory?: boolean
  /** Each row is one latency, and percentiles are wanted. Rows that failed are then left out. */
  readonly isRecording?: boolean
  /** The argument is only a file's name, which asks for all of its measurements. */
  readonly isWhole?: boolean
} & SharedLayout

/** What a comparison has learnt from both of its files. It overrules the guess for each. */
export type SharedLayout = {
  readonly keyHeadings?: readonly string[]
  readonly measuredHeadings?: readonly string[]
  /** If the candidate was appended to the base: the base's rows, and the columns that identify each. */
  readonly earlier?: Pick<TableLayout, 'rows' | 'columns'> | undefined
}

export const SERIES_MAX = 2000
/** In a table, `SERIES_MAX` limits the benchmarks, and this limits their measurements together. */
export const MEASUREMENTS_MAX = 10_000
/** A longer list is a recording of single values. */
export const RUNS_MAX = 10_000
export const VALUES_MAX = 10_000_000
export const TOO_MANY_VALUES = 'it has more than ten million values. Split it into several files'
/** Names of sub-benchmarks are long, and often differ only at the end. */
const NAME_CHARS = 200
const PROBLEMS_MAX = 5
const SHOWN_CHARS = 60
const NAMES_SHOWN = 8

/** Counts all problems and keeps the first few. */
export class Problems {
  bad = 0
  /** Those of the problems that are runs which the file reports as failed. */
  failedRuns = 0
  readonly problems: string[] = []

  /** The problems of several series of one file. A failed row is a problem in each of its columns, but counts once. */
  static union(all: readonly Problems[]): Problems {
    const union = new Problems()
    const listed = new Set<string>()
    for (const { bad, failedRuns, problems } of new Set(all)) {
      const fresh = failedRuns > 0 ? problems : problems.filter((one) => !listed.has(one))
      if (fresh.length === 0) continue
      for (const problem of fresh) listed.add(problem)
      union.bad += fresh.length + (bad - problems.length)
      union.failedRuns += failedRuns
    }
    union.problems.push(...[...listed].slice(0, PROBLEMS_MAX))
    return union
  }

  /** A function is called only if its problem is listed, because masking secrets is slow. */
  add(problem: string | (() => string)): void {
    this.bad += 1
    if (this.problems.length < PROBLEMS_MAX)
      this.problems.push(typeof problem === 'string' ? problem : problem())
  }

  addFailedRun(problem: string): void {
    this.failedRuns += 1
    this.add(problem)
  }
}

/** A file that gives no samples at all. */
export function unreadable(refusal: string): SampleFile {
  return { kind: 'column', chosen: undefined, refusal, all: () => [] }
}

/** A file whose series are all read already. `entries` describe them to a user who has to choose. */
export function fileOf(
  kind: SampleFile['kind'],
  series: readonly Series[],
  index: number | undefined,
  entries: readonly string[] = series.map(({ listedAs = '' }) => listedAs),
): SampleFile {
  return {
    kind,
    chosen: series[index ?? -1],
    refusal: choiceText(kind, entries),
    all: () => series,
  }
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
export function choiceText(kind: SampleFile['kind'], entries: readonly string[]): string {
  const listed = entries.slice(0, NAMES_SHOWN).map((entry, index) => `#${index + 1} ${entry}`)
  if (entries.length > NAMES_SHOWN) listed.push(`and ${entries.length - NAMES_SHOWN} more`)
  return `choose one of its ${kind}s by adding # and its number or name to the file's name: ${listed.join(', ')}`
}

/** The file's own text, as a message may show it. */
export function quoted(text: string, charsMax = SHOWN_CHARS): string {
  const shown = redact(text.slice(0, 10 * charsMax))
  return shown.length <= charsMax ? shown : `${shown.slice(0, charsMax)}…`
}

/** The second `merge` becomes `merge (2)`. */
export function withRepeatsNumbered(names: readonly string[]): string[] {
  const counts = new Map<string, number>()
  return names.map((name) => {
    const count = (counts.get(name) ?? 0) + 1
    counts.set(name, count)
    return count === 1 ? name : `${name} (${count})`
  })
}

/** A benchmark's name. In `Encrypt/key=128` the key is a size, and words that are as long as a key in base64 are no key. */
export function shownName(name: string): string {
  const harmless = name
    .replace(/=\d{1,4}(?:[kKMG]?i?B)?(?=$|[/ ]|-\d+$)/g, '')
    .replace(/[A-Za-z\d/]{32,}/g, (run) => (isWords(run) ? `${run}_` : run))
  return quoted(harmless, NAME_CHARS) === harmless ? name : quoted(name, NAME_CHARS)
}

/** Random base64 changes between capitals, small letters and digits after two characters on average. */
function isWords(text: string): boolean {
  const words = text.match(/[A-Z]?[a-z]+|[A-Z]{1,4}(?![a-z])|\d+/g) ?? []
  const syllables = text.match(/[b-df-hj-np-tv-z][aeiou]/gi) ?? []
  return words.length <= text.length / 4 && syllables.length >= text.length / 8
}

/** Negative for a name such as `old_ms`, positive for one such as `after`, and otherwise zero. */
export function sideRank(name: string): number {
  const words = wordsOf(name)
  return (
    Number(/ (?:new|after|candidate|patched|optimized) /.test(words)) -
    Number(/ (?:old|before|base|baseline|original) /.test(words))
  )
}

/** ` benchmark merge 8 ` for `BenchmarkMerge-8`. */
function wordsOf(name: string): string {
  const spaced = name.replace(/(?<=\p{Ll})(?=\p{Lu})/gu, ' ').replace(/[^\p{L}\p{N}]+/gu, ' ')
  return ` ${spaced.trim().toLowerCase()} `
}
