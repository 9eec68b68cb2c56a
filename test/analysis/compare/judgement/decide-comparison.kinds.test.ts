/** Every kind of finding, in a comparison and in a run: the mark decides the exit code, and every form of the result agrees. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decideComparison } from '../../../../analysis/compare/judgement/decide-comparison.ts'
import { comparisonJunit } from '../../../../analysis/compare/report/comparison-junit.ts'
import { withDecision } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { decide, exitCodeUnder } from '../../../../analysis/judgement/decide.ts'
import { usableRun } from '../../../../analysis/records/evidence.ts'
import { FINDING_KINDS } from '../../../../analysis/records/findings/finding.ts'
import { runExitCodes } from '../../../../analysis/run/judge-run.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

const CODES = [...FINDING_KINDS, 'added-later']
/** The interval is too wide, or the workload does not reach the change. */
const OPEN =
  'inconclusive cost-undecided chance-difference below-noise-floor cost-unreached change-not-built identical-programs'.split(
    ' ',
  )
const EQUAL = sampleView({ change: 0, spread: 0.01 }).comparison

/** The mark, the word, the answer, the verdict, JUnit's element, and the exit codes without a gate and with each. */
const OUTCOMES = {
  passed: 'good, No regression, no-regression, equivalent, none, 0 0 0 0',
  worse: 'bad, Regression, regression, regression, failure, 0 99 99 99',
  open: 'attention, Inconclusive, inconclusive, inconclusive, skipped, 0 0 0 3',
  other: 'attention, Not measured, not-measured, inconclusive, error, 0 1 1 1',
}

function outcomeWith({ warnings = [], findings = [] }) {
  const stage = { required: [usableRun(1)], findings }
  const comparison = withDecision(decideComparison({ ...EQUAL, warnings }, [stage]))
  const { decision, verdict } = comparison
  const [, element = 'none'] = /name="verdict"[^>]*><(\w+)/.exec(comparisonJunit(comparison)) ?? []
  const gates = [[], ['regression'], ['any-regression'], ['inconclusive']]
  const codes = gates.map((gate) => exitCodeUnder(decision, gate)).join(' ')
  const text = [decision.mark, decision.label, decision.answer, verdict, element, codes].join(', ')
  return { mark: decision.mark, text }
}

test('with every kind, the mark of a comparison decides its answer, verdict, JUnit and exit codes', () => {
  const seen = new Set()
  for (const code of CODES) {
    const found = [{ code, message: 'something was seen', advice: null }]
    for (const { mark, text } of [{ warnings: found }, { findings: found }].map(outcomeWith)) {
      const ofAttention = OPEN.includes(code) ? OUTCOMES.open : OUTCOMES.other
      const expected = { good: OUTCOMES.passed, bad: OUTCOMES.worse, attention: ofAttention }
      assert.equal(text, expected[mark], code)
      seen.add(text)
    }
  }
  assert.deepEqual(seen, new Set(Object.values(OUTCOMES)))
})

test('a kind that is added later fails the gate, also beside a reason that does not', () => {
  const found = (...codes) => codes.map((code) => ({ code, message: code, advice: null }))
  for (const findings of [found('added-later'), found('cost-unreached', 'added-later')])
    assert.equal(outcomeWith({ findings }).text, OUTCOMES.other)
})

test('with every kind, the mark of a run decides the exit code of --fail-on failure', () => {
  for (const code of CODES.filter((one) => one !== 'interrupted')) {
    const exitCodes = runExitCodes([code], true)
    const decision = decide({ evidence: [usableRun(1)], findings: [code], exitCodes })
    const expected = { good: 0, attention: 1, bad: 99 }[decision.mark]
    assert.equal(exitCodeUnder(decision, ['failure']), expected, code)
  }
})
