/** Summarizes a run in one sentence: whether its results are usable, and its most important findings. */

import { formatDurationShort, plural } from '../../formatting/format.ts'
import { healingsOf } from '../../metrics/detection/healings.ts'
import {
  disturbedSuspicions,
  healthyDeaths,
  healthySuspicions,
} from '../../metrics/detection/healthy-members.ts'
import { interruptionsOf } from '../../metrics/detection/interruptions.ts'
import { hasMisconfiguration } from '../../metrics/detection/misconfigurations.ts'
import { MEMBERS_NOT_PROBING } from '../../metrics/detection/passive-members.ts'
import { reportedStates } from '../../metrics/detection/reported-states.ts'
import { describeExits, exitsOf, lastLinesOf } from '../../metrics/member-exits.ts'
import {
  hasNotConverged,
  MEMBERS_STALLED,
  MEMBERS_UNREACHED,
  NOT_FORMED,
  PACKETS_UNOBSERVED,
} from '../../metrics/record-warnings.ts'
import { rateText } from '../../metrics/updates.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { asSentence, type Verdict } from '../document.ts'
import { healingSentence, interruptionSentences } from './interruption-text.ts'
import { recoveryOf } from './recovery.ts'
import { updateClauses } from './update-blocks.ts'

export function verdictOf(record: RunRecord): Verdict {
  const exits = exitsOf(record)
  const problems = exits.length === 0 ? [] : [describeExits(exits, record.config.nodes)]
  const quote = exits.length > 0 && { quote: lastLinesOf(exits) }
  if (record.warnings.some(({ code }) => code === NOT_FORMED)) {
    problems.push('the cluster did not form, so nothing was measured')
    return { tone: 'bad', text: `${asSentence(problems.join('; '))}.`, ...quote }
  }
  const { outcome, detection } = record
  const reported = reportedStates(record)
  const { sent, skipped, timedOut } = record.probes
  const [suspicions, deaths] = [healthySuspicions(record), healthyDeaths(record)]
  const faultyMemberSuspicions = disturbedSuspicions(record)
  const died = record.perAgent.filter((agent) => agent.outcome === 'died').length
  const missed = detection.filter((crash) => crash.allDeadS === null).length
  if (outcome === 'failed') problems.push('the run failed')
  if (outcome === 'interrupted') {
    const wasKilled = record.warnings.some(({ code }) => code === 'run-recovered')
    problems.push(
      wasKilled ? 'the run was killed: results are incomplete' : 'the run was interrupted',
    )
  }
  if (died > 0 && exits.length === 0) problems.push(`${plural(died, 'agent')} exited unexpectedly`)
  problems.push(
    ...record.warnings.filter(({ code }) => code === MEMBERS_STALLED).map(({ message }) => message),
  )
  if (sent !== null && skipped !== null && skipped > sent) {
    problems.push('most probes could not be sent in time')
  }
  if (missed > 0 && reported.membership)
    problems.push(`${plural(missed, 'crash', 'crashes')} not detected by every survivor`)
  if (deaths !== null && deaths > 0) {
    problems.push(`healthy members declared dead ${plural(deaths, 'time')}`)
  }

  const recovery = reported.membership ? recoveryOf(record) : { bad: [], care: [] }
  const updates = updateClauses(record)
  problems.push(...recovery.bad, ...updates.bad)

  const missedThresholds = record.thresholds.filter(({ isMet }) => !isMet).length
  if (missedThresholds > 0) {
    problems.push(`${missedThresholds} of ${plural(record.thresholds.length, 'threshold')} missed`)
  }

  const concerns = [...updates.attention, ...recovery.care]
  if (record.traffic?.packetsPerMemberPerSecond === 0 && problems.length === 0)
    concerns.push('no member sent a packet during the measurement')
  if (hasMisconfiguration(record.faults)) concerns.push('a misconfiguration was injected')
  if (record.warnings.some(({ code }) => code === MEMBERS_UNREACHED)) {
    concerns.push('pauses, crashes, CPU and memory metrics may have missed the gossiping process')
  } else if (!reported.membership) {
    concerns.push('failure detection is unknown: the implementation reported no member states')
  } else if (
    !reported.failures &&
    record.faults.some(({ kind }) => kind !== 'join' && kind !== 'died')
  ) {
    concerns.push(
      'no member was ever reported as suspect or dead: check that the implementation reports these states',
    )
  }
  const notProbing = record.warnings.find(({ code }) => code === MEMBERS_NOT_PROBING)
  if (notProbing !== undefined) concerns.push(notProbing.message)
  if (hasNotConverged(record)) concerns.push('not every member saw every other one alive')
  if (record.warnings.some(({ code }) => code === 'unreadable-events')) {
    concerns.push('some member output could not be parsed')
  }
  if (record.warnings.some(({ code }) => code === PACKETS_UNOBSERVED)) {
    concerns.push('the packet observer missed packets')
  }
  if (suspicions !== null && suspicions > 0) {
    concerns.push(`healthy members suspected ${plural(suspicions, 'time')}`)
  }
  if (faultyMemberSuspicions > 0) {
    concerns.push(
      `members with an injected fault suspected ${plural(faultyMemberSuspicions, 'time')}`,
    )
  }
  // Probes to a crashed member are expected to time out, but in a healthy cluster none should.
  if (timedOut !== null && timedOut > 0 && record.faults.length === 0) {
    concerns.push(`${plural(timedOut, 'probe')} timed out`)
  }

  // Claim a good result only for states that the implementation reports.
  const goodNews = [...updates.good]
  if (detection.length > 0 && missed === 0) {
    goodNews.push(`${allCrashesText(detection.length)} detected by every survivor`)
  }
  if (suspicions === 0 && reported.suspicions) goodNews.push('no false positives')
  else if (deaths === 0 && !reported.suspicions)
    goodNews.push(
      record.implementation.suspectReports === 'expected'
        ? 'no healthy member reported dead (patterns.suspect never matched)'
        : 'no healthy member reported dead (suspicions unknown)',
    )
  const isPartial = record.warnings.some(({ code }) => code === 'cycles-partial')
  if (timedOut === 0 && sent !== null && sent > 0 && !isPartial)
    goodNews.push('every probe answered')

  const interruptions = interruptionsOf(record)
  const healings =
    detection.length === 0 && reported.failures ? healingsOf(record.faults) : undefined
  const faultSummary = [
    ...(interruptions === undefined ? [] : interruptionSentences(interruptions)),
    ...(healings?.agreedAfterS === undefined || healings.never > 0
      ? []
      : [healingSentence(healings)]),
  ]

  const tone = problems.length > 0 ? 'bad' : concerns.length > 0 ? 'attention' : 'good'
  const clauses = [...faultSummary, ...problems, ...concerns, ...(tone === 'bad' ? [] : goodNews)]
  return { tone, text: `${asSentence(clauses.join('; ') || 'nothing was measured')}.`, ...quote }
}

/** The run's title: `4 swimbench agents, steady, 30 s, preset default`, or `8 members of serf 0.9.4, crash, …`. */
export function subjectOf({
  config,
  durationS,
  implementation,
  world,
  updates,
}: RunRecord): string {
  const { name, version } = implementation
  const agents =
    name === 'swimbench'
      ? plural(
          config.nodes,
          world === 'simulated' ? 'simulated swimbench agent' : 'swimbench agent',
        )
      : `${plural(config.nodes, world === 'simulated' ? 'simulated member' : 'member')} of ${name}${version === null ? '' : ` ${version}`}`
  const preset = config.preset === null ? '' : `, preset ${config.preset}`
  const load = updates === undefined ? '' : `${rateText(updates.rate)}, `
  return `${agents}, ${config.scenario}, ${load}${formatDurationShort(durationS)}${preset}`
}

function allCrashesText(crashes: number): string {
  return crashes === 1 ? 'the crash was' : crashes === 2 ? 'both crashes' : `all ${crashes} crashes`
}
