/** Summarizes the evidence for a problem in one sentence: the observers, the symptom and its count. */

import { plural } from '../../formatting/format.ts'
import type { Diagnosis } from '../diagnose.ts'
import { hasPurpose, peersIn } from '../history/events.ts'
import type { Event, Signal } from '../model/event.ts'
import type { Problem } from '../model/problem.ts'
import { writersText } from './advice-context.ts'
import { countsText } from './evidence-text.ts'

/** For each signal, the phrase for what an observer experienced with `peer`. */
const PREDICATES: Partial<Record<Signal, (peer: string) => string>> = {
  suspicion: (peer) => `suspected ${peer}`,
  'probe:tcp-only': (peer) => `reached ${peer} only over TCP`,
  'probe:indirect': (peer) => `reached ${peer} only through other members`,
  'probe:no-direct-ack': (peer) => `got no direct ack from ${peer} in time`,
  'probe:failed': (peer) => `got no ack from ${peer} in time`,
  'stream:refused': (peer) => `had connections refused by ${peer}`,
  'stream:no-route': (peer) => `had no route to ${peer}`,
  'stream:connect-timeout': (peer) => `timed out connecting to ${peer}`,
  'stream:stalled': (peer) => `connected to ${peer} and then timed out`,
  'rejection:key': (peer) => `had encryption errors with ${peer}`,
}

/** Returns a sentence such as `3 of 3 peers reached it only over TCP, 78 times`. */
export function evidenceSummary({ member, evidence }: Problem, diagnosis: Diagnosis): string {
  const traits = evidence[0]?.traits
  if (traits?.kind === 'rejection' && traits.total !== undefined)
    return `members rejected ${plural(traits.total, 'connection')} with a wrong key during the run; this member was outside the cluster`
  const pairEvents = evidence.filter(isDescribable)
  const inbound = pairEvents.filter(({ subject }) => subject === member)
  const outbound = pairEvents.filter(({ observer }) => observer === member)
  const isInbound = inbound.length * 2 >= outbound.length
  const bySignal = Map.groupBy(isInbound ? inbound : outbound, ({ signal }) => signal)
  const [dominantEvents = []] = [...bySignal.values()].sort(
    (one, other) => other.length - one.length,
  )
  const predicate = dominantEvents[0] && predicateOf(dominantEvents[0])
  if (predicate === undefined) {
    const observers = [...new Set(evidence.map(({ observer }) => observer))].filter(Boolean).sort()
    const names = writersText(observers, diagnosis.history)
    return countsText(evidence) + (names && ` at ${names}`)
  }
  const peers = peersText([...peersIn(dominantEvents, member)].sort(), member, diagnosis)
  const sentence = isInbound ? `${peers} ${predicate('it')}` : `it ${predicate(peers)}`
  const otherEvidence = evidence.filter(({ signal }) => signal !== dominantEvents[0]?.signal)
  const times = dominantEvents.length === 1 ? 'once' : plural(dominantEvents.length, 'time')
  return `${sentence}, ${times}${otherEvidence.length > 0 ? ` (also ${countsText(otherEvidence)})` : ''}`
}

function predicateOf({ signal, traits }: Event): ((peer: string) => string) | undefined {
  // memberlist logs "Suspect …" after each failed probe, so these lines outnumber the suspicions.
  return PREDICATES[traits.kind === 'suspicion' && traits.isLogged ? 'probe:failed' : signal]
}

function isDescribable(event: Event): boolean {
  const isLink = peersIn([event], undefined).size === 2 && !hasPurpose(event, 'inbound')
  return isLink && event.signal in PREDICATES
}

/** `3 of 4 peers` if the input covers every peer. Otherwise a share would mislead, so the peers are named. */
function peersText(
  peers: readonly string[],
  member: string | undefined,
  { members, history }: Diagnosis,
): string {
  const allPeers = new Set([...members, ...peers].filter((one) => one !== member))
  const isCovered = allPeers.size === peers.length || history.writers.size >= members.length
  return peers.length > 1 && history.hasRoster && isCovered
    ? `${peers.length} of ${allPeers.size} peers`
    : writersText(peers, history)
}
