/** Where members run, when that is not this machine. */
import { Flags, type Interfaces } from '@oclif/core'
import type { HostsChoice } from '../../cluster/hosts/launchers/launcher.ts'
import { UserError } from '../../machine/errors.ts'

const GROUP = 'hosts'

export const hostsFlags = {
  hosts: Flags.string({
    summary: 'Run members on other hosts: ssh:a,b,c or slurm:16.',
    description:
      'ssh:a,b connects as `ssh a` does. slurm uses the current allocation; slurm:16 allocates 16 whole nodes. Members are assigned to hosts round-robin.',
    helpValue: '<hosts>',
    helpGroup: GROUP,
  }),
  launcher: Flags.string({
    summary: "Custom remote-execution command: 'kubectl exec -i swimbench-{index} --'.",
    description:
      '--hosts 3 sets {index} to 0, 1 and 2; --hosts a,b sets {host}. The command must forward stdin and stdout.',
    helpValue: '<command>',
    helpGroup: GROUP,
  }),
}

const KINDS = /^(ssh|slurm)(?::(.*))?$/

export function hostsFrom({
  hosts,
  launcher,
}: Interfaces.InferredFlags<typeof hostsFlags>): HostsChoice | undefined {
  if (launcher !== undefined) {
    return {
      by: 'template',
      hosts: hosts === undefined ? hosts : hostsIn(hosts),
      template: launcher,
    }
  }
  if (hosts === undefined) return undefined
  const [, by, named = ''] = KINDS.exec(hosts) ?? []
  const asked = named === '' ? undefined : hostsIn(named)
  if (by === 'ssh' && typeof asked === 'object') return { by, hosts: asked }
  if (by === 'slurm' && typeof asked !== 'object') return { by, hosts: asked }
  throw new UserError(`invalid --hosts ${hosts}: expected ssh host names or a Slurm node count`, {
    suggestion: 'Use --hosts ssh:a,b,c or --hosts slurm:16. For other systems, add --launcher.',
    exitCode: 2,
  })
}

function hostsIn(text: string): readonly string[] | number {
  if (/^\d+$/.test(text)) return Number(text)
  return [...new Set(text.split(',').map((name) => name.trim()))].filter((name) => name !== '')
}
