/**
 * Finds the files of the working tree that today's commands name, and that an earlier commit lacks. The author of a library
 * usually writes a member script only when they begin to measure. Nothing that could hide a change is supplied: no output of
 * a build, and no file that the commit has deleted or has under another name.
 */

import { statSync } from 'node:fs'
import { basename, dirname, extname, join, relative, resolve } from 'node:path'
import { CODE_FILE } from '../../../analysis/records/executed.ts'
import { isRegular } from '../../machine/files/read.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { askGit, listFiles } from '../../machine/git.ts'
import { readManifest } from '../libraries/checkout.ts'
import { borrowRepository } from './borrowed-repository.ts'
import type { Ids, Listing } from './commit-files.ts'
import { readTexts, type Texts } from './lock-files.ts'
import { workingTree } from './revision.ts'
import { snapshotRepository } from './snapshot.ts'

export type MemberFiles = {
  /** What the build reads. */
  readonly sources: Texts
  /** What the members read. The build may produce these, so they are supplied only if they are missing after it. */
  readonly scripts: Texts
}

type Commands = {
  readonly repository: string
  readonly subfolder: string
  readonly start: string
  readonly build: string | undefined
}

const OUTPUT = /(?:^|\/)(?:dist|build|out|target|node_modules)\/|\.(?:log|pid|md)$/
const BUILD_INPUT = /\.(?:[ch](?:c|pp)?|go|rs|zig|java|kt|[cm]?ts|sh)$/
const SHELL_SCRIPT = /\.(?:ba|z|k)?sh$/
/** An interpreter, its flags and its script, in a command or in an adapter's array. */
const INTERPRETED =
  /\b(?:(?:ba|da|z|k)?sh|python[\d.]*|node|ruby|perl)(?:[\s'"`,]+-[\w-]+)*[\s'"`,]+([\w./-]+)/g
const COMMENT_LINE = /^\s*(?:\/\/|\/?\*|#(?!include)).*/gm
const BINARY = /[\0\uFFFD]/
const BYTES_MAX = 1024 ** 2

export async function findMemberFiles(
  commands: Commands,
  { checkout, ids }: Listing,
): Promise<MemberFiles> {
  const { repository, subfolder, build = '' } = commands
  const start = startText(commands, ids)
  if (start === undefined) return { sources: {}, scripts: {} }
  const present = await listFiles(repository, ['--cached', '--others', '--exclude-standard'])
  const added = present.filter((path) => !ids.has(path) && !OUTPUT.test(path))
  const folders = new Set([...ids.keys()].map(dirname))
  const namedIn = (text: string, folder: string): string[] => {
    const named = new Set(pathsIn(text).map((path) => join(folder, path, '.')))
    const isInNewPackage = (path: string): boolean =>
      path.endsWith('.go') && named.has(dirname(path)) && !folders.has(dirname(path))
    return added.filter(
      (path) => (named.has(path) || isInNewPackage(path)) && isText(repository, path),
    )
  }
  const wanted = new Set(namedIn(`${start}\n${build}`, subfolder))
  // The loop also visits the files that it adds, such as the script that a launcher starts.
  for (const path of wanted) {
    for (const other of namedIn(readManifest(repository, path), dirname(path)))
      if (CODE_FILE.test(other)) wanted.add(other)
  }
  // Settings come only with a new member. By themselves they may be optional, and the very change that is to be judged.
  const hasCode = [...wanted].some((path) => isCode(repository, path, start))
  const paths = hasCode && (await areNew([...wanted], repository, checkout)) ? [...wanted] : []
  const sources = paths.filter((path) => BUILD_INPUT.test(path))
  const scripts = paths.filter((path) => !sources.includes(path))
  return { sources: readTexts(repository, sources), scripts: readTexts(repository, scripts) }
}

/** The command, or the text of the adapter. Undefined if the commit has an adapter of its own, and so all that it needs. */
function startText({ repository, start }: Commands, ids: Ids): string | undefined {
  const adapter = readManifest('/', resolve(start))
  if (adapter === '') return start
  return ids.has(relative(repository, resolve(start))) ? undefined : adapter
}

/** The paths that a command or a script may mean, including the usual sources of the programs that it names. */
function pathsIn(text: string): string[] {
  const code = text.replace(COMMENT_LINE, '')
  const modules = code.match(/(?<=-m\W{1,4}|^import |^from )\w[\w.]*/gm) ?? []
  const paths = (code.match(/[\w./-]+/g) ?? []).flatMap((word) => {
    const stem = basename(word, extname(word))
    if (/\btarget\//.test(word)) return [`examples/${stem}.rs`, `src/bin/${stem}.rs`]
    if (OUTPUT.test(word) && word.endsWith('.js')) return [`${stem}.ts`, `src/${stem}.ts`]
    return word.startsWith('.') ? [word, `${word}.js`] : [word]
  })
  return [...paths, ...modules.map((name) => `${name.replaceAll('.', '/')}.py`)]
}

/** A script needs no `#!` if its name or the command `start` gives its interpreter. */
function isCode(repository: string, path: string, start: string): boolean {
  if (CODE_FILE.test(path) || SHELL_SCRIPT.test(path)) return true
  const interpreted = [...start.matchAll(INTERPRETED)].map(([, script = '']) => basename(script))
  return interpreted.includes(basename(path)) || readManifest(repository, path).startsWith('#!')
}

function isText(repository: string, path: string): boolean {
  const file = join(repository, path)
  if (!isRegular(file) || statSync(file).size > BYTES_MAX) return false
  return !BINARY.test(readManifest(repository, path))
}

/** Whether none of the files is in the commit's history, or has been renamed since. */
async function areNew(
  paths: readonly string[],
  repository: string,
  checkout: string,
): Promise<boolean> {
  const today = (await workingTree(repository)).checkout
  // Comparing contents makes a partial clone fetch them, which must not write to the user's repository.
  await using scratch = await temporaryFolder()
  await borrowRepository(repository, scratch.path, undefined)
  const ours = snapshotRepository(today) ?? { gitDir: scratch.path, tree: scratch.path }
  const renames = ['diff-tree', '-r', '-z', '-M', '--diff-filter=R', '--name-only', checkout, today]
  const [history, renamed] = await Promise.all([
    askGit(ours, ['rev-list', '-1', checkout, '--', ...paths]),
    askGit(ours, renames),
  ])
  if (!history.ok || history.text !== '') return false
  return !renamed.text.split('\0').some((path) => paths.includes(path))
}
