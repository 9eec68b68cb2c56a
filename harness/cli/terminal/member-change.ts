/** Formats a change in one agent's view of a member. */
import type { AgentEvent } from '../../../agent/contract.ts'
import type { Piece } from '../../../analysis/documents/document.ts'

type MemberLine = Extract<AgentEvent, { event: 'member' }>

const STATES: Readonly<Record<MemberLine['state'], Piece>> = {
  alive: { text: 'alive', tone: 'good' },
  suspect: { text: 'suspect', tone: 'attention' },
  dead: { text: 'dead', tone: 'bad' },
  left: 'left',
  reaped: { text: 'reaped', look: 'quiet' },
}

/** Returns the new state and its cause: `127.0.0.1:9001 is suspect (gossip, by 127.0.0.1:9003)`. */
export function memberChange(line: MemberLine): Piece[] {
  const { agent, peer, state, why = '', by, incarnation = 0 } = line
  const reasons = [
    why === state ? '' : why.replace('-', ' '),
    by === undefined || by === agent ? '' : `by ${by}`,
    incarnation === 0 ? '' : `incarnation ${incarnation}`,
  ].filter((reason) => reason !== '')
  const cause = reasons.length === 0 ? '' : ` (${reasons.join(', ')})`
  return [`${peer} is `, STATES[state], { text: cause, look: 'quiet' }]
}

/** Local time of day. */
export function clockTime(at: Date = new Date()): string {
  return at.toTimeString().slice(0, 8)
}
