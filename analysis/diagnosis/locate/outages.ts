/** Separates real outages from deaths that a faulty reporter caused. */
import { durationOf, type Episode } from '../history/episodes.ts'
import { append, only, peersIn, REFUSALS, widened } from '../history/events.ts'
import type { Event, Span } from '../model/event.ts'
import { type Investigation, isFailure } from './investigation.ts'

/** In probe intervals: how long before the first suspicion probes may have begun to fail. */
const LEAD = 10
/** In probe intervals: how far around a death the reporter's other failures are considered. */
const CONTEXT = 15
/** Bounds the work for an episode with thousands of reporters. */
const REPORTERS_MAX = 4

export type Outages = {
  readonly episodes: Map<string, Episode[]>
  readonly symptoms: Map<string, Event[]>
}

/** Explains the failures of each member that was really silent. The best supported deaths go first. */
export function takeOutages(investigation: Investigation): Outages {
  const outages: Outages = { episodes: new Map(), symptoms: new Map() }
  const support = (one: Episode): number => Math.max(one.suspicions.length, one.confirmations + 1)
  const fatal = investigation.episodes
    .filter(({ death }) => death !== undefined && investigation.isOpen(death))
    .sort((one, other) => support(other) - support(one))
  const accept = (episode: Episode, span: Span, isOutbound: boolean): void => {
    const { member } = episode
    const failures = investigation.failuresOf(member, span)
    const own = isOutbound ? failures : failures.filter(({ subject }) => subject === member)
    investigation.explain(own)
    for (const event of own) append(outages.symptoms, member, event)
  }
  for (const episode of fatal) {
    const death = episode.death as Event
    if (!isRealOutage(episode, death, investigation)) continue
    const duration = durationOf(episode)
    const leadS = LEAD * investigation.history.probeIntervalS(death)
    append(outages.episodes, episode.member, episode)
    accept(episode, widened(duration, leadS), false)
    accept(episode, widened(duration, 2), true)
  }
  return outages
}

function isRealOutage(episode: Episode, death: Event, investigation: Investigation): boolean {
  const { member, fromS, suspicions, end, confirmations } = episode
  const { history } = investigation
  if (end !== undefined && end.atS < death.atS) return false
  const silence = { fromS, toS: death.atS }
  const refusals = only(history.of(member, widened(silence, 2)), ...REFUSALS)
  if (refusals.some(({ subject }) => subject === member)) return true
  const answers = only(history.of(member, silence), 'probe:acked', 'probe:indirect')
  if (answers.length > 1) return false
  // The failures of an earlier outage's aftermath already belong to this member.
  if (!investigation.isOpen(death)) return true
  const open = suspicions.filter((event) => investigation.isOpen(event))
  const wasAlive = end !== undefined && end.atS - death.atS <= 1
  if (open.length === 0 && suspicions.length > 0) return confirmations > 0 && end === undefined
  if (!wasAlive && (confirmations > 0 || open.length > 1)) return true
  const context = widened(silence, CONTEXT * history.probeIntervalS(death))
  const reporters = open.length > 0 ? open.slice(0, REPORTERS_MAX) : [death]
  return reporters.some(({ observer }) => isReliable(observer, member, context, investigation))
}

/** Whether the reporter was getting along with its other peers. */
function isReliable(
  reporter: string,
  member: string,
  span: Span,
  investigation: Investigation,
): boolean {
  const { members, hasRoster } = investigation.history
  const others = peersIn(investigation.failuresOf(reporter, span).filter(isFailure), reporter)
  others.delete(member)
  return others.size < (hasRoster && members.size === 3 ? 1 : 2)
}
