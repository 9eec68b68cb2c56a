/**
 * A launcher starts a program on a remote host, with that program's stdin and stdout connected to the harness.
 * Any command that can do this, such as ssh or srun, can be used.
 */
import type { CommandLine } from '../../../machine/namespaces.ts'

/** The values of --hosts and --launcher. */
export type HostsChoice = {
  readonly by: 'ssh' | 'slurm' | 'template'
  /** The host names, or the number of hosts. */
  readonly hosts: readonly string[] | number | undefined
  /** The command of a custom launcher, with `{host}` or `{index}`. */
  readonly template?: string | undefined
}

export interface Launcher extends AsyncDisposable {
  readonly hosts: readonly string[]
  /** The local command that starts `program` on the host, with its arguments unchanged. */
  start(host: string, program: readonly string[]): CommandLine
}
