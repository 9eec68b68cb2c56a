/** Summarizes a run in one sentence: whether its results are usable, and its most important findings. */

import { formatDurationShort, plural } from '../../formatting/format.ts'
import { isCrashKind } from '../../judgement/failures/failure.ts'
import { failuresOf } from '../../judgement/failures/failures-of.ts'
import { errorLinesOf } from '../../judgement/failures/reported-failures.ts'
import { findingOf } from '../../judgement/findings/assess-run.ts'
import { standingFindings } from '../../judgement/findings/use-of-run.ts'
import { decide, headlineOf } from '../../judgement/verdicts/decide.ts'
import { runQuestion } from '../../judgement/verdicts/run.ts'
import { detectionTimes, watchedS } from '../../metrics/detection/detection-times.ts'
import { healingsOf } from '../../metrics/detection/healings.ts'
import { healthyDeaths, healthySuspicions } from '../../metrics/detection/healthy-members.ts'
import { interruptionsOf } from '../../metrics/detection/interruptions.ts'
import { reportedStates } from '../../metrics/detection/reported-states.ts'
import { rateText, updateProblems } from '../../metrics/updates.ts'
import type { Decision } from '../../records/decision.ts'
import type { Effect } from '../../records/findings/declaration.ts'
import { effectOf } from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { asSentence, type VerdictBlock } from '../document.ts'
import { costClauses } from './cost-numbers.ts'
import { healingSentence, interruptionSentences } from './interruption-text.ts'
import { isSaidByPace, paceSentences } from './pace-verdict.ts'

/** So many error lines are mentioned. Many more deny the ✓. */
const ERROR_LINES_OF_NOTE = 100
const REPORTED_SHARE_MIN = 0.9

export function runVerdict(record: RunRecord): VerdictBlock {
  const crashes = failuresOf(record, 'run').filter(({ kind }) => isCrashKind(kind))
  const quote = crashes.find((crash) => crash.quote.length > 0)?.quote ?? []
  return { ...headlineOf(runDecision(record)), ...(crashes.length > 0 && { quote: [...quote] }) }
}

/** The stored decision. A record of an earlier release has none, and is decided now. */
export function runDecision(record: RunRecord): Decision {
  return record.decision ?? decideRun(record)
}

export function decideRun(record: RunRecord): Decision {
  const found = standingFindings(record, 'run')
  const notFormedAt = found.findIndex(({ code }) => code === 'not-formed')
  if (notFormedAt >= 0) {
    const causes = found.slice(0, notFormedAt + 1).map(({ summary }) => summary)
    return decide(runQuestion(record, found), `${asSentence(causes.join('; '))}.`)
  }
  const summaries = (effect: Effect): string[] =>
    found
      .filter(({ code }) => effectOf(code) === effect && !isSaidByPace(record, code))
      .map(({ summary }) => summary)
  const { detection } = record
  const reported = reportedStates(record)
  const { sent, timedOut } = record.probes

  // Claim a good result only for states that the implementation reports.
  const goodNews = costClauses(record)
  if (record.updates && updateProblems(record).length === 0)
    goodNews.push('every update reached every running member')
  if (detection.length > 0 && detection.every(({ allDeadS }) => allDeadS !== null)) {
    goodNews.push(`${allCrashesText(detection.length)} detected by every survivor`)
  }
  goodNews.push(...falsePositiveClauses(record))
  // Over TCP, a probe of a crashed member fails to connect, and is never seen as a probe.
  const seesAllProbes = detection.length === 0 && !findingOf(record, 'cycles-partial')
  if (timedOut === 0 && sent !== null && sent > 0 && seesAllProbes)
    goodNews.push(lacksProbes(record) ? 'every reported probe answered' : 'every probe answered')

  const interruptions = interruptionsOf(record)
  const healings =
    detection.length === 0 && reported.failures ? healingsOf(record.faults) : undefined
  const faultSummary = [
    ...(interruptions === undefined ? [] : interruptionSentences(interruptions)),
    ...(healings?.agreedAfterS === undefined || healings.never > 0
      ? []
      : [healingSentence(healings)]),
  ]

  const errors = errorLinesOf(record)
  const isMentioned = errors.lines >= ERROR_LINES_OF_NOTE && !findingOf(record, 'many-errors')
  const findings = [...faultSummary, ...summaries('fail'), ...summaries('deny')]
  const sentence = (mark: Decision['mark']): string => {
    const clauses = [
      ...findings,
      ...(mark === 'bad' ? [] : goodNews),
      ...(isMentioned ? [errors.text] : []),
    ]
    const pace = paceSentences(record)
    if (clauses.length === 0) return pace.join(' ') || 'Nothing was measured.'
    const results = `${asSentence(clauses.join('; '))}.`
    // A rollout leads with its pace, unless something failed.
    return (mark === 'bad' ? [results, ...pace] : [...pace, results]).join(' ')
  }
  return decide(runQuestion(record, found, findings.length + goodNews.length), sentence)
}

