/** Finds the members that really stopped responding, as opposed to deaths that a faulty reporter caused. */

import { runsOf } from '../../statistics/runs-of.ts'
import { durationOf, type Episode } from '../history/episodes.ts'
import {
  append,
  only,
  overlaps,
  peersIn,
  REFUSALS,
  rangeOf,
  spanOf,
  widened,
} from '../history/events.ts'
import { type History, PROBE_S_MAX } from '../history/history.ts'
import type { Event, Span } from '../model/event.ts'
import { wasSuspected } from './hubs.ts'
import { type Investigation, isFailure } from './investigation.ts'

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

type Streak = { readonly member: string; readonly probes: readonly Event[] }

const PROBES_MIN = 3
/** The accepted probability that random loss causes such a streak anywhere in the input. */
const CHANCE_MAX = 0.01

/**
 * Finds the blackouts, in which every captured or recorded probe to and from a member failed, and adds their failures
 * to `symptoms`. The longest come first, because one member's long blackout makes its peers appear to have short ones.
 */
function takeBlackouts(
  investigation: Investigation,
  symptoms: Map<string, Event[]>,
): Map<string, Span[]> {
  const { history } = investigation
  const blackouts = new Map<string, Span[]>()
  const failedProbes = investigation
    .unexplained('probe:failed')
    .filter(({ traits }) => !traits.isLogged)
  // If successful probes were only sampled, the gaps in the sample would look like blackouts.
  if (failedProbes.length === 0 || history.successWeight > 1) return blackouts
  const streaks = [...new Set(failedProbes.map(({ subject }) => subject))]
    .flatMap((member) => streaksOf(member, history.of(member)))
    .sort((one, other) => other.probes.length - one.probes.length)
  const probes = history.events.filter(({ traits }) => traits.kind === 'probe').length
  const rescuedCount = investigation.unexplained('probe:indirect', 'probe:tcp-only').length
  const inStreaks = new Set(streaks.flatMap((streak) => streak.probes))
  const lossRate =
    (rescuedCount + failedProbes.filter((event) => !inStreaks.has(event)).length) / probes
  for (const { member, probes: streakProbes } of streaks) {
    const unexplainedProbes = streakProbes.filter((event) => investigation.isUnexplained(event))
    const probers = peersIn(
      unexplainedProbes.filter(({ subject }) => subject === member),
      member,
    )
    if (
      unexplainedProbes.length < PROBES_MIN ||
      probers.size < 2 ||
      probes * lossRate ** unexplainedProbes.length > CHANCE_MAX
    )
      continue
    const span = spanOf(streakProbes)
    const pairs = new Set(unexplainedProbes.map(pairOf))
    const events = investigation
      .failuresOf(member, { fromS: span.fromS, toS: span.toS + PROBE_S_MAX })
      .filter(isFailure)
      .filter(
        (event) =>
          event.atS <= span.toS || (event.traits.kind !== 'probe' && pairs.has(pairOf(event))),
      )
    investigation.explain(events)
    for (const event of events) append(symptoms, member, event)
    append(blackouts, member, span)
  }
  return blackouts
}

function streaksOf(member: string, events: readonly Event[]): Streak[] {
  const probes = only(events, 'probe:failed', 'probe:acked', 'probe:indirect', 'probe:tcp-only')
  return runsOf(probes, (earlier, later) => earlier.signal === later.signal)
    .filter((run) => run[0]?.signal === 'probe:failed' && run.length >= PROBES_MIN)
    .map((run) => ({ member, probes: run }))
}

function pairOf({ observer, subject }: Event): string {
  return `${observer} ${subject}`
}
