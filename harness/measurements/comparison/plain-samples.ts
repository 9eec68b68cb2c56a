/**
 * Reads results from other tools, named as `label=file`, or with a unit as `label:ms=file`. `file#NAME` chooses one of
 * the file's columns, commands or benchmarks. If a pattern matches several files, each file is a run. If a JSON file has
 * several lists, each list is a run. In a single flat list, each number is the result of one run.
 */

import { existsSync } from 'node:fs'
import { glob, stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { formatCount, plural } from '../../../analysis/formatting/format.ts'
import { SAMPLE_UNITS, sampleRuns } from '../../../analysis/judgement/history/sample-runs.ts'
import { parseSamples } from '../../../analysis/readers/samples/parse-samples.ts'
import type { ParsedSamples, SeriesChoice } from '../../../analysis/readers/samples/series.ts'
import { timeUnit } from '../../../analysis/readers/samples/written-numbers.ts'
import type { Side } from '../../../analysis/records/comparison.ts'
import type { Quantity } from '../../../analysis/records/quantity.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readTextOrPipe } from '../../machine/files/read.ts'
import { refuse } from '../../machine/option.ts'

/** A label has no slash, so a path with `=` in a folder name is not mistaken for a label. */
const ARGUMENT = /^(?<label>[^=/\\:]+)(?::(?<unit>[^=]+))?=(?<source>.+)$/s
/** A longer list probably holds the samples of a few runs. */
const RUNS_MAX = 10_000
/** A single file with more lines than this is refused unparsed, unless it is JSON, which may have a list per run. */
const LINES_MAX = 20 * RUNS_MAX
const GROUPING_ADVICE =
  'Group the samples by run: use one file per run (label="run-*.txt"), or JSON lists.'

export type PlainSamples = {
  readonly side: Side
  readonly quantities: readonly Quantity[]
  /** Unreadable values, each with file and line. */
  readonly problems: readonly string[]
  /** Describes which part of the input was treated as one run. */
  readonly about: string
  /** Whether each number was taken for a run, although the file may hold the single latencies of one run. */
  readonly areRunsAssumed: boolean
  /** Whether the numbers were converted from another unit, as milliseconds are to seconds. */
  readonly isScaled: boolean
  /** The unit that a file names without a conversion, if the argument gives none. */
  readonly namedUnit: string | undefined
  /** The runs that were left out because the files say that they failed. */
  readonly failedRuns: number
  /** The other entries that could not be used. Empty files count as one each. */
  readonly unreadable: number
}

type SampleFile = ParsedSamples & { readonly path: string }

/** Whether `argument` names plain samples, and not an existing path. */
export function isPlainSamples(argument: string): boolean {
  return ARGUMENT.test(argument) && !existsSync(argument)
}

export async function readPlainSamples(argument: string): Promise<PlainSamples> {
  const { label, unit, source } = ARGUMENT.exec(argument)?.groups ?? {}
  if (label === undefined || source === undefined) refuse(`${argument} is not label=file`)
  const { pattern, name } = await splitSource(source)
  if (unit !== undefined && !Object.hasOwn(SAMPLE_UNITS, unit)) {
    refuse(
      `${argument}: there is no unit ${unit}`,
      `Use one of ${Object.keys(SAMPLE_UNITS).join(', ')}, or omit the unit.`,
    )
  }
  const isPattern = !existsSync(pattern)
  const paths = isPattern ? await matching(pattern) : [pattern]
  if (paths.length === 0) {
    refuse(
      `there is no file ${pattern}`,
      'To read several files, quote a glob pattern: "main=results/main-*.txt".',
    )
  }
  const files: SampleFile[] = []
  for (const path of paths) files.push(await readSamples(path, { label, name, unit }, isPattern))
  const statedUnit = unitStatedIn(files, unit)
  const problems = files.flatMap(problemLines)
  const isFlat = files.every(({ shape }) => shape === 'values')
  const shape = isFlat && !isPattern ? 'values' : 'runs'
  const lists = files.flatMap(({ path, lists: fileLists }) =>
    fileLists.map((samples, index) => ({
      name: fileLists.length === 1 ? basename(path) : `${basename(path)}[${index}]`,
      samples,
    })),
  )
  const count = lists.reduce(
    (sum, { samples }) => sum + (shape === 'values' ? samples.length : Math.sign(samples.length)),
    0,
  )
  const series = files[0]?.series === undefined ? '' : ` of ${files[0].series}`
  const about =
    shape === 'values'
      ? `${plural(count, 'number')}${series}, each treated as the result of one run`
      : `${plural(count, 'list')}${series}, each treated as the samples of one run`
  if (count === 0) {
    throw new UserError(`no samples could be read from ${pattern}`, {
      suggestion: problems[0] ?? 'Use one number per line, or JSON such as [[1.2, 1.3], [1.1]].',
    })
  }
  if (count > RUNS_MAX)
    refuse(`${pattern} has ${about}: at most ${formatCount(RUNS_MAX)} are read`, GROUPING_ADVICE)
  const { runs, quantities } = sampleRuns(shape, lists, statedUnit ?? unit)
  const total = (of: (file: SampleFile) => number) => files.reduce((sum, one) => sum + of(one), 0)
  return {
    side: { label, runs },
    quantities,
    problems,
    about,
    areRunsAssumed: shape === 'values' && files[0]?.failedRuns === undefined,
    isScaled: [unit, ...(files[0]?.writtenUnits ?? [])].some(
      (one) => one !== undefined && SAMPLE_UNITS[one]?.factor !== 1,
    ),
    namedUnit: unit === undefined ? files[0]?.namedUnit : undefined,
    failedRuns: total(({ failedRuns = 0 }) => failedRuns),
    unreadable: total((file) => (isEmpty(file) ? 1 : file.bad - (file.failedRuns ?? 0))),
  }
}

/** Splits `file#NAME`, unless the # is part of a file's name. */
async function splitSource(source: string): Promise<{ pattern: string; name?: string }> {
  const at = source.lastIndexOf('#')
  if (at < 1 || existsSync(source) || (await matching(source)).length > 0)
    return { pattern: source }
  return { pattern: source.slice(0, at), name: source.slice(at + 1) }
}

/** `s` if the files state their unit, and so were converted. They must agree with each other and with the argument. */
function unitStatedIn(files: readonly SampleFile[], unit: string | undefined): 's' | undefined {
  const stating = files.find((file) => file.unit !== undefined)
  if (stating === undefined) return undefined
  const bare = files.find((file) => file.unit === undefined && file.lists.some((l) => l.length > 0))
  if (bare !== undefined)
    refuse(`${stating.path} states its unit, but ${bare.path} does not`, 'Write them alike.')
  const written = files.flatMap(({ writtenUnits = [] }) => writtenUnits)
  if (unit !== undefined && !written.includes(timeUnit(unit) ?? unit)) {
    const writtenName = written[0] === 's' ? 'seconds' : written[0]
    refuse(`the times in ${stating.path} are in ${writtenName}, not ${unit}`, 'Omit the unit.')
  }
  return 's'
}

/** Returns the paths that match a glob pattern, in numeric order: run-2 before run-10. */
export async function matching(pattern: string): Promise<string[]> {
  const paths: string[] = []
  for await (const path of glob(pattern)) paths.push(path)
  return paths.sort(new Intl.Collator('en', { numeric: true }).compare)
}

async function readSamples(
  path: string,
  choice: SeriesChoice,
  isOneRun: boolean,
): Promise<SampleFile> {
  let text: string
  try {
    if ((await stat(path)).isDirectory())
      throw new Error('it is a folder; name the files in it: folder/*')
    text = await readTextOrPipe(path)
  } catch (error) {
    throw new UserError(`${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
  if (!isOneRun && !text.slice(0, 4096).includes('[') && hasTooManyLines(text)) {
    refuse(
      `${path} has more than ${formatCount(LINES_MAX)} lines: at most ${formatCount(RUNS_MAX)} runs are read`,
      GROUPING_ADVICE,
    )
  }
  return { path, ...parseSamples(text, choice) }
}

function hasTooManyLines(text: string): boolean {
  return text.split(/\r\n|\n|\r/, LINES_MAX + 1).length > LINES_MAX
}

function isEmpty({ bad, lists }: SampleFile): boolean {
  return bad === 0 && lists.every(({ length }) => length === 0)
}

function problemLines(file: SampleFile): string[] {
  const { path, bad, problems } = file
  if (isEmpty(file)) return [`${path}: it is empty`]
  const unlistedCount = bad - problems.length
  return [
    ...problems.map((problem) => `${path}: ${problem}`),
    ...(unlistedCount === 0 ? [] : [`${path}: ${unlistedCount} more like these`]),
  ]
}
