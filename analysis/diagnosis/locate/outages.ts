/** Separates real outages from deaths that a faulty reporter caused. */
import { durationOf, type Episode } from '../history/episodes.ts'
import { append, only, overlaps, peersIn, REFUSALS, rangeOf, widened } from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event, Span } from '../model/event.ts'
import { takeBlackouts } from './blackouts.ts'
import { wasSuspected } from './hubs.ts'
import type { Investigation } from './investigation.ts'

/** In probe intervals: how long before the first suspicion probes may have begun to fail. */
const LEAD_INTERVALS = 10
/** In probe intervals: how far around a death the reporter's other failures are considered. */
const CONTEXT_INTERVALS = 15
/** A running member learns of its own death at the next state sync, at the latest. */
export const BRIEF_S = 30
/** Bounds the work for an episode with thousands of reporters. */
const REPORTERS_MAX = 4

export type Outages = {
  readonly episodes: Map<string, Episode[]>
  readonly symptoms: Map<string, Event[]>
  readonly blackouts: Map<string, Span[]>
}

/**
 * Attributes failures to each member that really stopped responding, and marks them as explained. Deaths with the most
 * reporters or confirmations are processed first.
 */
export function takeOutages(investigation: Investigation): Outages {
  const symptoms = new Map<string, Event[]>()
  const blackouts = takeBlackouts(investigation, symptoms)
  const outages: Outages = { episodes: new Map(), symptoms, blackouts }
  const support = (episode: Episode): number =>
    Math.max(episode.suspicions.length, episode.confirmations + 1)
  const fatalEpisodes = investigation.episodes
    .filter(({ death }) => death !== undefined && investigation.isUnexplained(death))
    .sort((one, other) => support(other) - support(one))
  const attributeFailures = (episode: Episode, span: Span, isOutbound: boolean): void => {
    const { member } = episode
    const failures = investigation.failuresOf(member, span)
    const memberFailures = isOutbound
      ? failures
      : failures.filter(({ subject }) => subject === member)
    investigation.explain(memberFailures)
    for (const event of memberFailures) append(outages.symptoms, member, event)
  }
  for (const episode of fatalEpisodes) {
    const death = episode.death as Event
    const isInBlackout = blackouts
      .get(episode.member)
      ?.some((span) => overlaps(span, { fromS: episode.fromS - 2, toS: death.atS }))
    if (!isInBlackout && !isRealOutage(episode, death, investigation)) continue
    const duration = durationOf(episode)
    const leadS = LEAD_INTERVALS * investigation.history.probeIntervalS(death)
    append(outages.episodes, episode.member, episode)
    attributeFailures(episode, widened(duration, leadS), false)
    attributeFailures(episode, widened(duration, 2), true)
  }
  return outages
}

function isRealOutage(episode: Episode, death: Event, investigation: Investigation): boolean {
  const { member, fromS, suspicions, end, confirmations } = episode
  const { history } = investigation
  if (end !== undefined && end.atS < death.atS) return false
  const silence = { fromS, toS: death.atS }
  if (only(history.about(member, widened(silence, 2)), ...REFUSALS).length > 0) return true
  const answers = only(history.of(member, silence), 'probe:acked', 'probe:indirect')
  if (answers.length > 1) return false
  // The death was already attributed to this member, as part of the aftermath of an earlier outage.
  if (!investigation.isUnexplained(death)) return true
  if (remainsDeadInSeveralLogs(episode, death, history)) return true
  const unexplainedSuspicions = suspicions.filter((event) => investigation.isUnexplained(event))
  const wasAlive = end !== undefined && end.atS - death.atS <= 1
  if (unexplainedSuspicions.length === 0 && suspicions.length > 0)
    return confirmations > 0 && end === undefined
  if (!wasAlive && (confirmations > 0 || unexplainedSuspicions.length > 1)) return true
  const context = widened(silence, CONTEXT_INTERVALS * history.probeIntervalS(death))
  if (hasLostAllPeers(death, history)) return false
  // The death arrived by gossip, so the observer still receives from its peers.
  const isGossiped = death.traits.isLogged && !episode.hasTimeout
  if (isGossiped && !wasAlive && (history.hasRoster || end !== undefined)) return true
  const reporters =
    unexplainedSuspicions.length > 0 ? unexplainedSuspicions.slice(0, REPORTERS_MAX) : [death]
  return reporters.some(({ observer }) => !investigation.failsWithOthers(observer, member, context))
}

/**
 * Whether several logs report the death and the member does not refute it. The outage is then real even if the first
 * reporter was faulty.
 */
function remainsDeadInSeveralLogs(episode: Episode, death: Event, history: History): boolean {
  const untilS = Math.min(durationOf(episode).toS, history.span.toS)
  if (untilS - death.atS <= BRIEF_S) return false
  const soonAfter = history.about(episode.member, { fromS: death.atS, toS: death.atS + BRIEF_S })
  const reports = only(soonAfter, death.signal).filter(({ traits }) => traits.isLogged)
  return peersIn(reports, episode.member).size > 1
}

/** Whether the observer of a death saw all its other peers die too. It is then most likely the one that is cut off. */
export function hasLostAllPeers(death: Event, history: History): boolean {
  const { observer, atS } = death
  const peers = history.members.size - 1
  if (peers < 2) return false
  const span = widened({ fromS: atS, toS: atS }, CONTEXT_INTERVALS * history.probeIntervalS(death))
  const [from, to] = rangeOf(history.of(observer), span)
  if (to - from < peers) return false
  if (peers < 4 && !history.hasRoster && !wasSuspected(observer, span, history)) return false
  const deaths = only(history.by(observer, span), 'membership:dead', 'membership:gone')
  return peersIn(deaths, observer).size === peers
}
