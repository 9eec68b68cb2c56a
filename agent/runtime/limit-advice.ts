/** The warning shown when an agent reaches one of its resource limits. */
import { LIMITS, type Limit } from '../protocol/limits.ts'

const ADVICE = 'Look for members that you did not start.'

export const LIMIT_ADVICE: Readonly<Record<Limit, string>> = {
  members: `reached the limit of ${LIMITS.members} members and accepts no more. ${ADVICE}`,
  exchange: `received thousands of new members in one state sync and ignored most of them. ${ADVICE}`,
  strangers: `ignored newly announced members that do not respond. ${ADVICE}`,
  news: 'dropped membership updates because its gossip queue is full. State sync will repair the gaps.',
  relays: 'refused indirect probe requests because too many were in flight.',
  unheard: `refused to ping members from which it has never received a message. ${ADVICE}`,
  questions: 'postponed verifying some members because too many checks were in flight.',
  incarnations: `received implausible incarnation numbers and queried those members directly. ${ADVICE}`,
}
