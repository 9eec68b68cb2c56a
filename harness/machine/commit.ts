/** Reads the git commit of the code being measured. */
import { createHash } from 'node:crypto'
import { createReadStream, existsSync, statSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import { CODE_FILE } from '../../analysis/records/executed.ts'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { askGit, distrustIn, git, repositoryAt } from './git.ts'

const TIMEOUT_MS = 15_000
/** Builds take such a file because it is in a source folder. Other languages need an edit to a tracked file to use a new one. */
const COMPILED_UNASKED =
  /(?:(?<!_test)\.go|\.(?:java|kt|scala|cs|c|cc|cpp|erl|ex|swift)|\bbuild\.rs)"?$/
/** An edit may use a new file of these kinds, or of source code. Others are mostly notes and saved output. */
const SCRIPT_OR_SETTINGS = /\.(?:sh|toml|ya?ml|conf|cfg|ini|properties|proto|work)$/

/** The commit checked out in `folder`, by default swimbench's own. Null outside a checkout, or without git. `note` is told if git refuses the checkout. */
export async function readCommit(
  folder = ownCheckout(),
  note?: (text: string) => void,
): Promise<RunRecord['commit']> {
  if (folder === undefined) return null
  let problem = ''
  const ask = async (...args: string[]): Promise<string | null> => {
    const result = await askGit(folder, args, {}, TIMEOUT_MS).catch(() => undefined)
    if (result?.ok === false) problem ||= result.problem
    return result?.ok ? result.text : null
  }
  const [sha, changes, ref] = await Promise.all([
    ask('rev-parse', 'HEAD'),
    ask('status', '--porcelain', '--untracked-files=normal'),
    ask('symbolic-ref', '--short', '-q', 'HEAD'),
  ])
  const distrust = sha === null && distrustIn(problem)
  if (distrust)
    note?.(`Warning: no commit is recorded, because ${distrust.reason}. ${distrust.remedy}`)
  if (sha === null || sha === '') return null
  const dirty = changes?.split('\n').some(changesProgram) ?? true
  return {
    sha,
    dirty,
    ref: ref === '' ? null : ref,
    ...(dirty && (await readChanges(folder).catch(() => ({})))),
  }
}

/** A file that differs from the commit's. `path` is relative to the root of the working tree. */
type ChangedFile = { readonly path: string; readonly isNew: boolean }
type Changes = { readonly changes?: string }

async function readChanges(folder: string): Promise<Changes> {
  const status = ['status', '--porcelain', '-z', '--no-renames', '--untracked-files=all']
  const [root, text] = await Promise.all([repositoryAt(folder), git(folder, status)])
  const files = [...text.matchAll(/(..) ([^\0]+)\0/g)].map(([, state = '', path = '']) => {
    return { path, isNew: /[?A]/.test(state) }
  })
  return await digestChanges(root, files)
}

/**
 * Tells one edit of a commit from another, by the names and content of the changed files. Empty if one of them is a
 * submodule, or cannot be read.
 */
export async function digestChanges(root: string, files: readonly ChangedFile[]): Promise<Changes> {
  const used = files.filter(
    ({ path, isNew }) => !isNew || CODE_FILE.test(path) || SCRIPT_OR_SETTINGS.test(path),
  )
  const hash = createHash('sha256')
  try {
    for (const path of new Set(used.map((file) => file.path).sort())) {
      const info = statSync(join(root, path), { throwIfNoEntry: false })
      if (info?.isFile() === false) return {}
      hash.update(`\0${path}\0${info?.mode ?? 'deleted'}\0`)
      if (info) for await (const chunk of createReadStream(join(root, path))) hash.update(chunk)
    }
  } catch {
    return {}
  }
  return { changes: hash.digest('hex').slice(0, 12) }
}

/** `line` is one of `git status --porcelain`, where `??` marks an untracked file. */
function changesProgram(line: string): boolean {
  return line.startsWith('??') ? COMPILED_UNASKED.test(line) : line !== ''
}

/** An installed package may be inside another project's checkout, whose commits say nothing about swimbench. */
function ownCheckout(): string | undefined {
  const root = dirname(findPackageJSON(import.meta.url) ?? '')
  return existsSync(join(root, '.git')) ? root : undefined
}
