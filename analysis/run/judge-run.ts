/** The question that a single run answers: did the cluster work, and can its figures be used? */

import type { Question } from '../judgement/decide.ts'
import {
  durationForFalsePositivesS,
  isAboutFalsePositives,
  watchedS,
} from '../metrics/detection/detection-times.ts'
import type { Evidence } from '../records/evidence.ts'
import { evidenceFor, usableRun } from '../records/evidence.ts'
import { EXIT_CODES } from '../records/exit-codes.ts'
import {
  declarationOf,
  effectOf,
  type Finding,
  type FindingCode,
  kindOf,
} from '../records/findings/finding.ts'
import type { RunRecord, ThresholdResult } from '../records/run-record.ts'
import { resultsOfRun } from './run-results.ts'

const UNUSABLE: readonly FindingCode[] = ['instrument-failed', 'short-of-memory', 'not-formed']

export const RUN_GATES = ['exit', 'failure'] as const

export function runQuestion(record: RunRecord, found: readonly Finding[]): Question {
  const findings = found.map(({ code }) => code)
  const isUsable = !findings.some((code) => UNUSABLE.includes(code))
  const hasResult =
    findings.some((code) => effectOf(code) !== 'none') ||
    Object.values(resultsOfRun(record)).some(Boolean)
  return {
    evidence: [
      usableRun(isUsable),
      ...probeEvidence(record),
      ...watchEvidence(record),
      evidenceFor('a round trip or a report on membership', hasResult),
    ],
    findings,
    exitCodes: runExitCodes(findings, isUsable),
  }
}

/**
 * An interruption, unfinished work and a missed threshold set the code even without a gate. Under `failure` the mark decides,
 * whereas `exit` asks only whether a member crashed.
 */
export function runExitCodes(
  findings: readonly FindingCode[],
  isUsable: boolean,
): NonNullable<Question['exitCodes']> {
  const { passed, error, failed, interrupted } = EXIT_CODES
  const kinds = findings.map(kindOf)
  const ofThresholds = kinds.includes('thresholds-missed') ? failed : passed
  const ofWork = kinds.includes('unfinished') ? error : ofThresholds
  const none = kinds.includes('interrupted') ? interrupted : ofWork
  // A failure of our own instruments may have caused the crash.
  const hasCrash =
    kinds.some((kind) => declarationOf(kind).isCrash) && !kinds.includes('instrument-failed')
  return (mark) => ({
    none,
    exit: Math.max(none, hasCrash ? failed : passed, isUsable ? passed : error),
    failure: Math.max(none, mark === 'bad' ? failed : error),
  })
}

/** For a cluster that is still running, and in which no member misjudges another. */
export function liveQuestion(hasView: boolean, exited: readonly string[]): Question {
  return {
    evidence: [evidenceFor("a member's view", hasView)],
    findings: [exited.length > 0 && 'exit'],
  }
}

export function thresholdQuestion({ metric, value, isMet }: ThresholdResult): Question {
  return {
    evidence: [evidenceFor(metric, value !== null)],
    findings: [!isMet && 'thresholds-missed'],
  }
}

/** Members that have not probed yet cannot have shown a false positive. Some subjects do not report their probes. */
function probeEvidence({ probes, peers, config }: RunRecord): Evidence[] {
  if (probes.sent === null || peers !== undefined || config.nodes < 2) return []
  const reason = 'use a longer --duration'
  return [evidenceFor('a probe cycle', probes.sent, { reason })]
}

/** In a run that is about something else, too little time for a false positive only narrows the scope. */
function watchEvidence(record: RunRecord): Evidence[] {
  const needed = durationForFalsePositivesS(record)
  if (needed === 0 || !isAboutFalsePositives(record)) return []
  const reason = `use --duration ${Math.ceil(needed)}s or more`
  return [evidenceFor('a run as long as failure detection', watchedS(record), { needed, reason })]
}
