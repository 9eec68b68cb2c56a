/**
 * Opens another tool's results, named as `label=file`, with a unit as `label:ms=file`, or with the better direction as
 * `label:higher=file`. `file#NAME` chooses one of the file's columns, commands or benchmarks.
 */

import { existsSync } from 'node:fs'
import { glob, stat } from 'node:fs/promises'
import { isJson, parseSamples } from '../../../analysis/compare/samples/parse-samples.ts'
import { SAMPLE_UNITS } from '../../../analysis/compare/samples/sample-runs.ts'
import type { SampleFile, SeriesChoice } from '../../../analysis/compare/samples/series.ts'
import type { Direction } from '../../../analysis/compare/samples/units.ts'
import { formatCount } from '../../../analysis/formatting/format.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readTextOrPipe } from '../../machine/files/read.ts'
import { refuse } from '../../machine/option.ts'

/** A label has no slash, so a path with `=` in a folder name is not mistaken for a label. */
const ARGUMENT = /^(?<label>[^=/\\:]+)(?::(?<stated>[^=]+))?=(?<source>.+)$/s
/** A longer list probably holds the samples of a few runs. */
export const RUNS_MAX = 10_000
/** A single file with more lines than this is refused unparsed, unless it is JSON, which may have a list per run. */
const LINES_MAX = 20 * RUNS_MAX
export const GROUPING_ADVICE =
  'Group the samples by run: use one file per run (label="run-*.txt"), or JSON lists.'

export type SampleSource = {
  readonly label: string
  /** A path, or a pattern whose files are one run each. */
  readonly pattern: string
  readonly isPattern: boolean
  /** What follows `#`. */
  readonly name: string | undefined
  /** The argument's unit, which is a key of `SAMPLE_UNITS`. */
  readonly unit: string | undefined
  /** The argument's direction. */
  readonly better: Direction | undefined
  readonly files: readonly SourceFile[]
}

type SourceFile = SampleFile & { readonly path: string }

/** Whether `argument` names plain samples, and not an existing path. */
export function isPlainSamples(argument: string): boolean {
  return ARGUMENT.test(argument) && !existsSync(argument)
}

export async function openSamples(argument: string): Promise<SampleSource> {
  const { label, stated, source } = ARGUMENT.exec(argument)?.groups ?? {}
  if (label === undefined || source === undefined) refuse(`${argument} is not label=file`)
  const { pattern, name } = await splitSource(source)
  const better = stated === 'higher' || stated === 'lower' ? stated : undefined
  const unit = better === undefined ? stated : undefined
  if (unit !== undefined && !Object.hasOwn(SAMPLE_UNITS, unit)) {
    refuse(
      `${argument}: there is no unit ${unit}`,
      `Use one of ${Object.keys(SAMPLE_UNITS).join(', ')}, or omit the unit. To say only which direction is better, use higher or lower.`,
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
  const files: SourceFile[] = []
  for (const path of paths) files.push(await readSamples(path, { label, name, unit }, isPattern))
  return { label, pattern, isPattern, name, unit, better, files }
}

/** Splits `file#NAME`, unless the # is part of a file's name. */
async function splitSource(source: string): Promise<{ pattern: string; name?: string }> {
  const at = source.lastIndexOf('#')
  if (at < 1 || existsSync(source) || (await matching(source)).length > 0)
    return { pattern: source }
  return { pattern: source.slice(0, at), name: source.slice(at + 1) }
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
): Promise<SourceFile> {
  let text: string
  try {
    if ((await stat(path)).isDirectory())
      throw new Error('it is a folder; name the files in it: folder/*')
    text = await readTextOrPipe(path)
  } catch (error) {
    throw new UserError(`${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
  if (!isOneRun && !isJson(text) && hasTooManyLines(text)) {
    refuse(
      `${path} has more than ${formatCount(LINES_MAX)} lines: at most ${formatCount(RUNS_MAX)} runs are read`,
      GROUPING_ADVICE,
    )
  }
  const file = parseSamples(text, choice)
  // Of a pattern's many files only the chosen series is needed, and `all` would keep every row in memory.
  return { path, ...file, ...(isOneRun && { all: () => [] }) }
}

function hasTooManyLines(text: string): boolean {
  return text.split(/\r\n|\n|\r/, LINES_MAX + 1).length > LINES_MAX
}
