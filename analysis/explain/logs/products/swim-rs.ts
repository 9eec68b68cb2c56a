/** State changes that swim-rs logs. */
import { type MessageTable, membership } from './message-table.ts'

export const swimRs: MessageTable = {
  product: 'swim-rs',
  hint: / is now /,
  rows: [
    [/Member (\S+) is now SUSPECT\b/, ([subject]) => ({ kind: 'suspicion', subject })],
    [
      /Member (\S+) is now (ALIVE|DEAD)\b/,
      ([name, state]) => membership(state === 'DEAD' ? 'dead' : 'alive', name),
    ],
  ],
}
