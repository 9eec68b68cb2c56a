/**
 * Opens another tool's results, named by their path or as `label=file`, with a unit as `label:ms=file`, or with the better direction as
 * `label:higher=file`. `file#NAME` chooses one of the file's columns, commands or benchmarks.
 */

import { existsSync, statSync } from 'node:fs'
import { glob, stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { mergeFiles } from '../../../analysis/compare/samples/merge-files.ts'
import { parseSamples } from '../../../analysis/compare/samples/parse-samples.ts'
import { withTail } from '../../../analysis/compare/samples/recording.ts'
import { SAMPLE_UNITS } from '../../../analysis/compare/samples/sample-runs.ts'
import {
  fileOf,
  Problems,
  type SampleFile,
  type SeriesChoice,
  type SharedLayout,
} from '../../../analysis/compare/samples/series.ts'
import type { Direction } from '../../../analysis/compare/samples/units.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readTextOrPipe } from '../../machine/files/read.ts'
import { refuse } from '../../machine/option.ts'
import { RUN_FILE } from '../../store/recorded-folders.ts'

/** A label has no slash, so a path with `=` in a folder name is not mistaken for a label. */
const ARGUMENT = /^(?<label>[^=/\\:]+)(?::(?<stated>[^=]+))?=(?<source>.+)$/s
/** `RUST_LOG=info ./member {address}` is a command. */
const PLACEHOLDER = /\{(?:address|host|port|index|seed|seedHost)\}/

export type SampleSource = {
  /** The argument's label, or else the argument. */
  readonly label: string
  /** A path, or a pattern whose files are one run each. */
  readonly pattern: string
  readonly isPattern: boolean
  /** The argument is only a file's name. */
  readonly isWhole: boolean
  /** What follows `#`. */
  readonly name: string | undefined
  /** The argument's unit, which is a key of `SAMPLE_UNITS`. */
  readonly unit: string | undefined
  /** The argument's direction. */
  readonly better: Direction | undefined
  readonly files: SourceFiles
}

type SourceFiles = readonly [SourceFile, ...SourceFile[]]
type SourceFile = SampleFile & { readonly path: string }

/** Whether `argument` names plain samples, and not an existing path. */
export function isPlainSamples(argument: string): boolean {
  return ARGUMENT.test(argument) && !PLACEHOLDER.test(argument) && !existsSync(argument)
}

/** Whether an argument without a label names files that are not the records of runs. */
export async function namesSampleFiles(argument: string): Promise<boolean> {
  const { pattern } = await splitSource(argument)
  const paths = existsSync(pattern) ? [pattern] : await matching(pattern)
  const isSamples = (path: string): boolean =>
    basename(path) !== RUN_FILE &&
    statSync(path, { throwIfNoEntry: false })?.isDirectory() === false
  return paths.length > 0 && paths.every(isSamples)
}

export async function refuseByWithoutFiles(names: readonly string[]): Promise<void> {
  const [first = ''] = names
  if (!isPlainSamples(first) && !(await namesSampleFiles(first)))
    refuse(
      '--by names the columns of a table, but no such file was found',
      'Check the path, or omit --by.',
    )
}

export async function openSamples(
  argument: string,
  {
    isHistory = false,
    isRecording = false,
    by,
  }: Pick<SeriesChoice, 'isHistory' | 'isRecording' | 'by'> = {},
): Promise<SampleSource> {
  const parts = (await namesSampleFiles(argument)) ? undefined : ARGUMENT.exec(argument)?.groups
  const { label, stated, source = argument } = parts ?? {}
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
  const asked = { name, unit, by, isWhole: !isPattern && pattern === argument }
  const choice = { ...asked, label, isRecording, isHistory: isHistory && !isPattern }
  const files: SourceFile[] = []
  for (const path of paths) {
    const file = parseSamples(await textOf(path), choice)
    files.push({ path, ...(isPattern ? withoutRows(file, files.length === 0) : file) })
  }
  const [first, ...others] = files
  if (!first) {
    refuse(
      `there is no file ${pattern}`,
      'To read several files, quote a glob pattern: "main=results/main-*.txt".',
    )
  }
  const opened = { ...asked, label: label ?? argument, pattern, better } as const
  const areSuites =
    isPattern &&
    files.every(({ chosen }) => !chosen) &&
    files.some((file) => hasSeveral(file, name))
  if (areSuites) return { ...opened, isPattern: false, files: [joinedFile(files, pattern)] }
  return { ...opened, isPattern, files: [first, ...others] }
}

/** Whether a file has several series, and `name`, if there is one, has chosen them. */
export function hasSeveral(file: SampleFile, name: string | undefined): boolean {
  return !file.chosen && (name === undefined || file.isPart === true) && file.all().length > 0
}

function joinedFile(
  files: readonly SourceFile[],
  pattern: string,
  shared?: SharedLayout,
): SourceFile {
  const problems = new Problems()
  const runs = files.map((file) => {
    const { kind, all, refusal } = (shared && file.reread?.(shared)) ?? file
    const [name, series] = [basename(file.path), all()]
    if (series.length === 0) problems.add(`${name}: ${refusal}`)
    for (const problem of new Set(series.flatMap((one) => one.problems.problems)))
      problems.add(`${name}: ${problem}`)
    return { name, series: kind === 'column' ? series.flatMap(withTail) : series }
  })
  return {
    path: pattern,
    ...fileOf(files[0]?.kind ?? 'column', mergeFiles(runs, problems), undefined),
    isPart: true,
    reread: (layout) => joinedFile(files, pattern, layout),
  }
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

async function textOf(path: string): Promise<string> {
  try {
    if ((await stat(path)).isDirectory())
      throw new Error('it is a folder; name the files in it: folder/*')
    return await readTextOrPipe(path)
  } catch (error) {
    throw new UserError(`${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
}

/** The rows of a pattern's many files may not fit in memory. Only the chosen series is needed, and one layout. */
function withoutRows(file: SampleFile, keepsLayout: boolean): SampleFile {
  const { kind, chosen, refusal } = file
  if (!chosen) return file
  return { kind, refusal, all: () => [], chosen: keepsLayout ? chosen : { ...chosen, layouts: [] } }
}
