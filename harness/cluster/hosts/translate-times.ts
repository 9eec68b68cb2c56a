/** Puts the times of a contract line, which are of the clock of the member's host, onto another clock. */
import type { AgentEvent } from '../../../agent/contract.ts'

/**
 * Undefined for what cannot be said on another clock: when a ping was answered is only of use beside the times of who
 * sent it, and two clocks are never as exact.
 */
export function translateTimes(
  event: AgentEvent,
  translate: (timeNs: number) => number,
): AgentEvent | undefined {
  const timeNs = translate(event.timeNs)
  switch (event.event) {
    case 'answers':
      return undefined
    case 'members':
      return {
        ...event,
        timeNs,
        rows: event.rows.map(([atNs, ...rest]) => [translate(atNs), ...rest]),
      }
    case 'suspicion':
      return { ...event, timeNs, startedNs: translate(event.startedNs) }
    case 'probes': {
      const { arrivals, ...same } = event
      return {
        ...same,
        timeNs,
        rows: event.rows.map(([cycle, target, intendedNs, sentNs, ackNs, outcome]) => {
          const ack = ackNs === null ? null : translate(ackNs)
          return [cycle, target, translate(intendedNs), translate(sentNs), ack, outcome]
        }),
      }
    }
    default:
      return { ...event, timeNs }
  }
}
