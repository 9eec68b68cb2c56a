/** Formats one agent's events as lines: each change as it happens, and a periodic summary of members and RTTs. */

import type { Text } from '../../../analysis/documents/document.ts'
import { formatDuration, plural } from '../../../analysis/formatting/format.ts'
import type { ReceivedEvent } from '../../cluster/members/member-rows.ts'
import { memberChange } from './member-change.ts'
import type { Paint } from './paint.ts'
import { joinFitting } from './text.ts'

type MemberState = Extract<ReceivedEvent, { event: 'member' }>['state']

/** While nothing changes, the RTTs are printed after this many ticks. */
const QUIET_TICKS = 30

export class AgentView {
  #paint: Paint
  #members = new Map<string, MemberState>()
  #rttsS: number[] = []
  #timedOut = 0
  #localHealth = 0
  #lastMemberCounts = ''
  #quietTicks = 0

  constructor(paint: Paint) {
    this.#paint = paint
  }

  /** Returns the lines to print for an event. */
  take(event: ReceivedEvent): Text[] {
    switch (event.event) {
      case 'ready': {
        const { agent, pid, implementation, transport } = event
        const details = `${implementation?.name} ${implementation?.version}, ${transport}, pid ${pid}`
        return [['listening on ', { text: agent, look: 'strong' }, ` (${details})`]]
      }
      case 'joined':
        return [event.seed === undefined ? 'started a new cluster' : `joined through ${event.seed}`]
      case 'member':
        if (event.peer !== event.agent) this.#members.set(event.peer, event.state)
        return [memberChange(event)]
      case 'probes':
        for (const [, , , sentNs, ackNs, outcome] of event.rows) {
          if (ackNs === null) this.#timedOut += 1
          else if (outcome === 'acked') this.#rttsS.push((ackNs - sentNs) / 1e9)
        }
        return []
      case 'stats':
        this.#localHealth = event.localHealth
        return []
      case 'left':
        return ['left the cluster']
      case 'error':
        return [{ text: event.message, tone: 'bad' }]
      case 'summary': {
        const { probesSent, probesAcked, probesAckedIndirect, probesTimedOut } = event.counters
        return [
          `${plural(probesSent, 'probe')} sent: ${probesAcked} acked, ${probesAckedIndirect} through relays, ${probesTimedOut} timed out`,
        ]
      }
      case 'identity':
      case 'suspicion':
      case 'answers':
      case 'stalls':
      case 'update':
      case 'counters':
        return []
    }
  }

  /**
   * Called once a second. Returns a summary of the probes since the last one, with the median RTT first, and resets the
   * counts. Returns undefined if there is nothing new.
   */
  tick(columns: number): string | undefined {
    const memberCounts = this.#memberCounts()
    this.#quietTicks += 1
    const isDue = this.#quietTicks >= QUIET_TICKS && this.#rttsS.length > 0
    if (memberCounts === this.#lastMemberCounts && this.#timedOut === 0 && !isDue) return undefined
    this.#lastMemberCounts = memberCounts
    this.#quietTicks = 0
    const rtts = this.#rttsS.toSorted((one, other) => one - other)
    const medianRttS = rtts[Math.floor((rtts.length - 1) / 2)]
    const parts = [
      memberCounts,
      medianRttS === undefined ? '' : `RTT ${formatDuration(medianRttS)}`,
      rtts.length < 2 ? '' : `max ${formatDuration(rtts.at(-1))}, n = ${rtts.length}`,
      this.#timedOut === 0 ? '' : this.#paint('yellow', `${this.#timedOut} timed out`),
      this.#localHealth === 0 ? '' : `local health ${this.#localHealth}`,
    ]
    this.#rttsS = []
    this.#timedOut = 0
    return joinFitting(parts, '  ', columns)
  }

  #memberCounts(): string {
    const states = [...this.#members.values()]
    const count = (state: MemberState) => states.filter((one) => one === state).length
    const nonAliveCounts = (['suspect', 'dead', 'left'] as const)
      .filter((state) => count(state) > 0)
      .map((state) => `, ${count(state)} ${state}`)
    // The agent itself is a member too.
    return `${plural(count('alive') + 1, 'member')} alive${nonAliveCounts.join('')}`
  }
}
