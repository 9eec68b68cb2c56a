import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ruleOnStored } from '../../../../analysis/compare/judgement/former-comparison.ts'
import { gateNote } from '../../../../analysis/compare/report/gate-note.ts'
import { exitWith } from '../../../../harness/cli/command-line/exit-codes.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

function comparisonExitCode(comparison, isInterrupted, failOn) {
  const before = process.exitCode
  exitWith(ruleOnStored(comparison), failOn, isInterrupted)
  const code = process.exitCode
  process.exitCode = before
  return code
}

test('a comparison fails only on the verdicts that --fail-on names', () => {
  const ending = (change: number, failOn: string[], isInterrupted = false) => {
    const { comparison } = sampleView({ change, spread: change === 0.05 ? 0.1 : 0.01 })
    return comparisonExitCode(comparison, isInterrupted, failOn)
  }
  const both = ['regression', 'inconclusive']
  assert.equal(ending(0.3, []), 0)
  assert.equal(ending(0.3, both), 99)
  assert.equal(ending(0.3, ['inconclusive']), 0)
  assert.equal(ending(0.05, both), 3)
  assert.equal(ending(0.05, ['regression']), 0)
  assert.equal(ending(-0.3, both), 0)
  assert.equal(ending(0, both), 0)
  assert.equal(ending(0.3, both, true), 130)
})

test('any-regression covers every listed change, and regression only the verdict', () => {
  const ending = (verdict, failOn: string) => {
    const leak = {
      kind: 'metric',
      name: 'memory.growth',
      base: 0,
      candidate: 1,
      unit: 'bytes',
    } as const
    return comparisonExitCode({ verdict: 'equivalent', changes: [{ ...leak, verdict }] }, false, [
      failOn,
    ])
  }
  assert.equal(ending('regression', 'any-regression'), 99)
  assert.equal(ending('regression', 'regression'), 0)
  assert.equal(ending('improvement', 'any-regression'), 0)
  assert.equal(comparisonExitCode({ verdict: 'regression' }, false, ['any-regression']), 99)
})

test('an exit code of 0 is explained if the gate is off, or passes a doubtful result', () => {
  const remedy = (verdict: string, failOn: string[], isResumed = false, changes: object[] = []) =>
    gateNote({ verdict, changes } as never, failOn, isResumed)?.match(/--fail-on( [\w-]+)?/)?.[0]
  assert.equal(remedy('regression', [], true), '--fail-on')
  assert.equal(remedy('inconclusive', ['regression']), '--fail-on inconclusive')
  assert.equal(
    remedy('equivalent', ['regression'], false, [{ verdict: 'regression' }]),
    '--fail-on any-regression',
  )
  assert.equal(remedy('regression', ['regression'], true), undefined)
  assert.equal(remedy('regression', []), undefined)
  assert.equal(remedy('equivalent', [], true), undefined)
})
