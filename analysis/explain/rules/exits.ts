/** The rules for a member that goes away: once, or again and again. */

import { withoutRandomSuffix } from '../../readers/member-labels.ts'
import { isRestart } from '../history/episodes.ts'
import { burstsOf, byTime, during, only, REFUSALS, spanOf } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import { RECURRENCE_S } from '../periods.ts'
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

/** The process is gone: its port is closed, it logged a shutdown, or it came back as a new process. */
export const down: Rule = {
  cause: 'down',
  classify({ member, history, inbound, outages, isCorroborated }) {
    if (outages.length === 0 && only(inbound, 'suspicion').length === 0)
      return refusesProbes(inbound) ? { isCertain: false, evidence: inbound } : undefined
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
      .about(member, { fromS: fromS - SHUTDOWN_S, toS: untilS + SHUTDOWN_S })
      .filter(({ traits }) => traits.kind === 'raft-peer' && traits.isRefused)
    const proof = only(inbound, ...REFUSALS).concat(restarts, shutdowns, raftRefusals)
    if (proof.length === 0) return undefined
    const evidence = [...new Set(proof.concat(inbound))].sort(byTime)
    return { isCertain: isCorroborated || outages.length > 0, evidence }
  },
}

/** A probe or two may be under way when a member leaves gracefully. */
const REFUSED_PROBES_MIN = 3
/** A fallback ping follows its UDP ping by the probe timeout, which is 3 s in memberlist's WAN profile. */
const FALLBACK_S_MAX = 3.5

/**
 * Whether several peers find the UDP port closed, and then the TCP port, as a ping and its fallback do. Headers show
 * this even in a capture whose snap length has cut off every suspicion.
 */
function refusesProbes(inbound: readonly Event[]): boolean {
  const closedPorts = only(inbound, 'port-closed')
  const fallbacks = only(inbound, 'stream:refused').filter(({ observer, atS }) =>
    during(closedPorts, { fromS: atS - FALLBACK_S_MAX, toS: atS }).some(
      (event) => event.observer === observer,
    ),
  )
  const probers = new Set(fallbacks.map(({ observer }) => observer))
  return fallbacks.length >= REFUSED_PROBES_MIN && probers.size > 1
}

/** Flapping takes at least this many returns. A single return is just an outage that ended. */
const RETURNS_MIN = 2
/**
 * This many graceful restarts in a row are more than maintenance needs, and suggest, for example, a failing liveness
 * probe.
 */
const LEAVES_MIN = 5
/** "Started" lines within this time of each other belong to the same start. */
const SAME_START_S = 2

/** Starts in a member's own log that follow another start without a shutdown. */
function uncleanRestarts(events: readonly Event[]): Event[] {
  return only(events, 'started', 'stopping').filter(({ signal, atS }, index, all) => {
    const before = all[index - 1]
    return signal === 'started' && before?.signal === 'started' && atS - before.atS > SAME_START_S
  })
}

/** The first report of each leave, if the member keeps leaving and rejoining. */
function repeatedLeaves(events: readonly Event[]): Event[] {
  const changes = only(events, 'membership:left', 'membership:alive').filter(
    ({ traits }) => traits.isLogged,
  )
  // Reports of different observers interleave, so only one is followed.
  const observer = only(changes, 'membership:left')[0]?.observer
  const leaves = changes
    .filter((change) => change.observer === observer)
    .filter(({ signal }, at, all) => signal === 'membership:left' && all[at - 1]?.signal !== signal)
  return burstsOf(leaves, RECURRENCE_S)
    .filter(({ length }) => length >= LEAVES_MIN)
    .flat()
}

/** A member is repeatedly declared dead and returns, with no evidence of a deeper cause. */
export const flapping: Rule = {
  cause: 'flapping',
  detect({ history, episodes }) {
    const declaredDead = new Set(episodes.flatMap(({ member, death }) => (death ? member : [])))
    return [...new Set([...history.writers, ...history.members])]
      .filter((member) => !declaredDead.has(member))
      .flatMap((member) => {
        const crashes = burstsOf(uncleanRestarts(history.of(member)), RECURRENCE_S)
          .filter(({ length }) => length > RETURNS_MIN)
          .flat()
        const evidence = crashes.length > 0 ? crashes : repeatedLeaves(history.about(member))
        return evidence.length === 0
          ? []
          : ({ member, evidence, symptoms: [], variant: 'crash-loop', isCertain: false } as const)
      })
  },
  classify({ outages, history, isCorroborated }) {
    const returns = outages.length - (outages.at(-1)?.end === undefined ? 1 : 0)
    if (returns < RETURNS_MIN) return undefined
    // If the product generates a new name at each start, deaths under different names also prove restarts.
    const names = new Set(
      outages
        .map(({ death, first }) => history.original(death ?? first).subject)
        .filter((name) => withoutRandomSuffix(name) !== name),
    )
    const restarts = Math.max(
      names.size - 1,
      outages.filter(({ end }) => end !== undefined && isRestart(end)).length,
    )
    return {
      isCertain: isCorroborated,
      variant: restarts >= RETURNS_MIN ? 'crash-loop' : undefined,
      evidence: outages.flatMap(({ death }) => death ?? []),
    }
  },
}
