/** A diagnosis as the plain data that `explain --json` prints. */

import type { ReportWarning } from '../../documents/document.ts'
import type { Fault } from '../../records/fault.ts'
import { totalsByName } from '../../statistics/totals.ts'
import type { Diagnosis } from '../diagnose.ts'
import { spanOf } from '../history/events.ts'
import type { SourceCoverage } from '../model/coverage.ts'
import type { Cause, Incident, Place, Problem } from '../model/problem.ts'
import { describeGaps, describeHarmless, describeWarnings } from './describe-gaps.ts'
import { describeIncident, lastSeenS } from './describe-incident.ts'
import { describeProblem } from './describe-problem.ts'
import { type EvidenceReference, referencesTo } from './evidence-text.ts'
import { isoTime } from './time-text.ts'

export type ExplainProblem = {
  /** Absent if the problem is about a group or the whole cluster, or with `isUnattributed`. */
  readonly member?: string
  /** The input shows the cause, but not which member has it. */
  readonly isUnattributed?: boolean
  /** Present if only connections between `member` and this peer failed. Either could be at fault. */
  readonly otherEnd?: string
  readonly isCertain: boolean
  readonly text: string
  readonly cause: Cause
  /** Present if the evidence does not single out one cause: up to three that fit, most likely first. */
  readonly candidates?: readonly Cause[]
  readonly aliases: readonly string[]
  /** All members on the same side of a partition, or in the group that a problem without a member is about. */
  readonly group?: readonly string[]
  /** Present if this entry repeats a group's problem for one of its members: the index of that problem. */
  readonly groupFinding?: number
  /** Seconds since 1970, or since the start of a run. Null if unknown. */
  readonly startedAtS: number | null
  readonly endedAtS: number | null
  readonly evidence: readonly EvidenceReference[]
  readonly advice: { readonly confirm: string; readonly fix: string }
}

export type ExplainIncident = {
  readonly cause: Cause
  readonly text: string
  readonly isCertain: boolean
  readonly scope:
    | { readonly kind: 'member'; readonly member: string | null }
    | {
        readonly kind: 'group'
        /**
         * What the members have in common. `moment` is when they began to fail together, in seconds like `startedAtS`.
         */
        readonly shares: Readonly<Partial<Record<Place['kind'], string> & { moment: number }>>
      }
    | { readonly kind: 'cluster' }
  readonly members: readonly string[]
  readonly startedAtS: number | null
  /** Null unless the input shows that the incident is over. */
  readonly endedAtS: number | null
  /** The time of its last symptom. */
  readonly lastSeenAtS?: number | null
  /** Indexes into the result's `findings`. */
  readonly findings: readonly number[]
}

type ExplainUnread = {
  /** One example, without secrets. */
  readonly message: string
  readonly count: number
  /** The member that logged it most often; null if the lines do not say. */
  readonly member: string | null
  readonly source: string
  readonly line: number | null
  /** It comes from a gossip, ring or membership component, and so prevents `healthy`. */
  readonly isGossip: boolean
  /** A log ends with it, which also prevents `healthy`. */
  readonly isFatal: boolean
}

export type ExplainResult = {
  readonly status: Diagnosis['status']
  /** With `inconclusive`: why, and what to collect. */
  readonly reasons: readonly ReportWarning[]
  /** Suspicions, counted once per reporter and episode. */
  readonly accusations: number
  readonly members: number
  /** Ongoing ones first, then by impact. */
  readonly incidents: readonly ExplainIncident[]
  readonly findings: readonly ExplainProblem[]
  readonly warnings: readonly ReportWarning[]
  /** Warnings in the logs that need no action. */
  readonly harmless: readonly string[]
  readonly coverage: Pick<SourceCoverage, 'read' | 'understood' | 'skipped'> & {
    readonly members: readonly string[]
    readonly from: string | null
    readonly to: string | null
    readonly sources: readonly Omit<SourceCoverage, 'assumedWriter' | 'unread'>[]
    /** The warnings and errors that no rule understood: fatal errors, then the most frequent first. */
    readonly unread?: readonly ExplainUnread[]
    /** The number of such lines, including those whose message is too rare to be listed. */
    readonly unreadCount?: number
  }
  /** Present for a run. The diagnosis does not use the injected faults as evidence. */
  readonly injectedFaults?: readonly Fault[]
}

const REFERENCES_MAX = 5

