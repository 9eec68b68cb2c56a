/** Nomad's own messages. Only its servers gossip, through Serf. */
import { joined, type MessageTable, own } from './message-table.ts'

export const nomad: MessageTable = {
  product: 'nomad',
  hint: /Starting Nomad|retry join/,
  logger: /\bnomad\b/,
  rows: [
    [/Starting Nomad agent/, own('started')],
    [
      /retry join completed/,
      (groups, message) =>
        message.field('agent_mode') === 'client' ? undefined : joined(groups, message),
    ],
  ],
}
