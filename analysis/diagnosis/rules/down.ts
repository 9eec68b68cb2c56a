/** The process is gone: its port is closed, it logged a shutdown, or it came back as a new process. */
import { isRestart } from '../history/episodes.ts'
import { byTime, only, REFUSALS, spanOf } from '../history/events.ts'
import type { Rule } from './rule.ts'

/**
 * How soon a restart must be seen to explain the failures. After an outage, the new process is announced almost at
 * once. After only a suspicion, it must be back within a suspicion timeout.
 */
const [RESTART_AFTER_OUTAGE_S, RESTART_AFTER_SUSPICION_S] = [2, 5]
/**
 * How far before the first failure to look for a shutdown. Peers notice one within a few probe intervals, so an earlier
 * shutdown must have been followed by a start.
 */
const SHUTDOWN_S = 10

export const down: Rule = {
  cause: 'down',
  classify({ member, history, inbound, outages, isCorroborated }) {
    if (outages.length === 0 && only(inbound, 'suspicion').length === 0) return undefined
    const { fromS, toS } = spanOf(inbound)
    const untilS =
      Math.max(toS, outages.at(-1)?.end?.atS ?? toS) +
      (outages.length > 0 ? RESTART_AFTER_OUTAGE_S : RESTART_AFTER_SUSPICION_S)
    const restarts = history
      .of(member, { fromS, toS: untilS })
      .filter((event) => isRestart(event) && (event.subject || event.observer) === member)
    const shutdowns = only(
      history.of(member, { fromS: fromS - SHUTDOWN_S, toS: fromS }),
      'stopping',
    )
    // Raft listens in the same process, and dials far more often than gossip does.
    const raftRefusals = history
      .of(member, { fromS: fromS - SHUTDOWN_S, toS: untilS + SHUTDOWN_S })
      .filter(
        ({ subject, traits }) =>
          subject === member && traits.kind === 'raft-peer' && traits.isRefused,
      )
    const proof = only(inbound, ...REFUSALS).concat(restarts, shutdowns, raftRefusals)
    if (proof.length === 0) return undefined
    const evidence = [...new Set(proof.concat(inbound))].sort(byTime)
    return { isCertain: isCorroborated || outages.length > 0, evidence }
  },
}
