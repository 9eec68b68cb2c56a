/**
 * Network namespaces: where a program has interfaces, addresses and ports of its own. Root may make them.
 * Others may where the system lets them have a user namespace, in which they are as good as root.
 */

export type CommandLine = { readonly file: string; readonly args: readonly string[] }

/** Runs a program, as the same process, with every right to namespaces that it makes itself. */
export function withOwnNetworks(isRoot: boolean, program: readonly string[]): CommandLine {
  const ownUsers = isRoot ? [] : ['--user', '--map-current-user', '--keep-caps']
  return { file: 'unshare', args: [...ownUsers, '--', ...program] }
}

/** Runs a program in a namespace that process `pid` has open as `descriptor`, as the same process. */
export function inNetworkOf(
  { pid, descriptor }: { readonly pid: number; readonly descriptor: number },
  isRoot: boolean,
  program: readonly string[],
): CommandLine {
  const itsUsers = isRoot ? [] : ['--preserve-credentials', `--user=/proc/${pid}/ns/user`]
  return {
    file: 'nsenter',
    args: [...itsUsers, `--net=/proc/${pid}/fd/${descriptor}`, '--', ...program],
  }
}

const SETTINGS = [
  // Ubuntu since 23.10.
  { name: 'kernel.apparmor_restrict_unprivileged_userns', forbids: '1', allows: '0' },
  // Debian until 10, and some hardened kernels.
  { name: 'kernel.unprivileged_userns_clone', forbids: '0', allows: '1' },
  { name: 'user.max_user_namespaces', forbids: '0', allows: '10000' },
] as const

/** What to do where namespaces are forbidden. `read` returns a file's text, or undefined when there is none. */
export function namespaceAdvice(read: (path: string) => string | undefined): string {
  const found = SETTINGS.find(
    ({ name, forbids }) => read(`/proc/sys/${name.replaceAll('.', '/')}`)?.trim() === forbids,
  )
  return found === undefined
    ? 'Run as root to create network namespaces. A container must be started with --privileged.'
    : `sudo sysctl ${found.name}=${found.allows}`
}
