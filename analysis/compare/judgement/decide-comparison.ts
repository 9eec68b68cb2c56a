/**
 * Decides every comparison. Each row already has its verdict (`rows.ts`), and the worst row gives the answer, unless failed runs,
 * findings or missing evidence stand in its way. The mark, `verdict`, JUnit and the exit codes all agree with that answer.
 */
import { formatPercent } from '../../formatting/format.ts'
import { decide } from '../../judgement/decide.ts'
import { neverStarts } from '../../judgement/failures/run-failures.ts'
import type { ComparisonEvidence } from '../../judgement/findings/assess-sides.ts'
import { MISSED_SHARE_MAX } from '../../metrics/updates.ts'
import type {
  Answer,
  Change,
  Comparison,
  ComparisonDecision,
  SideFinding,
  Verdict,
} from '../../records/comparison.ts'
import type { Evidence } from '../../records/evidence.ts'
import { EXIT_CODES } from '../../records/exit-codes.ts'
import type { Failures } from '../../records/failures.ts'
import { CAPTURE_KINDS } from '../../records/findings/capture-kinds.ts'
import {
  effectOf,
  type Finding,
  type FindingCode,
  type FindingKind,
  kindOf,
} from '../../records/findings/finding.ts'
import { RUN_KINDS } from '../../records/findings/run-kinds.ts'
import { isOnlyMoved } from '../metrics/series-rules.ts'
import { type Reason, reasonFor } from './answer-reason.ts'
import {
  hasOneProgram,
  isCostAlone,
  isJudgedWithoutRtt,
  ranOneProgram,
  settle,
} from './comparison.ts'
import { changesOf, type RankedRow, rowsOf } from './rows.ts'
import { looksWorse, rulesOutRegression } from './timing-rules.ts'
import { weighedChanges } from './weigh-trials.ts'

/** Only the stage that measures the primary metrics has `failures` and a `shortfall`. */
export type StageResult = ComparisonEvidence & { readonly changes?: readonly Change[] }

/** `ruling` has the answer, its reason, the mark and the exit codes. Its sentence only names missing evidence, and a report words the rest. */
export type Decided = { readonly comparison: Comparison; readonly ruling: Ruling }
export type Ruling = ComparisonDecision & { readonly answer: Answer; readonly because: Reason }

const { passed, error, inconclusive, failed } = EXIT_CODES

/** What each answer means for scripts: its `verdict`, and its exit code under `--fail-on regression` and `inconclusive`. */
export const ANSWERS = {
  improvement: { verdict: 'improvement', gated: passed, strict: passed },
  'no-regression': { verdict: 'equivalent', gated: passed, strict: passed },
  regression: { verdict: 'regression', gated: failed, strict: failed },
  inconclusive: { verdict: 'inconclusive', gated: passed, strict: inconclusive },
  'not-measured': { verdict: 'inconclusive', gated: error, strict: error },
} as const satisfies Record<Answer, { verdict: Verdict; gated: number; strict: number }>

/**
 * The only findings with which a comparison is inconclusive, and passes `--fail-on regression`. Any other that denies the ✓
 * means that the sides were not measured. The third reason for an inconclusive answer is `isJudgedWithoutRtt`.
 */
// biome-ignore format: one reason per line
const OPEN_KINDS: readonly FindingKind[] = [
  // An interval is too wide.
  'inconclusive', 'cost-undecided', 'chance-difference', 'below-noise-floor',
  // The workload does not reach the change.
  'cost-unreached', 'change-not-built', 'identical-programs',
]

/** `values` has the judged measurements. Its `verdict` is the worst among those that the question is about. */
export function decideComparison(values: Comparison, stages: readonly StageResult[]): Decided {
  const found = stages.flatMap(({ findings = [] }) => findings)
  const { warnings: known = [] } = values
  const isListed = ({ message }: Finding): boolean => known.some((one) => one.message === message)
  const warnings = [...known, ...found.filter((one) => isNote(one) && !isListed(one))]
  const evidence = {
    required: stages.flatMap(({ required = [] }) => required),
    findings: found.filter((one) => !isNote(one)),
    failures: stages.find(({ failures }) => failures)?.failures,
    shortfall: stages.find(({ shortfall }) => shortfall)?.shortfall,
  }
  const counted = stages.flatMap(({ changes = [] }) => changes)
  const listed = isCostAlone(values) ? values : { ...values, changes: changesOf(values, counted) }
  const weighed = listed.changes ? { ...listed, changes: weighedChanges(listed) } : listed
  const comparison = settle({ ...weighed, warnings }, evidence)
  const ruling = ruleOn(rowsOf(comparison), comparison, evidence.required, evidence.findings)
  return { comparison, ruling }
}

/** A stage passes on a run's finding only if it matters to the comparison, whatever it means for that run. */
function isNote({ code }: Finding): boolean {
  return !isOfRun(code) && effectOf(code) === 'none'
}

