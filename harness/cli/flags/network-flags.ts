/** What is between the members, and what it does to their packets. */
import { Errors, Flags, type Interfaces } from '@oclif/core'
import { parseDuration } from '../../machine/duration.ts'
import type { RunOptions } from '../../run/run-options.ts'
import { shareFlag } from './share-flag.ts'

const GROUP = 'network'

type Delay = { readonly delayMs: number; readonly jitterMs?: number }

/** `20ms`, or `20ms±5ms`; `20ms+-5ms` for those who cannot type that. */
const delayFlag = Flags.custom<Delay>({
  helpValue: '<duration[±jitter]>',
  async parse(input) {
    const [delayMs, jitterMs] = input.split(/±|\+-/).map((text) => {
      const parsed = parseDuration(text)
      if (parsed.ok) return parsed.ms
      throw new Errors.CLIError(parsed.problem)
    })
    return { delayMs: delayMs ?? 0, ...(jitterMs !== undefined && { jitterMs }) }
  },
})

export const networkFlags = {
  network: Flags.option({
    summary: 'Network that connects the members.',
    description:
      'loopback: best for measuring latency. virtual: one network namespace per member, connected ' +
      'by a virtual switch; needed for network faults, packet captures and other implementations. ' +
      'real: the existing network between --hosts.',
    options: ['loopback', 'virtual', 'real'] as const,
    helpGroup: GROUP,
  })(),
  loss: shareFlag({ summary: 'Packet loss rate, such as 5%.', helpGroup: GROUP }),
  delay: delayFlag({
    summary: 'Delay added to every packet, with optional jitter: 20ms±5ms.',
    helpGroup: GROUP,
  }),
  packets: Flags.boolean({
    summary: 'Save a packet capture of the virtual network, for Wireshark.',
    default: false,
    helpGroup: GROUP,
  }),
}

export function networkOptionsFrom({
  network,
  loss,
  delay,
  packets,
}: Interfaces.InferredFlags<typeof networkFlags>): Pick<
  RunOptions,
  'network' | 'weather' | 'packets'
> {
  const weather = { ...(loss !== undefined && { loss }), ...delay }
  return { network, packets, weather: Object.keys(weather).length > 0 ? weather : undefined }
}
