/** Nomad's own messages. Only its servers gossip, through Serf. */
import { joined, type MessageTable, noAdvertiseAddress, selfEvent } from './message-table.ts'

export const nomad: MessageTable = {
  product: 'nomad',
  hint: /Starting Nomad|retry join|advertise to localhost/,
  logger: /\bnomad\b/,
  rows: [
    [/Starting Nomad agent/, selfEvent('started')],
    [
      /Failed to (?:resolve|parse) Serf advertise address|Defaulting advertise to localhost is unsafe/,
      noAdvertiseAddress,
    ],
    [
      /retry join completed/,
      (groups, message) =>
        message.field('agent_mode') === 'client' ? undefined : joined(groups, message),
    ],
  ],
}
