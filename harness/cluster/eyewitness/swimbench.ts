/** What our own agents say. Nobody needs the key of their cluster to read it. */
import { describeDatagram } from '../../../agent/wire/describe-datagram.ts'
import type { Language, Statement } from './language.ts'

export const swimbench: Language = ({ protocol, from, payload }) => {
  // Whole lists of members, which are no news.
  if (protocol === 'tcp') return { statements: [] }
  const described = describeDatagram(payload)
  if (described === undefined) return { statements: [], problem: 'not ours' }
  const { kind, sequence = 0, target = '', updates } = described
  const statements: Statement[] = []
  if (kind === 'ping-req') statements.push({ kind, sequence, target })
  else if (kind !== 'gossip') statements.push({ kind, sequence })
  for (const { member, status, incarnation, by } of updates) {
    // Senders leave their own names out.
    const news = { kind: 'news', member: member || from, status, incarnation } as const
    statements.push(by === undefined ? news : { ...news, by: by || from })
  }
  return { statements }
}