/** Whether members that do not count their probes reported clearly fewer than their interval gives. */
function lacksProbes({ probes, implementation, config, durationS, faults }: RunRecord): boolean {
  const intervalS = implementation.settings['probeIntervalS']
  if (probes.intended !== null || typeof intervalS !== 'number' || faults.length > 0) return false
  return (probes.sent ?? 0) < REPORTED_SHARE_MIN * config.nodes * (durationS / intervalS - 1)
}

/** Says no more than the run was long enough to show. */
function falsePositiveClauses(record: RunRecord): string[] {
  if (findingOf(record, 'deaths-unjudged')) return []
  const { suspectS, deadS } = detectionTimes(record)
  const hasDetected = record.detection.some(({ firstDeadS }) => firstDeadS !== null)
  const couldShowDeath = hasDetected || watchedS(record) >= deadS
  if (reportedStates(record).suspicions) {
    if (healthySuspicions(record) !== 0) return []
    if (couldShowDeath) return ['no false positives']
    return watchedS(record) >= suspectS ? ['no healthy member suspected'] : []
  }
  if (healthyDeaths(record) !== 0 || !couldShowDeath) return []
  const isExpected = record.implementation.suspectReports === 'expected'
  return [
    `no healthy member reported dead (${isExpected ? 'patterns.suspect never matched' : 'suspicions unknown'})`,
  ]
}

/** The run's title: `4 swimbench agents, steady, 30 s, preset default`, or `8 members of serf 0.9.4, crash, …`. */
export function subjectOf(record: RunRecord): string {
  const { config, durationS, implementation, world, updates, peers } = record
  const { name, version } = implementation
  const simulated = world === 'simulated' ? 'simulated ' : ''
  const agents =
    name === 'swimbench'
      ? plural(config.nodes, `${simulated}swimbench agent`)
      : `${plural(config.nodes, `${simulated}member`)} of ${name}${version === null ? '' : ` ${version}`}`
  const preset = config.preset === null ? '' : `, preset ${config.preset}`
  const among = peers === undefined ? '' : ` among ${plural(peers.count, 'scripted peer')}`
  const { loopback } = record.measuredUnder
  const whose = loopback === 'private' ? 'a private' : "this machine's"
  const place = loopback === undefined || name === 'swimbench' ? '' : `, on ${whose} loopback`
  const rate = (updates ?? peers?.load)?.rate
  const load = rate === undefined ? '' : `${rateText(rate)}, `
  return `${agents}${among}, ${config.scenario}, ${load}${formatDurationShort(durationS)}${preset}${place}`
}

function allCrashesText(crashes: number): string {
  return crashes === 1 ? 'the crash was' : crashes === 2 ? 'both crashes' : `all ${crashes} crashes`
}

/** A suffix for the seed that says whether it reproduces the run. Empty unless a library was simulated. */
export function repeatText({ simulation }: Pick<RunRecord, 'simulation'>): string {
  if (simulation === undefined) return ''
  return simulation.isRepeatable ? ' (a seed repeats a run)' : ' (a seed does not repeat a run)'
}
