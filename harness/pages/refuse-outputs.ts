/**
 * Refuses an output that is also an input, before any work starts. The command line and the library call this for every command, with
 * all of its arguments and options. An input that only a program knows of, such as a file that an adapter imports, gets a backup
 * from `export-file.ts` like any other file.
 */
import { existsSync, realpathSync, statSync } from 'node:fs'
import { basename, dirname, extname } from 'node:path'
import { isSameFile, namedPaths } from '../machine/files/named-paths.ts'
import { headOf, isRegular, isWithin } from '../machine/files/read.ts'
import { type Input, refuse } from '../machine/option.ts'
import { holdsResult } from '../store/own-result.ts'
import { ADAPTER_FILE } from '../subjects/project-folder.ts'
import { isOutputOption, OUTPUT_FORMATS, type OutputOption } from './output-formats.ts'

const HEAD_BYTES = 64
const DATA_EXTENSION = /\.(?:[ct]sv|jsonl?|log|pcap(?:ng)?)$/i

/** `options` has the values by name. */
export async function refuseInputsAsOutputs(
  args: readonly string[],
  options: Input,
): Promise<void> {
  const values = Object.entries(options).flatMap(([name, value]) =>
    isOutputOption(name) ? [] : [value].flat().filter((one) => typeof one === 'string'),
  )
  for (const [name, path] of Object.entries(options)) {
    if (!isOutputOption(name) || typeof path !== 'string' || !hasContent(path)) continue
    await refuseInputAsOutput(`--${name}`, path, [...args, ...values, ADAPTER_FILE])
    if (await beginsAs(name, path)) continue
    // A folder's files are read too, but a report may be kept among them.
    const realPath = realpathSync(path)
    if (holdsResult(dirname(realPath))) refuseOutput(name, path, 'it belongs to a stored result')
    const folder = args.find((one) => existsSync(one) && isWithin(realpathSync(one), realPath))
    if (folder !== undefined && !OUTPUT_FORMATS[name].extension.test(path))
      refuseOutput(name, path, `it is among the inputs in ${folder}`)
  }
}

/** `inputs` are as the user wrote them. */
export async function refuseInputAsOutput(
  flag: string,
  path: string,
  inputs: readonly string[],
): Promise<void> {
  if (!hasContent(path)) return
  for (const input of inputs) {
    if (!(await namedPaths(input)).some((one) => isSameFile(one, path))) continue
    refuse(
      `${flag} would replace ${path}, which is also an input`,
      `Nothing was changed. Give ${flag} another name.`,
    )
  }
}

/**
 * In `report --html *.csv` the shell hands the first file to the flag, so that file is not among the inputs. A backup would save it,
 * but the report would lack it. `next` is the argument after `path`, or undefined if the command has no arguments at all.
 */
export async function refuseSwallowedInput(
  name: OutputOption,
  path: string,
  next: string | undefined,
): Promise<void> {
  if (!hasContent(path) || (await beginsAs(name, path))) return
  const { extension, example } = OUTPUT_FORMATS[name]
  const isSwallowed =
    next === undefined ? DATA_EXTENSION.test(path) && !extension.test(path) : mayFollow(path, next)
  if (!isSwallowed) return
  refuse(
    `--${name} would replace ${path}, which looks like one of your inputs`,
    `Nothing was changed. --${name} takes the name of the file to write, so put one before the inputs: --${name} ${example}`,
  )
}

/** Whether one pattern can have given both names, in this order. Shells sort by character or by locale. */
function mayFollow(path: string, next: string): boolean {
  // Rotated logs and the traces of threads end in a number.
  const typeOf = (name: string): string => extname(name).replace(/\d+$/, '')
  const isAlike = typeOf(path) === typeOf(next) || basename(next).startsWith(basename(path))
  const isSorted = path < next || path.localeCompare(next, 'en', { ignorePunctuation: true }) < 0
  return existsSync(next) && isRegular(next) && isAlike && isSorted
}

function refuseOutput(name: OutputOption, path: string, reason: string): never {
  refuse(
    `--${name} would replace ${path}, but ${reason}`,
    `Nothing was changed. Name another file: --${name} ${OUTPUT_FORMATS[name].example}`,
  )
}

/** Only such a file can be lost. `-` is standard output. */
function hasContent(path: string): boolean {
  if (path === '-' || !existsSync(path)) return false
  const info = statSync(path)
  return info.isFile() && info.size > 0
}

/** Whether the file may be an earlier output of this option. */
async function beginsAs(name: OutputOption, path: string): Promise<boolean> {
  return OUTPUT_FORMATS[name].beginning.test(await headOf(path, HEAD_BYTES))
}
