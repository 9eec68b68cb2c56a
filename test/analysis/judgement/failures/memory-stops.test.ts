import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeCase } from '../../../../analysis/check/judge.ts'
import { judgeRun } from '../../../../analysis/check/random/judge-run.ts'
import { steepGrowth } from '../../../../analysis/judgement/failures/memory-stops.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { CaseScript, LIMITS } from '../../../support/case-script.ts'
import { FLAWLESS, MEMORY_STOP } from '../../../support/flawed-runs.ts'
import { scheduleOf } from '../../../support/random-schedules.ts'

const use = (member, mibPerS, wallS) => ({
  members: [member],
  bytes: 2 ** 30,
  growthBytesPerS: mibPerS * 2 ** 20,
  wallS,
})

test('growth is steep if it is both fast and large, in any one member', () => {
  assert.deepEqual(steepGrowth([use('a', 8, 5), use('b', 0.1, 3600)]), [])
  const [{ code, message }] = steepGrowth([use('a', 0, 30), use('b', 5, 30), use('c', 50, 30)])
  assert.equal(code, 'memory-growth')
  assert.match(message, /member c .*50\.0 MiB\/s.*1 other/)
})

function judgementsOf(...culprits) {
  const exits = culprits.map((isCulprit) => ({
    members: ['c'],
    code: null,
    signal: 'SIGKILL',
    afterS: 5,
    lastLines: ['fatal: unrelated'],
    memory: { ...MEMORY_STOP, isCulprit },
  }))
  const record = { ...FLAWLESS, ...new CaseScript().record(), outcome: 'failed', exits }
  return [
    useOfRun(record, 'compare').failure?.signature,
    judgeCase(record, LIMITS).result,
    judgeRun(record, scheduleOf([]), LIMITS).failures.map(({ signature }) => signature),
  ]
}

test('a kill for lack of memory counts against the subject only if a member caused it', () => {
  assert.deepEqual(judgementsOf(false), [undefined, 'inconclusive', []])
  assert.deepEqual(judgementsOf(true, false), [
    'memory exhausted',
    'failed',
    ['exited: memory exhausted'],
  ])
})

test('steep growth begins at 1 MiB a second and 100 MiB', () => {
  const uses = [use('a', 1, 100), use('a', 0.99, 200), use('a', 2, 49)]
  assert.deepEqual(
    uses.map((one) => steepGrowth([one]).length),
    [1, 0, 0],
  )
})
