/**
 * Decides every comparison. Each row already has its verdict (`rows.ts`), and the worst row gives the answer, unless failed runs or
 * findings stand in its way. The mark, the exit codes and the released list of `changes` follow from the same rows.
 */
import { formatPercent } from '../../formatting/format.ts'
import { decide } from '../../judgement/decide.ts'
import { neverStarts } from '../../judgement/failures/run-failures.ts'
import type { ComparisonEvidence } from '../../judgement/findings/assess-sides.ts'
import type {
  Answer,
  Change,
  Comparison,
  ComparisonDecision,
  SideFinding,
  Verdict,
} from '../../records/comparison.ts'
import type { Evidence } from '../../records/evidence.ts'
import type { Failures } from '../../records/failures.ts'
import { CAPTURE_KINDS } from '../../records/findings/capture-kinds.ts'
import {
  denying,
  effectOf,
  type Finding,
  type FindingCode,
  type FindingKind,
  kindOf,
} from '../../records/findings/finding.ts'
import { RUN_KINDS } from '../../records/findings/run-kinds.ts'
import { isOnlyMoved } from '../metrics/series-rules.ts'
import { hasOneProgram, isCostAlone, ranOneProgram, settle } from './comparison.ts'
import { changesOf, type RankedRow, rowsOf } from './rows.ts'
import { looksWorse, rulesOutRegression } from './timing-rules.ts'
import { weighedChanges } from './weigh-trials.ts'
import { answerWithoutRtt } from './without-rtt.ts'

/**
 * A stage that returns only changes and findings can deny the ✓ or give a ✗, but leaves the verdict to the primary metrics.
 * Only the stage that measures those has `failures` and a `shortfall`.
 */
export type StageResult = ComparisonEvidence & { readonly changes?: readonly Change[] }

/** `ruling` has the answer, the mark and the exit codes. Its sentence only names missing evidence, and a report words the rest. */
export type Decided = { readonly comparison: Comparison; readonly ruling: Ruling }
export type Ruling = ComparisonDecision & { readonly answer: Answer }

const GATES = ['regression', 'any-regression', 'inconclusive'] as const
/** The findings of counts that neither show nor rule out a regression. */
const OPEN_COUNTS: readonly FindingKind[] = ['cost-undecided', 'less-work', 'cost-opposite']

/** `values` has the judged measurements. Its `verdict` is the worst among those that the question is about. */
export function decideComparison(values: Comparison, stages: readonly StageResult[]): Decided {
  const evidence = {
    required: stages.flatMap(({ required = [] }) => required),
    findings: stages.flatMap(({ findings = [] }) => findings),
    failures: stages.find(({ failures }) => failures)?.failures,
    shortfall: stages.find(({ shortfall }) => shortfall)?.shortfall,
  }
  const counted = stages.flatMap(({ changes = [] }) => changes)
  const listed = isCostAlone(values) ? values : { ...values, changes: changesOf(values, counted) }
  const weighed = listed.changes ? { ...listed, changes: weighedChanges(listed) } : listed
  const comparison = settle(weighed, evidence)
  const ruling = ruleOn(rowsOf(comparison), comparison, evidence.required, evidence.findings)
  return { comparison, ruling }
}

/** Gives a code to everything that speaks against a ✓. `answerOf` ranks them, and each kind's declaration has its mark and exit codes. */
export function ruleOn(
  rows: readonly RankedRow[],
  comparison: Comparison,
  evidence: readonly Evidence[],
  findings: readonly SideFinding[],
): Ruling {
  const { verdict, failures, timingBound } = comparison
  // Whatever differs between two runs of one program is not the commit's doing.
  const ofCommit = hasOneProgram(comparison) || ranOneProgram(findings) ? [] : rows
  const hasRow = (wanted: Verdict): boolean => ofCommit.some((row) => row.verdict === wanted)
  const codes: FindingCode[] = [
    ...codesOfFailures(failures),
    ...[...findings, ...findingsOfValues(comparison)].flatMap(codesOfFinding),
  ]
  if (ranOneProgram(findings)) codes.push('not-compared', 'inconclusive')
  if (verdict === 'regression') codes.push('regression')
  if (hasRow('regression')) codes.push('secondary-regression')
  if (rows.some((row) => row.role === 'extra' && looksWorse(row))) codes.push('looks-worse')
  // An open verdict counts too, unless its intervals rule out a regression by the margin or by `bound`.
  const codesWithin = (bound?: number): FindingCode[] =>
    verdict === 'inconclusive' && !rulesOutRegression(comparison, bound)
      ? [...codes, verdict]
      : codes
  // Beside a warning, a saving may only mean that the candidate does less work.
  const isBetter =
    hasRow('improvement') && codes.length === 0 && evidence.every(({ isPresent }) => isPresent)
  return {
    ...decide({ evidence, findings: codesWithin(timingBound) }),
    // `--fail-on inconclusive` asks for proof within the margin, so the wider bound changes no exit code.
    exitCodes: decide({ evidence, findings: codesWithin(), gates: GATES }).exitCodes,
    answer: answerOf(codesWithin(timingBound), isBetter, comparison),
  }
}

