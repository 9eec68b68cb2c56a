import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { useOfRun } from '../../../../analysis/judgement/flaws/use-of-run.ts'
import { decide } from '../../../../analysis/judgement/verdicts/decide.ts'
import { sweepQuestion } from '../../../../analysis/judgement/verdicts/sweep.ts'
import { flawed } from '../../../support/flawed-runs.ts'

test('--fail-on exit fails a sweep for an exit or the crash of a thread, and not for a violation', () => {
  const answers = ['exit', 'thread-crash', 'violation'].map((kind) => {
    const failures = [countFailures([useOfRun(flawed(kind), 'sweep').failure])]
    const { headline, exitCodeUnder } = decide(sweepQuestion({ hasUsableRun: true, failures }))
    return [headline.tone, exitCodeUnder(['exit'])]
  })
  assert.deepEqual(answers, [
    ['bad', 99],
    ['bad', 99],
    ['bad', 0],
  ])
})
