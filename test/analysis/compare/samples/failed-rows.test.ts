import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pastFailureNotes } from '../../../../analysis/compare/samples/failed-rows.ts'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { compareTexts } from '../../../support/compared-texts.ts'

function history(text) {
  const series = parseSamples(text.replaceAll(' ', '\n'), { isHistory: true }).all()
  return {
    values: series[0].lists[0].join(' '),
    problems: series[0].problems.bad,
    notes: pastFailureNotes(series).map(({ code }) => code),
  }
}

test('a failure that five successes follow is a note and not a problem', () => {
  assert.deepEqual(history('time,status 2,crash 41,ok 43,ok 42,ok 44,ok 41,ok'), {
    values: '41 43 42 44 41',
    problems: 0,
    notes: ['past-failures'],
  })
})

test('a recent failure is a problem', () => {
  assert.deepEqual(history('time,status 41,ok 2,crash 43,ok 42,ok 44,ok 41,ok'), {
    values: '41 43 42 44 41',
    problems: 1,
    notes: [],
  })
})

test('a run that counted errors is left out only if it did no work', () => {
  assert.equal(history('time,rows,errors 2,0,1 41,7,0 43,7,0').values, '41 43')
  assert.equal(history('time,rows,errors 47,7,1 41,7,0 43,7,0').values, '47 41 43')
})

test('a side whose runs failed can lose, but cannot win', async () => {
  const runs = (ms, status) =>
    `time_ms,status\n${[1, 1.01, 0.99, 1.02, 0.98, 1].map((one) => `${one * ms},${status}`).join('\n')}`
  for (const [base, candidate, verdict] of [
    [runs(100, 'ok'), runs(2, 'crash'), 'inconclusive'],
    [runs(2, 'crash'), runs(100, 'ok'), 'inconclusive'],
    [runs(100, 'ok'), runs(900, 'timeout'), 'regression'],
    [runs(100, 'ok'), runs(2, 'ok'), 'improvement'],
  ])
    assert.equal((await compareTexts(base, candidate)).metrics[0].verdict, verdict)
})