/** `codes` says what the rows, the failed runs and the findings have shown. The first line that applies gives the answer. */
function answerOf(codes: FindingCode[], hasBetterRow: boolean, comparison: Comparison): Answer {
  const { verdict, failures, reason, flaws = [] } = comparison
  const has = (...kinds: FindingKind[]): boolean => kinds.some((kind) => codes.includes(kind))
  if (flaws.some(({ kind }) => kind === 'shared-file')) return 'not-measured'
  if (failures?.blamed === 'both' && !has('regression')) return 'inconclusive'
  if (has('regression', 'secondary-regression', 'cost-regression')) return 'regression'
  if (has('cost-unreached') && !failures && !reason) return 'not-measured'
  if (has('looks-worse', ...OPEN_COUNTS)) return 'inconclusive'
  if (has('inconclusive')) return answerWithoutRtt(comparison) ?? 'inconclusive'
  if (verdict === 'improvement') return isOnlyMoved(comparison) ? 'inconclusive' : 'improvement'
  return hasBetterRow ? 'improvement' : 'no-regression'
}

function codesOfFailures(failures: Failures | undefined): FindingCode[] {
  if (failures === undefined) return []
  const { base, candidate, blamed } = failures
  const codes: FindingCode[] = ['failed-runs']
  if ([base, candidate].some(neverStarts)) codes.push('never-starts')
  // A blamed candidate has no timing verdict either, so it fails every gate.
  if (blamed === 'candidate') codes.push('candidate-failed', 'inconclusive')
  if (blamed === 'base' && candidate.failed === 0) codes.push('base-repaired')
  if (blamed === 'both') codes.push('not-compared')
  if (blamed === 'both' && base.exited + candidate.exited > 0) codes.push('not-done')
  return codes
}

/** The mark and the exit codes that a kind has for one run do not apply to a comparison, where it denies the ✓. */
function codesOfFinding({ code, isNew }: SideFinding): FindingCode[] {
  const isOfResult = !Object.hasOwn(RUN_KINDS, kindOf(code)) && effectOf(code) !== 'none'
  const own = isOfResult ? code : 'doubtful-runs'
  return isNew ? [own, 'secondary-regression'] : [own]
}

/** The warnings that deny the ✓, and missed deliveries: a candidate that missed any gets none, even if the base missed as many. */
export function findingsOfValues(comparison: Comparison): Finding[] {
  const { metrics = [], changes = [], warnings } = comparison
  // A profile without names costs only the explanation, as a missing profiler does.
  const findings = denying(warnings, 'compare').filter(
    ({ code }) => !Object.hasOwn(CAPTURE_KINDS, kindOf(code)),
  )
  if (
    hasOneProgram(comparison) &&
    changes.some((one) => one.verdict === 'regression' && !one.isNote)
  ) {
    const message = 'measurements differ by chance, although both sides ran one program'
    findings.push({ code: 'chance-difference', message, advice: null })
  }
  const { baseLevel, candidateLevel } = metrics.find((one) => one.metric === 'updates.missed') ?? {}
  if (!candidateLevel) return findings
  const [base, candidate] = [baseLevel, candidateLevel].map(formatPercent)
  const message = `the candidate missed ${candidate} of deliveries, and the base ${base}`
  return [...findings, { code: 'doubtful-runs', message, advice: null }]
}
