import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  countInvalid,
  invalidRunWarnings,
} from '../../../../analysis/judgement/findings/invalid-runs.ts'
import { useOfRun } from '../../../../analysis/judgement/findings/use-of-run.ts'
import { judgeCpuDelay } from '../../../../analysis/metrics/cpu-shortage.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 3, durationS: 2 })
const cpuDelay = judgeCpuDelay([{ source: 'steal', peakS: 2, typicalS: null }], {
  peakS: 1,
  typicalS: 1,
})

for (const [name, changes, kind] of [
  ['a complete run', {}, undefined],
  ['a run that was short of CPU', { cpuDelay }, 'short-of-cpu'],
  ['a failed run that was short of CPU', { cpuDelay, outcome: 'failed' }, 'short-of-cpu'],
  ['an interrupted run that was short of CPU', { cpuDelay, outcome: 'interrupted' }, 'interrupted'],
  ['an unconverged run that was short of CPU', { cpuDelay, convergenceS: null }, 'short-of-cpu'],
  ['an unconverged run', { convergenceS: null }, 'not-converged'],
  ['a failed run', { outcome: 'failed' }, 'unfinished'],
] as const) {
  test(`the problem of ${name} is ${kind}`, () => {
    assert.equal(useOfRun({ ...record, ...changes }, 'compare').problem?.code, kind)
  })
}

test('invalid runs add to earlier counts, and each kind that occurred gets a warning', () => {
  const problems = (['short-of-cpu', 'unfinished', 'short-of-cpu'] as const).map((code) => ({
    code,
    message: '',
  }))
  const counts = countInvalid([undefined, ...problems])
  const total = countInvalid(problems, { cpuShortage: 5, notConverged: 1 })
  assert.deepEqual([counts.cpuShortage, counts.notConverged], [2, 0])
  assert.deepEqual([total.cpuShortage, total.notConverged], [7, 1])
  assert.deepEqual(
    [undefined, counts, total].map((one) => invalidRunWarnings(one).map(({ code }) => code)),
    [[], ['short-of-cpu'], ['short-of-cpu', 'not-converged']],
  )
})
