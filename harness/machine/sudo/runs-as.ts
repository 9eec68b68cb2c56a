/** Decides whose program a child is under sudo, and gives the command line that makes it so. Without sudo, nothing changes. */
import { capabilityArguments, SUDO_VARIABLE, type SudoUser } from './sudo-user.ts'

/** The user's own code. It runs as the user, unless they ask for root. */
export type Workload = 'member' | 'build'

/** `user`: without any privilege. `root`: for a tool that insists on root's user id, or that uses root's credentials. */
export type RunsAs = Workload | 'user' | 'root'

export type Launch = {
  readonly words: readonly string[]
  readonly variables: Readonly<Record<string, string | undefined>>
  readonly isRoot: boolean
}

export function isRootRequested(): boolean {
  return process.env['SWIMBENCH_AS_ROOT'] === '1'
}

/** Inserts a wrapper that takes rights away. It comes after `nsenter`, which needs them to enter a member's network. */
export function beforeProgram(words: readonly string[], wrapper: readonly string[]): string[] {
  const programAt = words[0] === 'nsenter' ? words.indexOf('--') + 1 : 0
  return words.toSpliced(programAt, 0, ...wrapper)
}

/** setpriv replaces itself with the program, so that keeps the process id. */
export function launchAs(runsAs: RunsAs, user: SudoUser, words: readonly string[]): Launch {
  const isRoot = runsAs === 'root' || (runsAs !== 'user' && isRootRequested())
  // Root keeps the user's group, which is how `root-files.ts` recognizes its files.
  const identity = isRoot ? ['--reuid=0', '--groups=0'] : []
  const setpriv = [user.setpriv, ...identity, ...capabilityArguments('-', user), '--']
  return {
    words: beforeProgram(words, setpriv),
    variables: { ...(isRoot && user.rootVariables), [SUDO_VARIABLE]: undefined },
    isRoot,
  }
}
