import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ruleOnStored } from '../../../../analysis/compare/judgement/former-comparison.ts'
import { usableRun } from '../../../../analysis/records/evidence.ts'
import { exitWith } from '../../../../harness/cli/command-line/exit-codes.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

function comparisonExitCode(comparison, isInterrupted, failOn) {
  const before = process.exitCode
  exitWith(ruleOnStored(comparison), failOn, isInterrupted)
  const code = process.exitCode
  process.exitCode = before
  return code
}

test('every gate fails a regression, and only --fail-on inconclusive an open answer', () => {
  const ending = (change: number, failOn: string[], isInterrupted = false) => {
    const { comparison } = sampleView({ change, spread: change === 0.05 ? 0.1 : 0.01 })
    return comparisonExitCode(comparison, isInterrupted, failOn)
  }
  const both = ['regression', 'inconclusive']
  assert.equal(ending(0.3, []), 0)
  assert.equal(ending(0.3, both), 99)
  assert.equal(ending(0.3, ['inconclusive']), 99)
  assert.equal(ending(0.05, both), 3)
  assert.equal(ending(0.05, ['regression']), 0)
  assert.equal(ending(-0.3, both), 0)
  assert.equal(ending(0, both), 0)
  assert.equal(ending(0.3, both, true), 130)
})

test('regression and any-regression both cover every listed change', () => {
  const ending = (verdict, failOn: string) => {
    const leak = {
      kind: 'metric',
      name: 'memory.growth',
      base: 0,
      candidate: 1,
      unit: 'bytes',
    } as const
    return comparisonExitCode(
      { verdict: 'equivalent', changes: [{ ...leak, verdict }], evidence: [usableRun(1)] },
      false,
      [failOn],
    )
  }
  assert.equal(ending('regression', 'any-regression'), 99)
  assert.equal(ending('regression', 'regression'), 99)
  assert.equal(ending('improvement', 'any-regression'), 0)
  assert.equal(comparisonExitCode({ verdict: 'regression' }, false, ['any-regression']), 99)
})
