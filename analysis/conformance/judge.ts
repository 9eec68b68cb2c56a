/** Judges one run of a case from its record. */
import { cpuShortage } from '../figures/cpu-shortage.ts'
import { faultText } from '../figures/fault-text.ts'
import { NOT_FORMED } from '../figures/record-warnings.ts'
import type { RunRecord } from '../records/run-record.ts'
import { keyEvents } from './events.ts'
import { type Finding, judgeExpectations, type ViolationReason } from './expectations.ts'
import { brokenInvariant } from './invariants.ts'
import type { Limits } from './limits.ts'
import type { Judgement, Reason } from './result.ts'
import { type History, MARKS } from './verdict.ts'

export type CaseRecord = Pick<
  RunRecord,
  'id' | 'outcome' | 'durationS' | 'faults' | 'marks' | 'timeline' | 'warnings' | 'cpuDelay'
>

/** These come from the steps that all cases share, which no implementation can opt out of. */
const COMMON: readonly ViolationReason[] = ['not-formed', 'flood', 'unresponsive']
const FATAL_WARNINGS = [NOT_FORMED, 'scenario-failed', 'network-lost', 'captures-cut-off']

/** `declared` is the implementation's reason for not guaranteeing this case. */
export function judgeCase(record: CaseRecord, limits: Limits, declared?: string): Judgement {
  const { timeline, marks = [], durationS, outcome } = record
  if (outcome === 'interrupted') return INTERRUPTED
  if (timeline === undefined || marks.length === 0) return unfinished(record)
  const history = { ...timeline, marks, endS: durationS }
  const judgement = judgeHistory(record, history, limits, declared)
  const shortage = cpuShortage(record)
  // A flood causes a CPU shortage, rather than the other way round.
  if (shortage === undefined || judgement.reason === 'flood') return judgement
  return inconclusive('cpu-shortage', `the machine was short of CPU: ${shortage}`)
}

export function inconclusive(reason: Reason, observed: string): Judgement {
  return { result: 'inconclusive', reason, expected: null, observed, exemption: null, events: [] }
}

export const INTERRUPTED = inconclusive('interrupted', 'interrupted before the case finished')

/** Why a violated expectation does not fail its case, if there is a reason. */
export function exemptionFor(
  reason: ViolationReason,
  limits: Limits,
  declared: string | undefined,
): string | undefined {
  if (COMMON.includes(reason)) return undefined
  const isRetained = reason === 'leak' && limits.retentionS === null
  return (
    declared ??
    (isRetained ? 'Departed members are kept for longer than the case waits.' : undefined)
  )
}

function judgeHistory(
  record: CaseRecord,
  history: History,
  limits: Limits,
  declared: string | undefined,
): Judgement {
  const violation = (finding: Finding, exemption?: string): Judgement => ({
    result: exemption === undefined ? 'failed' : 'not-guaranteed',
    reason: finding.reason,
    expected: finding.expected,
    observed: finding.observed,
    exemption: exemption ?? null,
    events: keyEvents(record.faults, history.reports, finding),
  })
  if (record.warnings.some(({ code }) => code === 'network-lost')) return unfinished(record)
  const broken = brokenInvariant(history, limits)
  if (broken !== undefined) return violation(broken)
  if (history.isTruncated) {
    return inconclusive('incomplete', 'members reported more state changes than a record holds')
  }
  if (history.reports.length === 0) {
    return inconclusive('not-formed', 'the cluster did not form: no member reported a peer')
  }
  const idle = record.faults.filter(({ packets }) => packets !== undefined)
  if (idle[0] !== undefined && idle.every(({ packets }) => packets === 0)) {
    const judgement = inconclusive(
      'no-effect',
      `the fault affected no packets (${faultText(idle[0])})`,
    )
    return declared === undefined
      ? judgement
      : { ...judgement, result: 'not-guaranteed', exemption: declared }
  }
  const findings = judgeExpectations(history, limits)
  const violations = findings
    .filter(({ state }) => state === 'violated')
    .map((finding) => violation(finding, exemptionFor(finding.reason, limits, declared)))
  const failure = violations.find(({ result }) => result === 'failed')
  if (failure?.reason === 'not-formed') {
    return {
      ...failure,
      result: 'inconclusive',
      observed: `the cluster did not form: ${failure.observed}`,
    }
  }
  if (failure !== undefined) return failure
  const isFinished = history.marks.some(({ name }) => name === MARKS.finished)
  if (!isFinished || findings.some(({ state }) => state === 'pending')) return unfinished(record)
  return violations[0] ?? passed(findings)
}

function passed(findings: readonly Finding[]): Judgement {
  const own = findings.filter(({ reason }) => !COMMON.includes(reason))
  const lastOfEachKind = new Map(own.map(({ reason, observed }) => [reason, observed]))
  const observed = [...lastOfEachKind.values()].join('; ')
  return { result: 'passed', reason: null, expected: null, observed, exemption: null, events: [] }
}

function unfinished({ warnings }: CaseRecord): Judgement {
  const cause = warnings.find(({ code }) => FATAL_WARNINGS.includes(code))
  return inconclusive(
    cause?.code === NOT_FORMED ? 'not-formed' : 'incomplete',
    cause?.message ?? 'the run ended before the case was decided',
  )
}
