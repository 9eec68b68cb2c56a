import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countFailures } from '../../../analysis/judgement/failures/run-failures.ts'
import { useOfRun } from '../../../analysis/judgement/findings/use-of-run.ts'
import { sweepQuestion } from '../../../analysis/sweep/judge-sweep.ts'
import { answerTo } from '../../support/answers.ts'
import { flawed } from '../../support/flawed-runs.ts'

test('--fail-on exit fails a sweep for an exit or the crash of a thread, and not for a violation', () => {
  const answers = ['exit', 'thread-crash', 'violation'].map((kind) => {
    const failures = [countFailures([useOfRun(flawed(kind), 'sweep').failure])]
    return answerTo(sweepQuestion({ usableRuns: 1, failures }), 'exit')
  })
  assert.deepEqual(answers, [
    ['bad', 0, 99],
    ['bad', 0, 99],
    ['bad', 0, 0],
  ])
})

const HUNG = { runs: 2, failed: 1, exited: 0, shown: [{ kind: 'hung' }] }

// The codes are those without --fail-on, and with `exit`.
for (const [facts, ...answer] of [
  [{}, 'good', 0, 0],
  [{ usableRuns: 0 }, 'attention', 0, 1],
  [{ unmeasured: ['serf'] }, 'attention', 0, 0],
  [{ hasLostTrial: true }, 'attention', 1, 1],
  [{ isInterrupted: true }, 'attention', 130, 130],
  [{ hasMissedThreshold: true }, 'bad', 99, 99],
  [{ hasMissedThreshold: true, hasLostTrial: true }, 'bad', 1, 1],
  [{ failures: [HUNG] }, 'bad', 0, 0],
  [{ failures: [HUNG, { runs: 2, failed: 1, exited: 1 }] }, 'bad', 0, 99],
  [
    { failures: [{ ...HUNG, shown: [{ kind: 'hung' }, { kind: 'thread-crash-on-stop' }] }] },
    'bad',
    0,
    99,
  ],
]) {
  test(`a sweep with ${JSON.stringify(facts)} gives ${answer.join(', ')}`, () => {
    const question = sweepQuestion({ usableRuns: 1, failures: [], ...facts })
    assert.deepEqual(answerTo(question, 'exit'), answer)
  })
}
