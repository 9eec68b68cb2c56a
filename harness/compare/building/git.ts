/** Runs git in a repository, without the hooks of its owner. */
import { isAbsolute } from 'node:path'
import { type CommandResult, runCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'

const TIMEOUT_MS = 120_000
const INSTALL = 'Install git: sudo apt-get install git'

export type GitAnswer = { readonly ok: boolean; readonly text: string; readonly problem: string }

/** Runs git and returns what it says, also when it fails. `environment` is added to ours. */
export async function askGit(
  folder: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<GitAnswer> {
  // Somebody's post-checkout hook has no business in a checkout that nobody works in.
  const withoutHooks = ['-C', folder, '-c', 'core.hooksPath=/dev/null', ...args]
  const options = { timeoutMs: TIMEOUT_MS, environment, install: INSTALL }
  const { stdout, stderr, exit, cutShort }: CommandResult = await runCommand(
    'git',
    withoutHooks,
    options,
  )
  const ok = exit.code === 0 && !cutShort
  const problem = cutShort ? `git ${args[0]} took longer than two minutes` : stderr.trim()
  return { ok, text: stdout.trim(), problem }
}

/** Runs a git command that works in every healthy repository; a failure is an error. */
export async function git(
  folder: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { ok, text, problem } = await askGit(folder, args, environment)
  if (ok) return text
  throw new UserError(`git ${args.slice(0, 2).join(' ')} failed: ${problem}`)
}

/** The top folder of the repository that `folder` lies in. */
export async function repositoryAt(folder: string): Promise<string> {
  const { ok, text, problem } = await askGit(folder, ['rev-parse', '--show-toplevel'])
  if (ok && isAbsolute(text)) return text
  throw new UserError(`${folder} is not in a git working tree: ${problem || 'there is none'}`, {
    suggestion: 'Run this command in a checkout of the project that you want to measure.',
    exitCode: 2,
  })
}

/** Where a folder is below the top of its working tree; empty at the top. */
export function placeInTree(folder: string): Promise<string> {
  return git(folder, ['rev-parse', '--show-prefix'])
}
