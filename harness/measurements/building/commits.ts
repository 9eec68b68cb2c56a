/** Lists commits by first parents, so that a merge is one commit, whatever it merged. */
import type { LineCommit } from '../../../analysis/metrics/history/history.ts'
import type { BisectionCommit } from '../../../analysis/records/bisection.ts'
import { refuse } from '../../machine/option.ts'
import { askGit, describeRevision, git, type Revision, shaOf } from './revision.ts'

/** HEAD and its ancestors in the repository around `folder`, oldest first. */
export type CommitLine = { readonly folder: string; readonly commits: readonly LineCommit[] }

/** Returns undefined if `folder` is not in a repository, the repository has no commit, or git is missing. */
export async function readCommitLine(folder: string): Promise<CommitLine | undefined> {
  const commits = await listCommits(folder, 'HEAD').catch(() => [])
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

/** Returns the commits after `good`, up to and including `bad`. The list is never empty. */
export async function commitsBetween(
  repository: string,
  good: Revision,
  bad: Revision,
): Promise<BisectionCommit[]> {
  const precedes = async (one: Revision, other: Revision): Promise<boolean> =>
    (await askGit(repository, ['merge-base', '--is-ancestor', one.checkout, other.checkout])).ok
  if (good.checkout === bad.checkout) refuse(`${good.name} and ${bad.name} are the same commit`)
  if (!(await precedes(good, bad))) {
    refuse(
      `${describeRevision(bad)} does not descend from ${describeRevision(good)}`,
      (await precedes(bad, good))
        ? `Name the older commit first: swimbench bisect ${bad.name} ${good.name}`
        : `Start from their merge base: swimbench bisect $(git merge-base ${good.name} ${bad.name}) ${bad.name}`,
    )
  }
  const commits = await listCommits(repository, `${good.checkout}..${bad.checkout}`)
  return commits.map(({ sha, subject }) => ({ sha, subject }))
}

async function listCommits(folder: string, range: string): Promise<LineCommit[]> {
  const options = ['-z', '--first-parent', '--reverse', '--no-show-signature', '--encoding=UTF-8']
  const text = await git(folder, ['log', ...options, '--format=%H%x1f%cI%x1f%s', range, '--'])
  return text.split('\0').flatMap((entry) => {
    const [sha = '', committedAt, subject = ''] = entry.split('\x1f')
    return committedAt === undefined ? [] : [{ sha, committedAt, subject }]
  })
}
