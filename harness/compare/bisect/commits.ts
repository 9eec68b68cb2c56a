/** The commits between GOOD and BAD, by first parents: a merge is one commit, whatever was merged. */
import type { BisectionCommit } from '../../../analysis/records/bisection.ts'
import { UserError } from '../../machine/errors.ts'
import { askGit, git } from '../building/git.ts'
import { describeRevision, type Revision } from '../building/revision.ts'

/** From the first after `good` up to `bad`. Never empty. */
export async function commitsBetween(
  repository: string,
  good: Revision,
  bad: Revision,
): Promise<BisectionCommit[]> {
  const [before, after] = [good.checkout, bad.checkout]
  if (before === after) {
    throw new UserError(`${good.name} and ${bad.name} are the same commit`, { exitCode: 2 })
  }
  if (!(await isAncestor(repository, before, after))) {
    const isSwapped = await isAncestor(repository, after, before)
    throw new UserError(
      `${describeRevision(bad)} does not descend from ${describeRevision(good)}`,
      {
        suggestion: isSwapped
          ? `Name the older commit first: swimbench bisect ${bad.name} ${good.name}`
          : `Start from their merge base: swimbench bisect $(git merge-base ${good.name} ${bad.name}) ${bad.name}`,
        exitCode: 2,
      },
    )
  }
  const range = [`${before}..${after}`]
  const listing = [
    'rev-list',
    '--first-parent',
    '--reverse',
    '--no-commit-header',
    '--format=%H %s',
  ]
  const lines = (await git(repository, [...listing, ...range])).split('\n')
  return lines.map((line) => {
    const [sha = '', ...words] = line.split(' ')
    return { sha, subject: words.join(' ') }
  })
}

async function isAncestor(repository: string, before: string, after: string): Promise<boolean> {
  return (await askGit(repository, ['merge-base', '--is-ancestor', before, after])).ok
}
