import assert from 'node:assert/strict'
import { test } from 'node:test'
import { periodProfile } from '../../../../analysis/profiles/readers/period-profile.ts'
import { periodWeights } from '../../../support/period-weights.ts'

function sample(tid: number, atS: number, ...names: string[]) {
  return { tid, atS, weightS: 0.5, stack: names.map((name) => ({ name, file: '', line: 0 })) }
}

test('each period gets the samples of its threads, from its start until before its end', () => {
  const samples = [
    sample(7, 3, 'late'),
    sample(7, 1, 'main', 'answer'),
    sample(8, 2, 'other'),
    sample(7, 2, 'main', 'answer'),
    sample(7, 0, 'early'),
  ]
  const periods = [
    { tids: [7], fromS: 1, toS: 3 },
    { tids: [9], fromS: 0, toS: 9 },
    { tids: [7, 8], fromS: 2, toS: 2.01 },
  ]
  assert.deepEqual(periodWeights(periodProfile('wall', samples, periods)), {
    '1 main;answer': 1,
    '3 main;answer': 0.5,
    '3 other': 0.5,
  })
})
