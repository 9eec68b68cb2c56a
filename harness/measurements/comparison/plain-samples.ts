/**
 * Reads results from other tools, named as `label=file`, or with a unit as `label:ms=file`. A file has one number per
 * line, or JSON. If a pattern matches several files, each file is a run. If a JSON file has several lists, each list
 * is a run. In a single flat list, each number is the result of one run.
 */

import { existsSync } from 'node:fs'
import { glob, stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { plural } from '../../../analysis/formatting/format.ts'
import { SAMPLE_UNITS, sampleRuns } from '../../../analysis/judgement/history/sample-runs.ts'
import { type ParsedSamples, parseSampleText } from '../../../analysis/readers/sample-text.ts'
import type { Side } from '../../../analysis/records/comparison.ts'
import type { Quantity } from '../../../analysis/records/quantity.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { readTextOrPipe } from '../../machine/files/read.ts'
import { refuse } from '../../machine/option.ts'

/** A label has no slash, so a path with `=` in a folder name is not mistaken for a label. */
const ARGUMENT = /^(?<label>[^=/\\:]+)(?::(?<unit>[^=]+))?=(?<pattern>.+)$/s
/** A longer list probably holds the samples of a few runs. */
const RUNS_MAX = 10_000

export type PlainSamples = {
  readonly side: Side
  readonly quantities: readonly Quantity[]
  /** Unreadable values, each with file and line. */
  readonly problems: readonly string[]
  /** Describes which part of the input was treated as one run. */
  readonly about: string
  /** Whether each number was taken for a run, although the file may hold the single latencies of one run. */
  readonly areRunsAssumed: boolean
  /** The runs that were left out because the files say that they failed. */
  readonly failedRuns: number
}

type SampleFile = ParsedSamples & { readonly path: string }

/** Whether `argument` names plain samples, and not an existing path. */
export function isPlainSamples(argument: string): boolean {
  return ARGUMENT.test(argument) && !existsSync(argument)
}

export async function readPlainSamples(argument: string): Promise<PlainSamples> {
  const { label, unit, pattern } = ARGUMENT.exec(argument)?.groups ?? {}
  if (label === undefined || pattern === undefined) refuse(`${argument} is not label=file`)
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
  const files = await Promise.all(paths.map((path) => readSamples(path, label)))
  const statedUnit = files.find((file) => file.unit !== undefined)?.unit
  if (statedUnit !== undefined && unit !== undefined && unit !== statedUnit)
    refuse(
      `the times in ${pattern} are in seconds, not ${unit}`,
      `Omit the unit: ${label}=${pattern}`,
    )
  const problems = files.flatMap(problemLines)
  const isFlat = files.every(({ shape }) => shape === 'values')
  const shape = isFlat && !isPattern ? 'values' : 'runs'
  const lists = files.flatMap(({ path, lists: fileLists }) =>
    fileLists.map((samples, index) => ({
      name: fileLists.length === 1 ? basename(path) : `${basename(path)}[${index}]`,
      samples,
    })),
  )
  const { runs, quantities } = sampleRuns(shape, lists, unit ?? statedUnit)
  const about =
    shape === 'values'
      ? `${plural(runs.length, 'number')}, each treated as the result of one run`
      : `${plural(runs.length, 'list')}, each treated as the samples of one run`
  if (runs.length === 0) {
    throw new UserError(`there is no number in ${pattern}`, {
      suggestion: problems[0] ?? 'Use one number per line, or JSON such as [[1.2, 1.3], [1.1]].',
    })
  }
  if (runs.length > RUNS_MAX) {
    throw new UserError(`${pattern} has ${about}: at most ${RUNS_MAX} are read`, {
      suggestion:
        'Group the samples by run: use one file per run (label="run-*.txt"), or JSON lists.',
    })
  }
  return {
    side: { label, runs },
    quantities,
    problems,
    about,
    areRunsAssumed: shape === 'values' && statedUnit === undefined,
    failedRuns: files.reduce((sum, { failedRuns = 0 }) => sum + failedRuns, 0),
  }
}

/** Returns the paths that match a glob pattern, in numeric order: run-2 before run-10. */
export async function matching(pattern: string): Promise<string[]> {
  const paths: string[] = []
  for await (const path of glob(pattern)) paths.push(path)
  return paths.sort(new Intl.Collator('en', { numeric: true }).compare)
}

async function readSamples(path: string, label: string): Promise<SampleFile> {
  try {
    if ((await stat(path)).isDirectory())
      throw new Error('it is a folder; name the files in it: folder/*')
    return { path, ...parseSampleText(await readTextOrPipe(path), label) }
  } catch (error) {
    throw new UserError(`${path} cannot be read: ${messageOf(error)}`, { cause: error })
  }
}

function problemLines({ path, bad, problems, lists }: SampleFile): string[] {
  if (bad === 0 && lists.every(({ length }) => length === 0)) return [`${path}: it is empty`]
  const unlistedCount = bad - problems.length
  return [
    ...problems.map((problem) => `${path}: ${problem}`),
    ...(unlistedCount === 0 ? [] : [`${path}: ${unlistedCount} more like these`]),
  ]
}
