/** Reads the git commit of the code being measured. */
import { existsSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import type { RunRecord } from '../../analysis/records/run-record.ts'
import { askGit, distrustIn } from './git.ts'

const TIMEOUT_MS = 15_000
/** Builds take such a file because it is in a source folder. Other languages need an edit to a tracked file to use a new one. */
const COMPILED_UNASKED =
  /(?:(?<!_test)\.go|\.(?:java|kt|scala|cs|c|cc|cpp|erl|ex|swift)|\bbuild\.rs)"?$/

/** The commit checked out in `folder`, by default swimbench's own. Null outside a checkout, or without git. `note` is told if git refuses the checkout. */
export async function readCommit(
  folder = ownCheckout(),
  note?: (text: string) => void,
): Promise<RunRecord['commit']> {
  if (folder === undefined) return null
  let problem = ''
  const git = async (...args: string[]): Promise<string | null> => {
    const result = await askGit(folder, args, {}, TIMEOUT_MS).catch(() => undefined)
    if (result?.ok === false) problem ||= result.problem
    return result?.ok ? result.text : null
  }
  const [sha, changes, ref] = await Promise.all([
    git('rev-parse', 'HEAD'),
    git('status', '--porcelain', '--untracked-files=normal'),
    git('symbolic-ref', '--short', '-q', 'HEAD'),
  ])
  const distrust = sha === null && distrustIn(problem)
  if (distrust)
    note?.(`Warning: no commit is recorded, because ${distrust.reason}. ${distrust.remedy}`)
  if (sha === null || sha === '') return null
  return {
    sha,
    dirty: changes?.split('\n').some(changesProgram) ?? true,
    ref: ref === '' ? null : ref,
  }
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
