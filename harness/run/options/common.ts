/** The options that several commands share, and their conversion to run options. */
import { parseThreshold, type Threshold } from '../../../analysis/metrics/thresholds.ts'
import type { HostsChoice } from '../../cluster/hosts/launchers/launcher.ts'
import { closest } from '../../machine/closest.ts'
import {
  command,
  duration,
  milliseconds,
  optionType,
  refuse,
  repeatable,
  share,
  text,
  type Values,
} from '../../machine/option.ts'

export const out = text('Folder that holds results/ and traces/.', {
  default: '.',
  placeholder: '<folder>',
})

export const resume = text('Continue an interrupted measurement: its id, or `latest`.', {
  placeholder: '<id>',
})

export const keyFile = text('File containing the shared key of the cluster.', {
  placeholder: '<file>',
})

export const warmup = duration('Warm-up time before measuring. 0 measures a cold start.', {
  default: '2s',
})

export const jobs = optionType((text): Jobs => {
  if (text === 'auto') return text
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text)
  return refuse(`"${text}" is not a valid number of jobs`, 'Use a positive integer, or auto.')
})('Most clusters to run at once; auto is as many as CPU and memory allow.', {
  placeholder: '<n|auto>',
})

export const threshold = repeatable(
  text("Pass/fail condition, such as 'rtt.p95<5ms'. Repeatable. Exits with 99 if one fails.", {
    placeholder: '<metric><limit>',
  }),
)

/** The most clusters at once; `auto` is as many as CPU and memory allow. */
export type Jobs = number | 'auto'

export function readThreshold(text: string): Threshold {
  const parsed = parseThreshold(text)
  if (parsed.ok) return parsed.threshold
  const { problem, known, meant } = parsed
  if (known.length === 0)
    refuse(problem, "Quote it: --threshold 'rtt.p95<5ms', with <, <=, >, >=, == or !=.")
  const closestName = meant === undefined ? undefined : closest(meant, known)
  return refuse(
    problem,
    `${closestName ? `Did you mean ${closestName}? ` : ''}Metrics: ${known.join(', ')}.`,
  )
}

/** `20ms`, `20ms±5ms` or `20ms+-5ms`. */
const delay = optionType(
  (text) => {
    const [delayMs = 0, jitterMs] = text.split(/±|\+-/).map(milliseconds)
    return { delayMs, ...(jitterMs !== undefined && { jitterMs }) }
  },
  { placeholder: '<duration[±jitter]>', unit: 'ms', group: 'network' },
)

export const conditionOptions = {
  loss: share('Packet loss rate, such as 5%.', { group: 'network' }),
  delay: delay('Delay added to every packet, with optional jitter: 20ms±5ms.'),
}

export const hostsOptions = {
  hosts: text('Run members on other hosts: ssh:a,b,c or slurm:16.', {
    description:
      'ssh:a,b connects as `ssh a` does. slurm uses the current allocation; slurm:16 allocates 16 whole nodes. Members are assigned to hosts round-robin.',
    placeholder: '<hosts>',
    group: 'hosts',
  }),
  launcher: command("Custom remote-execution command: 'kubectl exec -i swimbench-{index} --'.", {
    description:
      '--hosts 3 sets {index} to 0, 1 and 2; --hosts a,b sets {host}. The command must forward stdin and stdout.',
    group: 'hosts',
  }),
}

export function hostsFrom({
  hosts,
  launcher,
}: Values<typeof hostsOptions>): HostsChoice | undefined {
  if (launcher !== undefined) {
    const hostList = hosts === undefined ? hosts : hostsIn(hosts)
    return { by: 'template', hosts: hostList, template: launcher }
  }
  if (hosts === undefined) return undefined
  const [, by, hostList = ''] = /^(ssh|slurm)(?::(.*))?$/.exec(hosts) ?? []
  const parsedHosts = hostList === '' ? undefined : hostsIn(hostList)
  if (by === 'ssh' && typeof parsedHosts === 'object') return { by, hosts: parsedHosts }
  if (by === 'slurm' && typeof parsedHosts !== 'object') return { by, hosts: parsedHosts }
  return refuse(
    `invalid --hosts ${hosts}: expected ssh host names or a Slurm node count`,
    'Use --hosts ssh:a,b,c or --hosts slurm:16. For other systems, add --launcher.',
  )
}

function hostsIn(text: string): readonly string[] | number {
  if (/^\d+$/.test(text)) return Number(text)
  return [...new Set(text.split(',').map((name) => name.trim()))].filter((name) => name !== '')
}
