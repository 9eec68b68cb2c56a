/** A stash, a rebase or a change of branch writes files again, which makes an edit look newer than the code that was made from it. */
import { askGit } from '../../machine/git.ts'
import type { Build } from './side.ts'

/** Code from before `baseAtMs`, when the base was committed, cannot be made from the change. The times are whole seconds. */
export type Rewrites = { readonly baseAtMs: number; readonly timesMs: readonly number[] }

export async function rewritesSinceBase(
  { revision }: Build,
  repository: string,
): Promise<Rewrites> {
  const log = (...args: string[]) =>
    askGit(repository, ['log', '--no-show-signature', ...args, '--'])
  const [base, reflog] = await Promise.all([
    log('-1', '--format=%ct', revision.commit?.sha ?? 'HEAD'),
    log('--walk-reflogs', '-1000', '--date=unix', '--format=%H %gd %gs', 'HEAD'),
  ])
  const entries = [...reflog.text.matchAll(/^(\w+) \S+\{(\d+)\} (\w+)/gm)]
  // A commit writes no file, and neither does a new branch.
  const rewrites = entries.filter(
    ([, sha, , action], at) =>
      action !== 'commit' && (action !== 'checkout' || sha !== entries[at + 1]?.[1]),
  )
  return {
    baseAtMs: Number(base.text) * 1000,
    timesMs: rewrites.map(([, , atS]) => Number(atS) * 1000),
  }
}
