/**
 * Command lines for network namespaces, in which a program has its own interfaces, addresses and ports. Root can create
 * them. So can other users, if the system allows them a user namespace, in which they have root's capabilities.
 */
import { isConfined, lacksNetAdmin, NAMESPACE_CAPABILITIES_ADVICE } from './doctor/container.ts'
import { requireLinux } from './platform.ts'

export type CommandLine = { readonly file: string; readonly args: readonly string[] }

/** Runs a program, without an intermediate process, with full privileges over the namespaces that it creates. */
export function withOwnNetworks(isRoot: boolean, program: readonly string[]): CommandLine {
  requireLinux('a virtual network')
  const userNamespaceArgs = isRoot ? [] : ['--user', '--map-current-user', '--keep-caps']
  return { file: 'unshare', args: [...userNamespaceArgs, '--', ...program] }
}

/** Runs a program, without an intermediate process, in the namespace that `pid` holds open as `descriptor`. */
export function inNetworkOf(
  { pid, descriptor }: { readonly pid: number; readonly descriptor: number },
  isRoot: boolean,
  program: readonly string[],
): CommandLine {
  const userNamespaceArgs = isRoot ? [] : ['--preserve-credentials', `--user=/proc/${pid}/ns/user`]
  return {
    file: 'nsenter',
    args: [...userNamespaceArgs, `--net=/proc/${pid}/fd/${descriptor}`, '--', ...program],
  }
}

/** Runs a program in the network namespace of a running process, and with `entersUser` in its user namespace too. */
export function inNetworkOfProcess(
  pid: number,
  entersUser: boolean,
  program: readonly string[],
): CommandLine {
  const userNamespaceArgs = entersUser ? ['--preserve-credentials', '--user'] : []
  return {
    file: 'nsenter',
    args: [`--target=${pid}`, ...userNamespaceArgs, '--net', '--', ...program],
  }
}

const NETWORKS_SETTING = { name: 'user.max_net_namespaces', forbids: '0', allows: '10000' } as const
const SETTINGS = [
  // Ubuntu since 23.10.
  { name: 'kernel.apparmor_restrict_unprivileged_userns', forbids: '1', allows: '0' },
  // Debian until 10, and some hardened kernels.
  { name: 'kernel.unprivileged_userns_clone', forbids: '0', allows: '1' },
  { name: 'user.max_user_namespaces', forbids: '0', allows: '10000' },
] as const

/** What to do where namespaces are forbidden. `read` returns a file's text, or undefined when there is none. */
export function namespaceAdvice(
  read: (path: string) => string | undefined,
  isRoot: boolean = process.geteuid?.() === 0,
): string {
  if (isConfined(read) || (isRoot && lacksNetAdmin(read))) return NAMESPACE_CAPABILITIES_ADVICE
  // Root needs no user namespace, so the limits on those do not apply.
  const blockingSetting = [NETWORKS_SETTING, ...(isRoot ? [] : SETTINGS)].find(
    ({ name, forbids }) => read(`/proc/sys/${name.replaceAll('.', '/')}`)?.trim() === forbids,
  )
  if (blockingSetting !== undefined)
    return `sudo sysctl ${blockingSetting.name}=${blockingSetting.allows}`
  return isRoot
    ? 'Lift the sandbox that forbids network namespaces. A container needs the capabilities SYS_ADMIN and NET_ADMIN, or --privileged.'
    : 'Run as root to create network namespaces. A container needs the capabilities SYS_ADMIN and NET_ADMIN, or --privileged.'
}
