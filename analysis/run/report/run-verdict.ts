/** Summarizes a run in one sentence: whether its results are usable, and its most important findings. */

import { asSentence, type VerdictBlock } from '../../documents/document.ts'
import {
  formatBytes,
  formatDuration,
  formatDurationShort,
  formatPercent,
  plural,
} from '../../formatting/format.ts'
import { decide, headlineOf } from '../../judgement/decide.ts'
import { isCrashKind } from '../../judgement/failures/failure.ts'
import { failuresOf } from '../../judgement/failures/failures-of.ts'
import { errorLinesOf } from '../../judgement/failures/reported-failures.ts'
import { spoiledIn } from '../../judgement/findings/assess-run.ts'
import { standingFindings } from '../../judgement/findings/use-of-run.ts'
import { rateText } from '../../metrics/updates.ts'
import { costClauses } from '../../peers/cost-numbers.ts'
import { isSaidByPace, paceSentences } from '../../peers/pace-verdict.ts'
import type { Decision } from '../../records/decision.ts'
import type { Effect } from '../../records/findings/declaration.ts'
import { effectOf } from '../../records/findings/finding.ts'
import type { RunRecord } from '../../records/run-record.ts'
import { runQuestion } from '../judge-run.ts'
import { type RunResults, resultsOfRun } from '../run-results.ts'
import { headlineGroups } from './headline-numbers.ts'
import { healingSentence, interruptionSentences } from './interruption-text.ts'

/** So many error lines are mentioned. */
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
  const shown = resultsOfRun(record)
  const errors = errorLinesOf(record)
  const isMentioned = errors.lines >= ERROR_LINES_OF_NOTE
  const sentence = (mark: Decision['mark']): string => {
    const clauses = [
      ...(found.length > 0 ? [] : figureClauses(record, shown)),
      ...faultClauses(shown),
      ...summaries('fail'),
      ...summaries('deny'),
      // A problem comes before the RTT.
      ...(found.length > 0 && mark !== 'bad' ? rttClauses(record) : []),
      ...(mark === 'bad' ? [] : successClauses(record, shown)),
      ...(isMentioned ? [errors.text] : []),
    ]
    const pace = paceSentences(record)
    if (clauses.length === 0) return pace.join(' ') || 'Nothing was measured.'
    const results = `${asSentence(clauses.join('; '))}.`
    // A rollout leads with its pace, unless something failed.
    return (mark === 'bad' ? [results, ...pace] : [...pace, results]).join(' ')
  }
  return decide(runQuestion(record, found), sentence)
}

function rttClauses(record: RunRecord): string[] {
  const { rtt, peers } = record
  const isMain = peers === undefined && headlineGroups(record).includes('rtt')
  if (!rtt?.count || !isMain || spoiledIn(record)('rtt.p50')) return []
  return [
    rtt.p50 === null
      ? `mean RTT ${formatDuration(rtt.mean)}`
      : `RTT p50 ${formatDuration(rtt.p50)}`,
  ]
}

/** A run without findings leads with its RTT. If it shows nothing else at all, it leads with its cost. */
function figureClauses(record: RunRecord, results: RunResults): string[] {
  const { hasFigures: _, areProbesAnswered: __, ...others } = results
  const rtt = rttClauses(record)
  if (rtt.length > 0 || Object.values(others).some(Boolean)) return rtt
  const { cpu, traffic } = record
  const isSpoiled = spoiledIn(record)
  const costs = [
    cpu.perAgent !== null &&
      !isSpoiled('cpu.perAgent') &&
      `uses ${formatPercent(cpu.perAgent)} of a core`,
    traffic?.bytesPerMemberPerSecond && `sends ${formatBytes(traffic.bytesPerMemberPerSecond)}/s`,
  ].filter(Boolean)
  return costs.length === 0 ? [] : [`a member ${costs.join(' and ')}`]
}

function faultClauses({ interruptions, healings }: RunResults): string[] {
  return [
    ...(interruptions ? interruptionSentences(interruptions) : []),
    ...(healings ? [healingSentence(healings)] : []),
  ]
}

function successClauses(record: RunRecord, results: RunResults): string[] {
  const clauses = costClauses(record)
  if (results.areUpdatesDelivered) clauses.push('every update reached every running member')
  if (results.areCrashesDetected)
    clauses.push(`${allCrashesText(record.detection.length)} detected by every survivor`)
  clauses.push(...falsePositiveClauses(record, results))
  if (results.areProbesAnswered) clauses.push(answeredClause(record))
  return clauses
}

function answeredClause(record: RunRecord): string {
  if (record.rttAssumptions?.includes('probe')) return 'every timed request answered'
  return lacksProbes(record) ? 'every reported probe answered' : 'every probe answered'
}

/** Whether members that do not count their probes reported clearly fewer than their interval gives. */
function lacksProbes({ probes, implementation, config, durationS, faults }: RunRecord): boolean {
  const intervalS = implementation.settings['probeIntervalS']
  if (probes.intended !== null || typeof intervalS !== 'number' || faults.length > 0) return false
  return (probes.sent ?? 0) < REPORTED_SHARE_MIN * config.nodes * (durationS / intervalS - 1)
}

function falsePositiveClauses(record: RunRecord, { ruledOut }: RunResults): string[] {
  if (ruledOut === undefined) return []
  if (ruledOut === 'both') return ['no false positives']
  if (ruledOut === 'suspicions') return ['no healthy member suspected']
  if (record.implementation.timedLines?.suspect) return ['no healthy member reported dead']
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
