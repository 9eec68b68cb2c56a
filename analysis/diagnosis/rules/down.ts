/** The process is gone: its port is closed, it logged a shutdown, or it came back as a new process. */
import { isRestart } from '../history/episodes.ts'
import { byTime, only, REFUSALS, spanOf } from '../history/events.ts'
import type { Rule } from './rule.ts'

export const down: Rule = {
  cause: 'down',
  classify({ member, history, inbound, outages, isCorroborated }) {
    if (outages.length === 0 && only(inbound, 'suspicion').length === 0) return undefined
    const { fromS, toS } = spanOf(inbound)
    const untilS = Math.max(toS, outages.at(-1)?.end?.atS ?? toS) + (outages.length > 0 ? 2 : 5)
    const restarts = history
      .of(member, { fromS, toS: untilS })
      .filter((event) => isRestart(event) && (event.subject || event.observer) === member)
    const shutdowns = only(history.of(member, { fromS: fromS - 10, toS: fromS }), 'stopping')
    const proof = only(inbound, ...REFUSALS).concat(restarts, shutdowns)
    if (proof.length === 0) return undefined
    const evidence = [...new Set(proof.concat(inbound))].sort(byTime)
    return { isCertain: isCorroborated || outages.length > 0, evidence }
  },
}