export function explainResult(diagnosis: Diagnosis, faults?: readonly Fault[]): ExplainResult {
  const { status, suspicions, members } = diagnosis
  const problems: ExplainProblem[] = []
  const incidents = diagnosis.incidents.map((incident) => {
    const first = problems.length
    for (const problem of incident.findings) {
      const groupProblem = problems.length
      problems.push(problemOf(problem, diagnosis))
      for (const memberProblem of memberProblems(problem, diagnosis))
        problems.push({ ...problemOf(memberProblem, diagnosis), groupFinding: groupProblem })
    }
    const indexes = Array.from({ length: problems.length - first }, (_, index) => first + index)
    return incidentOf(incident, indexes, diagnosis)
  })
  return {
    status,
    reasons: status === 'inconclusive' ? describeGaps(diagnosis) : [],
    accusations: suspicions.length,
    members: members.length,
    incidents,
    findings: problems,
    warnings: describeWarnings(diagnosis),
    harmless: describeHarmless(diagnosis),
    coverage: totalCoverage(diagnosis),
    ...(faults && { injectedFaults: faults }),
  }
}

function problemOf(problem: Problem, diagnosis: Diagnosis): ExplainProblem {
  const { member, isCertain, cause, aliases, group, fromS, endedAtS = null } = problem
  const { text, confirm, fix } = describeProblem(problem, diagnosis)
  const isTimed = diagnosis.clock !== 'none'
  return {
    ...(member !== undefined && { member }),
    ...(problem.isUnattributed && { isUnattributed: true }),
    ...(problem.otherEnd !== undefined && { otherEnd: problem.otherEnd }),
    isCertain,
    text,
    cause,
    ...(problem.candidates.length > 0 && { candidates: problem.candidates }),
    aliases,
    ...(group && { group }),
    startedAtS: isTimed ? fromS : null,
    endedAtS: isTimed ? endedAtS : null,
    evidence: referencesTo(problem.evidence, REFERENCES_MAX, diagnosis),
    advice: { confirm, fix },
  }
}

/**
 * Repeats a group's problem for each of its members, so that scripts can look up a member. A member that appears in no
 * failure is only inferred to be affected, so its problem is unconfirmed.
 */
function memberProblems(problem: Problem, { history }: Diagnosis): Problem[] {
  if (problem.member !== undefined || problem.group === undefined) return []
  const bySubject = Map.groupBy(problem.evidence, ({ subject }) => subject)
  const byObserver = Map.groupBy(problem.evidence, ({ observer }) => observer)
  return problem.group.map((member) => {
    const memberEvidence = bySubject.get(member) ?? byObserver.get(member)
    const evidence = memberEvidence ?? problem.evidence.slice(0, REFERENCES_MAX)
    return {
      ...problem,
      ...(memberEvidence && spanOf(memberEvidence)),
      member,
      group: undefined,
      aliases: history.identities.aliasesOf(member),
      isCertain: problem.isCertain && memberEvidence !== undefined,
      evidence,
      symptoms: evidence,
    }
  })
}

function incidentOf(
  incident: Incident,
  problems: readonly number[],
  diagnosis: Diagnosis,
): ExplainIncident {
  const { cause, isCertain, members, fromS, endedAtS = null } = incident
  const isTimed = diagnosis.clock !== 'none'
  return {
    cause,
    text: describeIncident(incident, diagnosis).text,
    isCertain,
    scope: scopeOf(incident),
    members,
    startedAtS: isTimed ? fromS : null,
    endedAtS: isTimed ? endedAtS : null,
    lastSeenAtS: isTimed ? lastSeenS(incident, diagnosis) : null,
    findings: problems,
  }
}

function scopeOf({ scope, fromS }: Incident): ExplainIncident['scope'] {
  if (scope.kind === 'cluster') return scope
  if (scope.kind === 'member') return { kind: 'member', member: scope.member ?? null }
  const places = Object.fromEntries(scope.places.map(({ kind, name }) => [kind, name]))
  return { kind: 'group', shares: { ...places, ...(scope.isSimultaneous && { moment: fromS }) } }
}

function totalCoverage(diagnosis: Diagnosis): ExplainResult['coverage'] {
  const { coverage, members, history } = diagnosis
  return {
    read: coverage.reduce((sum, { read }) => sum + read, 0),
    understood: coverage.reduce((sum, { understood }) => sum + understood, 0),
    skipped: totalsByName(coverage.flatMap((source) => Object.entries(source.skipped))),
    members,
    from: isoTime(history.span.fromS, diagnosis),
    to: isoTime(history.span.toS, diagnosis),
    // Drops undefined fields, so that the library returns exactly what --json prints.
    sources: JSON.parse(
      JSON.stringify(coverage.map(({ assumedWriter, unread, ...source }) => source)),
    ),
    unread: diagnosis.unread.groups.map(({ example, count, member = null, isGossip, isFatal }) => {
      const { text: message, source, line = null } = example
      return { message, count, member, source, line, isGossip, isFatal }
    }),
    unreadCount: diagnosis.unread.count,
  }
}
