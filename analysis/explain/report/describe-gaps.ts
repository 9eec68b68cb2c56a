/** Describes the gaps in a diagnosis's input, and what to collect to close them. */

import type { ReportWarning } from '../../documents/document.ts'
import { formatDuration, plural } from '../../formatting/format.ts'
import { hostOf, isLoopback } from '../../readers/member-labels.ts'
import type { Diagnosis, Gap } from '../diagnose.ts'
import { sinceLastElection } from '../elections.ts'
import type { Harmless } from '../harmless.ts'
import { secondsOf } from '../history/events.ts'
import type { Event } from '../model/event.ts'
import { type Unread, withoutEchoes } from '../unread.ts'
import { writersText } from './advice-context.ts'
import { citationOf, countsText, locationText } from './evidence-text.ts'

const OFFSETS_MAX = 3
const LIST_MEMBERS =
  'list the members on each host. Each needs an advertise address of its own, and the others as seeds.'
const COLLECT =
  'Collect logs at info level from several members (Alertmanager: debug), or a capture of the gossip port.'

/** Describes the gaps in the input. Any gap rules out the status "healthy". */
export function describeGaps(diagnosis: Diagnosis): ReportWarning[] {
  return distinct(diagnosis.gaps.flatMap((gap) => describeGap(gap, diagnosis)))
}

/** The gaps, followed by warnings that do not affect the status. */
export function describeWarnings(diagnosis: Diagnosis): ReportWarning[] {
  const { coverage, history } = diagnosis
  const assumptions = diagnosis.findings
    .flatMap(({ member }) => history.namesakeFile(member) ?? [])
    .map((file) => ({
      message: `${file}: the lines do not name their writer, and were read as one member's log`,
      advice: 'If they come from several members, pass one file per member.',
    }))
  const readerWarnings = coverage.flatMap(({ warnings }) => warnings)
  return distinct([
    ...describeGaps(diagnosis),
    ...assumptions,
    ...readerWarnings,
    ...describeClocks(diagnosis),
  ])
}

function describeClocks({ history }: Diagnosis): ReportWarning[] {
  const { clockOffsets, unalignedClocks } = history
  const byOffset = [...Map.groupBy(clockOffsets, ([, offsetS]) => offsetS)]
    .sort(([one], [other]) => Math.abs(other) - Math.abs(one))
    .map(([offsetS, logs]) => {
      const names = writersText(logs.map(([member]) => member).sort(), history)
      return `${names}: ${formatDuration(Math.abs(offsetS))} ${offsetS > 0 ? 'ahead' : 'behind'}`
    })
  const omittedOffsets = byOffset.splice(OFFSETS_MAX).length
  const unaligned = {
    message: `the times in the ${unalignedClocks.length > 1 ? 'logs' : 'log'} of ${writersText(unalignedClocks, history)} could not be aligned with the others, so durations and the order of events may be wrong`,
    advice:
      'Collect logs that cover the same period, with time zones, from hosts with synchronized clocks.',
  }
  const message = `the clocks of the logs differ, and all times were converted to the most common one (${byOffset.join('; ')}${omittedOffsets > 0 ? `; ${plural(omittedOffsets, 'smaller offset')}` : ''})`
  const converted = byOffset.length > 0 ? [{ message, advice: null }] : []
  return unalignedClocks.length > 0 ? [unaligned, ...converted] : converted
}

/** Advice on what to collect. It does not ask for more logs if every member's log is already in the input. */
function collectText({ history, members }: Diagnosis): string {
  return members.length > 1 && members.every((member) => history.writers.has(member))
    ? 'Collect a longer period, at debug level, or a capture of the gossip port.'
    : COLLECT
}

