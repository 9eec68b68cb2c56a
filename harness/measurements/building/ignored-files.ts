/** Finds the files of a working tree that git ignores, and that a build or a member may need. Only a view has them. */
import { existsSync, lstatSync } from 'node:fs'
import { join } from 'node:path'
import { shortList } from '../../../analysis/metrics/commit-settings.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { isCompiledFile } from '../../machine/files/read.ts'
import { listFiles } from '../../machine/git.ts'

/** Installed packages, the output of builds, and swimbench's own results. */
const OUTPUT_FOLDERS = [
  'node_modules',
  '.venv',
  'venv',
  '__pycache__',
  'target',
  'dist',
  'results',
  'traces',
]
/** Editors, linters and test runners keep their own files here. */
const TOOL_FOLDERS = [
  '.vscode',
  '.idea',
  '.cache',
  '.*_cache',
  '.tox',
  '.gradle',
  '*.egg-info',
  'coverage',
  'htmlcov',
]
const CODE_INDEX = /(?:^|\/)(?:tags|TAGS|compile_commands\.json)$/
/** What compilers and members write, and the adapter, which is taken from the working tree. */
const NO_INPUT = /\.(?:[oad]|pyc|wasm|beam|log|out|err|pid|jsonl)$|swimbench\.adapter\.\w+$/

/** Relative paths. Leaves out compiled files, and whatever a build has written into the checkout `builtTree`. */
export async function ignoredInputs(
  repository: string,
  builtTree: string | undefined,
  isWanted: (path: string) => boolean,
): Promise<string[]> {
  const exclusions = [...OUTPUT_FOLDERS, ...TOOL_FOLDERS].map(
    (folder) => `:(exclude,glob)**/${folder}/**`,
  )
  const query = ['--others', '--ignored', '--exclude-standard', '--', '.', ...exclusions]
  const committed = new Set(builtTree === undefined ? [] : await listFiles(builtTree, []))
  const inputs: string[] = []
  for (const name of await listFiles(repository, query)) {
    if (NO_INPUT.test(name) || CODE_INDEX.test(name) || !isWanted(name)) continue
    if (builtTree && existsSync(join(builtTree, name)) && !committed.has(name)) continue
    const path = join(repository, name)
    const isFile = lstatSync(path, { throwIfNoEntry: false })?.isFile()
    if (isFile && !(await isCompiledFile(path))) inputs.push(name)
  }
  return inputs
}

export function findingsOfIgnored(paths: readonly string[]): Finding[] {
  if (paths.length === 0) return []
  const message = `the code refers to ${shortList(paths)}, which git ignores, so the checkout of the working tree lacks ${paths.length === 1 ? 'it' : 'them'}`
  const advice = 'To measure an ignored file, stage it with git add --force.'
  return [{ code: 'ignored-input', message, advice }]
}
