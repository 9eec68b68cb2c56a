/**
 * The one way to a comparison's decision. A comparison is a list of stages, such as timed runs, counted runs and untimed
 * trials. Each returns its changes, findings and evidence, and those go to `decide`. The declaration of each kind of finding
 * gives its mark and its exit codes.
 */

import { formatPercent } from '../../formatting/format.ts'
import { decide } from '../../judgement/decide.ts'
import { neverStarts } from '../../judgement/failures/run-failures.ts'
import type { ComparisonEvidence } from '../../judgement/findings/assess-sides.ts'
import { isChange } from '../../judgement/rule.ts'
import type {
  Change,
  Comparison,
  ComparisonDecision,
  Row,
  SideFinding,
} from '../../records/comparison.ts'
import type { Evidence } from '../../records/evidence.ts'
import type { Failures } from '../../records/failures.ts'
import { CAPTURE_KINDS } from '../../records/findings/capture-kinds.ts'
import {
  denying,
  effectOf,
  type Finding,
  type FindingCode,
  kindOf,
} from '../../records/findings/finding.ts'
import { RUN_KINDS } from '../../records/findings/run-kinds.ts'
import { hasOneProgram, ranOneProgram, settle } from './comparison.ts'
import { looksWorse, rulesOutRegression } from './timing-rules.ts'

/**
 * A stage that returns only changes and findings can deny the ✓ or give a ✗, but leaves the verdict to the primary metrics.
 * Only the stage that measures those has `failures` and a `shortfall`.
 */
export type StageResult = ComparisonEvidence & { readonly changes?: readonly Change[] }

/** `ruling` has the mark and the exit codes. Its sentence only names missing evidence, and a report words the rest. */
export type JudgedStages = { readonly comparison: Comparison; readonly ruling: ComparisonDecision }

const GATES = ['regression', 'any-regression', 'inconclusive'] as const

/** `values` has the statistics of the primary metrics, and their verdict. */
export function judgeStages(values: Comparison, stages: readonly StageResult[]): JudgedStages {
  const evidence = {
    required: stages.flatMap(({ required = [] }) => required),
    findings: stages.flatMap(({ findings = [] }) => findings),
    failures: stages.find(({ failures }) => failures)?.failures,
    shortfall: stages.find(({ shortfall }) => shortfall)?.shortfall,
  }
  const comparison = settle(withChangesOf(stages, values), evidence)
  const ruleWithin = (bound?: number): ComparisonDecision => {
    const verdict = rulesOutRegression(comparison, bound) ? 'equivalent' : comparison.verdict
    return ruleOn({ ...comparison, verdict }, evidence.required, evidence.findings)
  }
  // `--fail-on inconclusive` asks for proof within the margin, so the wider bound changes no exit code.
  const { exitCodes } = ruleWithin()
  return { comparison, ruling: { ...ruleWithin(comparison.timingBound), exitCodes } }
}

/** The changes of the primary metrics stay first, and regressions come before improvements. */
function withChangesOf(stages: readonly StageResult[], values: Comparison): Comparison {
  const added = [
    ...stages.flatMap(({ changes = [] }) => changes),
    ...(values.extraRows ?? []).flatMap(changeOfRow),
  ]
  if (added.length === 0) return values
  const rankOf = ({ name, verdict }: Change): number => {
    if (values.options.primary.includes(name)) return 0
    return verdict === 'regression' ? 1 : 2
  }
  const changes = [...added, ...(values.changes ?? [])].toSorted((a, b) => rankOf(a) - rankOf(b))
  return { ...values, changes }
}

function changeOfRow({ id, base, candidate, unit, verdict }: Row): Change[] {
  if (!isChange(verdict) || base === null || candidate === null) return []
  return [{ kind: 'metric', name: id, base, candidate, unit, verdict }]
}

type Outcome = Pick<
  Comparison,
  'verdict' | 'failures' | 'changes' | 'metrics' | 'warnings' | 'extraRows' | 'isSelf' | 'flaws'
>

export function ruleOn(
  outcome: Outcome,
  evidence: readonly Evidence[],
  findings: readonly SideFinding[],
): ComparisonDecision {
  const codes = [
    ...(ranOneProgram(findings) ? (['not-compared', 'inconclusive'] as const) : []),
    ...codesOfVerdict(outcome),
    ...codesOfFailures(outcome.failures),
    ...[...findings, ...findingsOfValues(outcome)].flatMap(codesOfFinding),
  ]
  return decide({ evidence, findings: codes, gates: GATES })
}

function codesOfVerdict(outcome: Outcome): FindingCode[] {
  const { verdict, extraRows = [] } = outcome
  const codes: FindingCode[] = []
  if (verdict === 'regression' || verdict === 'inconclusive') codes.push(verdict)
  if (hasRegression(outcome) && !hasOneProgram(outcome)) codes.push('secondary-regression')
  if (extraRows.some(looksWorse)) codes.push('looks-worse')
  return codes
}

function hasRegression({ changes = [] }: Outcome): boolean {
  return changes.some(({ verdict }) => verdict === 'regression')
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
export function findingsOfValues(outcome: Outcome): Finding[] {
  const { metrics = [], warnings } = outcome
  // A profile without names costs only the explanation, as a missing profiler does.
  const findings = denying(warnings, 'compare').filter(
    ({ code }) => !Object.hasOwn(CAPTURE_KINDS, kindOf(code)),
  )
  if (hasRegression(outcome) && hasOneProgram(outcome)) {
    const message = 'measurements differ by chance, although both sides ran one program'
    findings.push({ code: 'chance-difference', message, advice: null })
  }
  const { baseLevel, candidateLevel } = metrics.find((one) => one.metric === 'updates.missed') ?? {}
  if (!candidateLevel) return findings
  const [base, candidate] = [baseLevel, candidateLevel].map(formatPercent)
  const message = `the candidate missed ${candidate} of deliveries, and the base ${base}`
  return [...findings, { code: 'doubtful-runs', message, advice: null }]
}