function describeGap(gap: Gap, diagnosis: Diagnosis): ReportWarning | ReportWarning[] {
  const { coverage, history } = diagnosis
  const join = history.events.find(
    ({ signal, traits }) => signal === 'stream:ok' && traits.isLogged,
  )
  switch (gap.kind) {
    case 'blind-spot':
      return coverage
        .flatMap(({ warnings }) => warnings.filter(({ isBlindSpot }) => isBlindSpot))
        .sort((a, b) => Number(b.isHeadline ?? false) - Number(a.isHeadline ?? false))
    case 'fatal':
      return withoutEchoes(diagnosis.unread.groups)
        .filter(({ isFatal }) => isFatal)
        .map((group) => ({
          message: fatalText(group, diagnosis),
          advice: 'Fix this error first, and start the process again.',
        }))
    case 'unrecognized':
      return withoutEchoes(diagnosis.unread.groups)
        .filter(({ isGossip, isFatal }) => isGossip && !isFatal)
        .map(({ count, example }) => ({
          message: `${plural(count, 'unrecognized gossip warning')} (${locationText(example)}): ${example.text}`,
          advice: 'Read these lines; no rule covers them.',
        }))
    case 'dropped':
      return {
        message: `the input is too long: its oldest ${plural(gap.count, 'event')} were ignored`,
        advice: 'Diagnose a shorter time range.',
      }
    case 'unexplained':
      return {
        message: `too little evidence to explain ${countsText(gap.events)}${citationOf(gap.events[0], diagnosis)}`,
        advice: collectText(diagnosis),
      }
    case 'unclear-departures':
      return {
        message: `${plural(gap.events.length, 'departure')} could be either a failure or a graceful leave${citationOf(gap.events[0], diagnosis)}`,
        advice: gap.events.every(({ subject }) => diagnosis.history.writers.has(subject))
          ? 'Check how the member that departed was stopped; its own log does not say.'
          : 'Add the log of the member that departed.',
      }
    case 'unsettled':
      return {
        message: `the log ends too soon after ${countsText(gap.events)} to tell a start or rollout from a lasting fault${citationOf(gap.events[0], diagnosis)}`,
        advice: `${gap.events.some(({ traits }) => traits.kind === 'ring') ? 'Check the ring page, or collect' : 'Collect'} the log again in ten minutes.`,
      }
    case 'leaderless':
      return describeLeaderless(gap.events, diagnosis)
    case 'joining':
      return gap.events.map((attempt) => describeJoining(attempt, diagnosis))
    case 'only-harmless':
      return {
        message: 'these errors are harmless, and say nothing about the health of the cluster',
        advice: null,
      }
    case 'no-gossip':
      return { message: 'no gossip or membership events were found', advice: COLLECT }
    case 'own-seed':
      return {
        message: 'clustering is on, and the only member found nobody but itself through its seeds',
        advice:
          history.profile.transport === 'udp'
            ? `If it should have peers, check that they run, and that ${history.profile.settings.seeds} names them.`
            : `That is normal for a single replica. If there are more, ${diagnosis.history.profile.settings.seeds} must name a headless service that selects them all; pass their logs together.`,
      }
    case 'isolated':
      return {
        message: `nothing shows that ${writersText(gap.writers, history)} reached ${history.writers.size > 1 ? 'the other members' : 'another member; the only join in its log may be its own'}`,
        advice: `If they should be one cluster, ${LIST_MEMBERS}`,
      }
    case 'no-contact':
      return {
        message: `nothing shows that two members reached each other${join ? `; a join may reach only the member itself${citationOf(join, diagnosis)}` : ''}`,
        advice: join
          ? `That is normal for a single member. If there are more, ${LIST_MEMBERS}`
          : COLLECT,
      }
  }
}

function describeLeaderless(errors: readonly Event[], diagnosis: Diagnosis): ReportWarning {
  const evidenceText = (events: readonly Event[]): string => {
    const spanS = diagnosis.clock === 'none' ? 0 : secondsOf(events)
    const duration = spanS >= 1 ? ` over ${formatDuration(spanS)}` : ''
    return `${countsText(events)}${duration}${citationOf(events[0], diagnosis)}`
  }
  const { unanswered, hadLeader } = sinceLastElection(errors, diagnosis.history)
  let message = `the servers had no Raft leader: ${evidenceText(errors)}`
  if (unanswered.length > 0 && hadLeader) {
    const stillOpen = new Set(unanswered)
    const earlier = errors.filter((error) => !stillOpen.has(error))
    message = `the servers elected a Raft leader but lost it, and nothing shows that they elected another: ${evidenceText(unanswered)}`
    if (earlier.length > 0) message += `; before that election, ${evidenceText(earlier)}`
  } else if (unanswered.length > 0) {
    message = `the servers had no Raft leader, and nothing shows that they elected one: ${evidenceText(errors)}`
  }
  return {
    message,
    advice:
      "An election takes seconds, and gossip does not show why one fails. Read the servers' logs for Raft errors, and check that bootstrap_expect servers have joined, that a majority runs, and that they reach each other's RPC port.",
  }
}

function describeJoining(attempt: Event, diagnosis: Diagnosis): ReportWarning {
  const { identities, profile } = diagnosis.history
  const loopback = identities.labelsOf(attempt.observer).map(hostOf).find(isLoopback)
  const collect = 'Collect the log again, with the lines that follow.'
  return {
    message: `the only member has begun to join others, and its log ends before the result${citationOf(attempt, diagnosis)}${loopback ? `; it gossips on ${loopback}, which no other host can reach` : ''}`,
    advice: loopback
      ? `Unless its seeds run on the same host, set ${profile.settings.bind} and ${profile.settings.advertise} to an address that they can reach. ${collect}`
      : collect,
  }
}

export function fatalText({ member, example }: Unread, { history }: Diagnosis): string {
  const isNamed = member !== undefined && history.namesakeFile(member) === undefined
  return `${isNamed ? `the log of ${member}` : 'a log'} ends with a fatal error (${locationText(example)}): ${example.text}`
}

function distinct(warnings: readonly ReportWarning[]): ReportWarning[] {
  return [
    ...new Map(warnings.map(({ message, advice }) => [message, { message, advice }])).values(),
  ]
}

const HARMLESS: Readonly<Record<Harmless['kind'], string>> = {
  startup: 'that passed, as during a start or rollout',
  departure: 'about members that had left or were restarting',
  restart: 'from a restarted member, about its previous process',
  election: 'while the servers elected a leader',
}

/** Log warnings that need no action. */
export function describeHarmless(diagnosis: Diagnosis): string[] {
  const passed = diagnosis.harmless.map(
    ({ kind, events }) =>
      `${countsText(events)} ${HARMLESS[kind]}${citationOf(events[0], diagnosis)}`,
  )
  return [...new Set(diagnosis.coverage.flatMap(({ notes = [] }) => notes)), ...passed]
}
