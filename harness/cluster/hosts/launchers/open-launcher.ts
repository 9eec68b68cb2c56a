/** Opens the launcher that the user selected. */
import type { HostsChoice, Launcher } from './launcher.ts'
import { slurm } from './slurm.ts'
import { ssh } from './ssh.ts'
import { template } from './template.ts'

export async function openLauncher(
  { by, hosts, template: command = '' }: HostsChoice,
  signal: AbortSignal,
): Promise<Launcher> {
  if (by === 'slurm') return slurm(typeof hosts === 'number' ? hosts : undefined, signal)
  return by === 'template' ? template(command, hosts) : ssh(typeof hosts === 'object' ? hosts : [])
}
