/** The question that a single run answers: did the cluster work, and can its figures be used? */

import type { Evidence } from '../../records/evidence.ts'
import { evidenceFor, usableRun } from '../../records/evidence.ts'
import type { Finding, FindingCode } from '../../records/findings/finding.ts'
import type { RunRecord, ThresholdResult } from '../../records/run-record.ts'
import type { Question } from './decide.ts'

const UNUSABLE: readonly FindingCode[] = ['instrument-failed', 'short-of-memory', 'not-formed']

export const RUN_GATES = ['exit'] as const

/** `statements` counts what the report can say about the run, good or bad. */
export function runQuestion(
  record: RunRecord,
  found: readonly Finding[],
  statements = 1,
): Question {
  const findings = found.map(({ code }) => code)
  const isUsable = !findings.some((code) => UNUSABLE.includes(code))
  return {
    evidence: [
      usableRun(isUsable),
      ...probeEvidence(record),
      evidenceFor('any result', statements),
    ],
    findings,
    gates: RUN_GATES,
  }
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
