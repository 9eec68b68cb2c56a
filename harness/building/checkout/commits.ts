/** Lists commits: the first parents that `history` follows, and the graph that `bisect` searches. */

import type { Bisection, BisectionCommit } from '../../../analysis/records/bisection.ts'
import type { LineCommit } from '../../../analysis/records/line-commit.ts'
import { askGit, type GitLocation, git, shaOf } from '../../machine/git.ts'
import { refuse } from '../../machine/option.ts'
import { describeRevision, type Revision } from './revision.ts'
import { snapshotRepository } from './snapshot.ts'

/** HEAD and its ancestors in the repository around `folder`, oldest first. */
export type CommitLine = { readonly folder: string; readonly commits: readonly LineCommit[] }

/** Returns undefined if `folder` is not in a repository, the repository has no commit, or git is missing. */
export async function readCommitLine(folder: string): Promise<CommitLine | undefined> {
  const entries = await log(folder, ['--first-parent', 'HEAD'], ['%H', '%cI', '%s']).catch(() => [])
  const commits = entries.map(([sha = '', at = '', subject = '']) => ({
    sha,
    committedAt: at,
    subject,
  }))
  return commits.length === 0 ? undefined : { folder, commits }
}

export async function commitOnLine(line: CommitLine, ref: string): Promise<string> {
  const sha = await shaOf(line.folder, ref)
  if (sha === undefined) {
    refuse(
      `--since ${ref}: neither a number, nor a date, nor a commit of this repository`,
      'Write --since 30, --since 2026-11-01 or --since v1.2.0.',
    )
  }
  if (line.commits.some((commit) => commit.sha === sha)) return sha
  return refuse(
    `--since ${ref}: not in the first-parent history of HEAD`,
    'Name one that `git log --first-parent` shows.',
  )
}

export type CommitRange = Pick<Bisection, 'commits' | 'bases'> & {
  /** The hash of each commit's files, also for `good` and the bases. */
  readonly trees: ReadonlyMap<string, string>
  /** Where git finds all of them, also a snapshot of the working tree. */
  readonly repository: GitLocation
}

/** Returns the commits that `bad` has and `good` lacks. There is at least one, and `bad` is the last. */
export async function commitsBetween(
  folder: string,
  good: Revision,
  bad: Revision,
): Promise<CommitRange> {
  if (good.checkout === bad.checkout) refuse(`${good.name} and ${bad.name} are the same commit`)
  const repository = snapshotRepository(bad.checkout) ?? snapshotRepository(good.checkout) ?? folder
  const mergeBase = await askGit(repository, ['merge-base', good.checkout, bad.checkout])
  if (!mergeBase.ok) {
    refuse(
      `${describeRevision(good)} and ${describeRevision(bad)} have no common ancestor`,
      'If this is a shallow clone, run git fetch --unshallow.',
    )
  }
  const range = ['--topo-order', '--boundary', `${good.checkout}..${bad.checkout}`]
  const entries = await log(repository, range, ['%H', '%m', '%T', '%P', '%s'])
  const [commits, bases]: [BisectionCommit[], BisectionCommit[]] = [[], []]
  const trees = new Map([
    [good.checkout, (await git(repository, ['rev-parse', `${good.checkout}^{tree}`])).trim()],
  ])
  for (const [sha = '', mark, tree = '', parents = '', subject = ''] of entries) {
    trees.set(sha, tree)
    if (mark !== '-') {
      const isNext = parents === (commits.at(-1)?.sha ?? good.checkout)
      commits.push({ sha, subject, ...(!isNext && { parents: parents.match(/\w+/g) ?? [] }) })
    } else if (sha !== good.checkout) bases.push({ sha, subject })
  }
  if (commits.length === 0) {
    refuse(
      `${describeRevision(bad)} does not descend from ${describeRevision(good)}`,
      `Name the older commit first: swimbench bisect ${bad.name} ${good.name}`,
    )
  }
  return { commits, ...(bases.length > 0 && { bases }), trees, repository }
}

/** The fields of each commit, oldest first. */
async function log(
  repository: GitLocation,
  range: string[],
  fields: string[],
): Promise<string[][]> {
  const options = ['-z', '--reverse', '--no-show-signature', '--encoding=UTF-8']
  const format = `--format=${fields.join('%x1f')}`
  const text = await git(repository, ['log', ...options, format, ...range, '--'])
  return text
    .split('\0')
    .map((entry) => entry.split('\x1f'))
    .filter((values) => values.length > 1)
}
