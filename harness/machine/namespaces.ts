/**
 * Command lines for network namespaces, in which a program has its own interfaces, addresses and ports. Root can create
 * them. So can other users, if the system allows them a user namespace, in which they have root's capabilities.
 */
import { requireLinux } from './platform.ts'
import { besideViews } from './views/view.ts'

export type CommandLine = { readonly file: string; readonly args: readonly string[] }

/** Runs a program, without an intermediate process, with full privileges over the namespaces that it creates. */
export function withOwnNetworks(isRoot: boolean, program: readonly string[]): CommandLine {
  requireLinux('a virtual network')
  const userNamespaceArgs = isRoot ? [] : ['--user', '--map-current-user', '--keep-caps']
  const [file = '', ...args] = [...besideViews(), 'unshare', ...userNamespaceArgs, '--', ...program]
  return { file, args }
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
