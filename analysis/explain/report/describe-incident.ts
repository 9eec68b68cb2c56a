/** Describes an incident: its summary, status and evidence, and how to confirm and fix it. */

import { formatDuration } from '../../formatting/format.ts'
import type { Diagnosis } from '../diagnose.ts'
import { byTime } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import { type Incident, isShallow, type Problem } from '../model/problem.ts'
import { writersText, writerText } from './advice-context.ts'
import { describeProblem, groupTitle, type ProblemText } from './describe-problem.ts'
import { citationOf, countsText } from './evidence-text.ts'
import { spanText } from './time-text.ts'

export function describeIncident(incident: Incident, diagnosis: Diagnosis): ProblemText {
  const { scope, findings: problems, members, isCertain, fromS } = incident
  const first = problems[0] as Problem
  if (scope.kind !== 'group' || first.member === undefined) return describeProblem(first, diagnosis)
  // The advice uses the first member as an example for the whole group.
  const crashLoopCount = problems.filter(({ variant }) => variant === 'crash-loop').length
  const variant = isShallow(first.cause) || first.variant === 'node-id' ? first.variant : undefined
  const example = describeProblem(
    crashLoopCount > 0
      ? { ...first, variant: 'crash-loop', candidates: [] }
      : { ...first, variant },
    diagnosis,
  )
  // A single member's summary includes its number of deaths. That varies within a group, so the group has its own
  // summary.
  const flappingSummary =
    crashLoopCount === 0
      ? 'flapping; each was declared dead repeatedly, and back in between'
      : `flapping; the process was down repeatedly, and restarted in between${crashLoopCount < problems.length ? ` (shown for ${crashLoopCount} of them)` : ''}`
  // One line reports both members that share a node ID.
  const lineOf = (event: Event) => `${event.atS} ${citationOf(event, diagnosis) || event.id}`
  const all = evidenceOf(incident)
  const evidence =
    variant === 'node-id' ? [...new Map(all.map((one) => [lineOf(one), one])).values()] : all
  const lastStartS = problems.reduce((last, one) => Math.max(last, one.fromS), fromS)
  const when = spanText(fromS, lastStartS, diagnosis)
  const isOutage = first.cause === 'down' || first.cause === 'unreachable'
  const sharedLocations = scope.places.map(({ kind, name }) => `${kind} ${name}`).join(', ')
  const isSequential = problems.some(
    ({ endedAtS }) => endedAtS !== undefined && endedAtS < lastStartS,
  )
  const timing = isSequential ? 'one after the other' : 'together'
  const outageText = {
    summary:
      first.cause === 'down'
        ? `their processes went down ${timing}`
        : `became unreachable ${timing}, without leaving`,
    confirm: `look for one event that hit ${sharedLocations || 'all their hosts'} at that time: a scale-in, a preemption, a rollout or a network change`,
    hasOneFix: true,
    fix: 'if their hosts were stopped, start or replace them, and have members leave gracefully next time; if they still run, restore their network',
  }
  const text = isOutage
    ? { ...example, ...outageText }
    : { ...example, summary: first.cause === 'flapping' ? flappingSummary : example.summary }
  return {
    ...text,
    text: `${groupTitle(
      members.map((one) => writerText(one, diagnosis.history)),
      scope.places,
    )}: ${text.summary}${isCertain ? '' : ' (unconfirmed)'}`,
    evidence: `${countsText(evidence)}${when && `; the first for each member ${when}`}`,
  }
}

/** The evidence of all the incident's problems, in time order. */
export function evidenceOf({ findings: problems }: Incident): readonly Event[] {
  const [first, ...others] = problems
  if (others.length === 0) return first?.evidence ?? []
  return [...new Set(problems.flatMap(({ evidence }) => evidence))].sort(byTime)
}

/** `since …, last seen …` or `resolved …`; empty without timestamps. */
export function statusText(incident: Incident, diagnosis: Diagnosis): string {
  if (diagnosis.clock === 'none') return ''
  const { fromS, endedAtS, isOngoing, findings: problems } = incident
  const undated = undatedFailureText(incident, diagnosis)
  const seen =
    undated ??
    spanText(fromS, lastSeenS(incident, diagnosis), diagnosis).replace(
      /^from (.*) to/,
      'since $1, last seen',
    )
  if (endedAtS === undefined)
    return `${seen}; ${isOngoing ? 'the input shows no lasting recovery' : 'it stopped, but nothing shows a recovery'}`
  const duration =
    endedAtS > fromS
      ? `lasted ${undated ? 'at least ' : ''}${formatDuration(endedAtS - fromS)},`
      : 'seen'
  return `resolved${citationOf(problems[0]?.recovery, diagnosis)}; ${duration} ${spanText(fromS, endedAtS, diagnosis)}`
}

/** For a member whose failure is known only from later lines, such as attempts to reconnect to it. */
function undatedFailureText(incident: Incident, diagnosis: Diagnosis): string | undefined {
  const [first] = evidenceOf(incident)
  if (first === undefined || !isRestated(first) || first.atS > incident.fromS) return undefined
  return `failed at an unknown earlier time, and still counted as failed ${spanText(first.atS, lastSeenS(incident, diagnosis), diagnosis)}`
}

/** The time of the last symptom. Of the lines that restate a failure, only the first is evidence, and its episode has the last. */
export function lastSeenS(incident: Incident, { episodes }: Diagnosis): number {
  const restated = new Set(evidenceOf(incident).filter(isRestated))
  return episodes
    .filter(({ death }) => death !== undefined && restated.has(death))
    .reduce((last, { toS }) => Math.max(last, toS), incident.toS)
}

function isRestated({ traits }: Event): boolean {
  return traits.kind === 'membership' && traits.isRestated === true
}

/** Names the affected members briefly. */
export function affectedText(
  { scope, members, findings: problems }: Incident,
  { history }: Diagnosis,
): string {
  if (scope.kind === 'cluster') return 'whole cluster'
  if (scope.kind === 'group') return writersText(members, history)
  const otherEnd = problems[0]?.otherEnd
  return `${scope.member ?? 'unidentified'}${otherEnd ? ` or ${otherEnd}` : ''}`
}
