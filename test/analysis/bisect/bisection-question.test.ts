import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bisectionQuestion } from '../../../analysis/bisect/bisection-question.ts'
import { answerTo } from '../../support/answers.ts'

const COMMIT = { sha: 'a', subject: 'the change' }
const FOUND = { outcome: 'found', culprit: COMMIT, suspects: [COMMIT], steps: [] }
const crash = (hasStack) => ({ kind: 'exit', signature: 'exited: SIGSEGV', hasStack })
const otherwise = (verdict) => ({ sha: 'b', verdict, otherFailure: 'violation: two leaders' })

for (const [name, changes, mark, code] of [
  ['a culprit', {}, 'good', 0],
  ['a crash with a stack', { sought: [crash(true)] }, 'good', 0],
  [
    'a violation, which has no stack',
    { sought: [{ kind: 'violation', hasStack: false }] },
    'good',
    0,
  ],
  ['one crash without a stack', { sought: [crash(true), crash(false)] }, 'attention', 0],
  ['unfinished costs', { warnings: [{ code: 'cost-unfinished' }] }, 'attention', 0],
  ['a shared shortage of CPU', { warnings: [{ code: 'shared-cpu-shortage' }] }, 'good', 0],
  ['another failure at a judged commit', { steps: [otherwise('good')] }, 'attention', 0],
  ['another failure at a skipped commit', { steps: [otherwise('skipped')] }, 'good', 0],
  ['a find that names no commit', { culprit: null }, 'attention', 0],
  ['a range', { outcome: 'range' }, 'attention', 3],
  ['no difference', { outcome: 'no-difference' }, 'attention', 3],
  ['undecided ends', { outcome: 'undecided' }, 'attention', 3],
  ['an interruption', { outcome: 'interrupted' }, 'attention', 130],
]) {
  test(`a bisection with ${name} is ${mark}, and exits with ${code}`, () => {
    assert.deepEqual(answerTo(bisectionQuestion({ ...FOUND, ...changes })), [mark, code])
  })
}