function isOfRun(code: FindingCode): boolean {
  return Object.hasOwn(RUN_KINDS, kindOf(code))
}

export function ruleOn(
  rows: readonly RankedRow[],
  comparison: Comparison,
  required: readonly Evidence[],
  findings: readonly SideFinding[],
): Ruling {
  const { verdict, failures } = comparison
  // A side's failures explain the values that it lacks.
  const isExplained = !!failures?.blamed || ranOneProgram(findings)
  const evidence = required.filter(({ isPresent }) => isPresent || !isExplained)
  // Whatever differs between two runs of one program is not the commit's doing.
  const ofCommit = hasOneProgram(comparison) ? [] : rows
  const codes = objectionsTo(comparison, ofCommit, findings)
  const decision = decide({ evidence, findings: codes })
  const isBetter =
    verdict === 'improvement' || ofCommit.some((row) => row.verdict === 'improvement')
  const isOpen =
    codes.length > 0 &&
    codes.every((code) => OPEN_KINDS.includes(kindOf(code))) &&
    evidence.every(({ isPresent }) => isPresent)
  const answers = {
    good: isBetter ? 'improvement' : 'no-regression',
    attention: isOpen ? 'inconclusive' : 'not-measured',
    bad: 'regression',
  } as const
  const answer = answers[decision.mark]
  const { gated, strict } = ANSWERS[answer]
  const none = failures && couldNotRun(failures) ? error : passed
  return {
    ...decision,
    answer,
    because: reasonFor(answer, comparison, findings),
    exitCodes: { none, regression: gated, 'any-regression': gated, inconclusive: strict },
  }
}

/** Everything that speaks against a ✓. */
function objectionsTo(
  comparison: Comparison,
  rows: readonly RankedRow[],
  findings: readonly SideFinding[],
): FindingCode[] {
  const { verdict, failures } = comparison
  if (ranOneProgram(findings)) return ['shared-file']
  if (verdict === 'regression') return ['regression']
  if (failures?.blamed === 'both') return ['failed-runs']
  const codes = [...findings, ...findingsOfValues(comparison)]
    .filter(({ code }) => code !== 'rtt-unmeasured' || !isJudgedWithoutRtt(comparison))
    .map(codeOfFinding)
  if (rows.some((row) => row.verdict === 'regression')) codes.push('regression')
  // A commit may repair its base, so the base's failures only cost their runs.
  if (failures && (failures.candidate.failed > 0 || couldNotRun(failures)))
    codes.push('failed-runs')
  const isUndecided =
    (verdict === 'inconclusive' && !rulesOutRegression(comparison)) ||
    (verdict === 'improvement' && isOnlyMoved(comparison)) ||
    rows.some((row) => row.role === 'extra' && looksWorse(row))
  return isUndecided ? [...codes, 'inconclusive'] : codes
}

/** Whether a side never started, or both kept exiting. The command then fails even without a gate. */
function couldNotRun({ base, candidate, blamed }: Failures): boolean {
  const haveExited = blamed === 'both' && base.exited + candidate.exited > 0
  return haveExited || [base, candidate].some(neverStarts)
}

/** What gives one run a ✗ is a regression only if the candidate has it more often than its base. */
function codeOfFinding({ code, isNew }: SideFinding): FindingCode {
  if (isNew) return 'regression'
  const effect = effectOf(code)
  return effect === 'none' || (effect === 'fail' && isOfRun(code)) ? 'doubtful-runs' : code
}

/** The warnings that deny the ✓, and lost updates, even if the base lost as many. Gossip may miss a few by chance. */
export function findingsOfValues(comparison: Comparison): Finding[] {
  const { metrics = [], changes = [], warnings = [] } = comparison
  // A profile without names costs only the explanation, as a missing profiler does.
  const findings = warnings.filter(({ code }) =>
    isOfRun(code)
      ? effectOf(code, 'compare') === 'deny'
      : effectOf(code) !== 'none' && !Object.hasOwn(CAPTURE_KINDS, kindOf(code)),
  )
  if (
    hasOneProgram(comparison) &&
    changes.some((one) => one.verdict === 'regression' && !one.isNote)
  ) {
    const message = 'measurements differ by chance, although both sides ran one program'
    findings.push({ code: 'chance-difference', message, advice: null })
  }
  const { baseLevel, candidateLevel } = metrics.find((one) => one.metric === 'updates.missed') ?? {}
  if ((candidateLevel ?? 0) <= MISSED_SHARE_MAX) return findings
  const [base, candidate] = [baseLevel, candidateLevel].map(formatPercent)
  const message = `the candidate missed ${candidate} of deliveries, and the base ${base}`
  return [...findings, { code: 'doubtful-runs', message, advice: null }]
}
