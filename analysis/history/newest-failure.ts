/** Finds the failed runs of a history's newest commit. They have no values, so the commit would seem unchanged. */

import { countFailures, describeFailures } from '../judgement/failures/run-failures.ts'
import type { RunFinding } from '../judgement/findings/assess-run.ts'
import { commonFindings } from '../judgement/findings/common-findings.ts'
import { standingFindings, useOfRun } from '../judgement/findings/use-of-run.ts'
import type { CostMeasurement } from '../records/cost.ts'
import type { FailedRun } from '../records/failures.ts'
import { declarationOf, effectOf } from '../records/findings/finding.ts'
import type { LineCommit } from '../records/line-commit.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { History, HistoryRun } from './history.ts'

/** A run or a cost run, whether or not it has values. */
export type Attempt = Pick<HistoryRun, 'id' | 'commit'> & {
  readonly startedAt: string
  readonly subject: string
  readonly failure: FailedRun | undefined
  /** Why the run has no values. */
  readonly whyUnusable?: string | undefined
  /** The other findings that make the run's values doubtful. */
  readonly findings: readonly RunFinding[]
}

export function attemptOf(record: RunRecord): Attempt {
  const { id, commit, startedAt, implementation } = record
  const findings = standingFindings(record, 'run').filter(
    ({ code }) =>
      declarationOf(code).fault === 'subject' &&
      (effectOf(code) === 'fail' || effectOf(code, 'compare') === 'deny'),
  )
  const { failure, problem } = useOfRun(record, 'compare')
  return {
    id,
    commit,
    startedAt,
    subject: implementation.name,
    failure,
    whyUnusable: problem?.summary,
    findings,
  }
}

/**
 * The runs of a cost measurement, the candidate's last. A failure that only Valgrind has shown counts too, because it
 * left the run without values.
 */
export function costAttemptsOf(measurement: CostMeasurement, id: string): Attempt[] {
  const { startedAt, runs, secondProfile } = measurement
  return (['base', 'candidate'] as const).flatMap((side) => {
    const { commit, subject } = measurement[side]
    return [...runs, ...(secondProfile?.abandonedBecause ? [] : (secondProfile?.runs ?? []))]
      .filter((run) => run.side === side && run.spoiledBy === undefined)
      .map(({ failure, undecided }) => ({
        id,
        commit,
        startedAt,
        subject,
        failure: failure ?? undecided,
        findings: [],
      }))
  })
}

/**
 * Considers the newest commit in `line`, and the one that was measured last, which need not be the same. Outside a
 * repository, that is the newest run alone.
 */
export function newestFailureIn(
  attempts: readonly Attempt[],
  line: readonly LineCommit[] = [],
): Pick<History, 'newestFailure'> {
  const byTime = attempts.toSorted((a, b) => a.startedAt.localeCompare(b.startedAt))
  const measured = new Set(attempts.map(({ commit }) => commit?.sha))
  const head = line.findLast(({ sha }) => measured.has(sha))
  const ofHead = head && byTime.findLast(({ commit }) => commit?.sha === head.sha)
  const [newestFailure] = [ofHead, byTime.at(-1)].flatMap(
    (newest) => (newest && troubleOf(newest, attempts)) || [],
  )
  return newestFailure === undefined ? {} : { newestFailure }
}

function troubleOf(newest: Attempt, attempts: readonly Attempt[]): string | undefined {
  const { commit, subject } = newest
  const isOfSameCode = (one: Attempt): boolean =>
    one.subject === subject &&
    one.commit?.sha === commit?.sha &&
    one.commit?.dirty === commit?.dirty &&
    (commit?.dirty === false || one.id === newest.id)
  const runs = attempts.filter(isOfSameCode)
  const owner = commit === null ? newest.id : commit.sha.slice(0, 8)
  const failures = describeFailures(countFailures(runs.map(({ failure }) => failure)), owner)
  if (failures !== '') return failures
  if (runs.every(({ whyUnusable }) => whyUnusable))
    return `${owner} has no usable run: ${newest.whyUnusable}`
  const findings = runs.map((run) => run.findings)
  return commonFindings(findings, `${owner}'s`)[0]?.message
}
