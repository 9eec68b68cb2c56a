import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judged } from '../../../support/judged-stages.ts'
import type { Behaviour } from '../../../support/staged-runs.ts'

test('a noisy subject with occasional errors and false positives fails at most 5 % of no-op gates', () => {
  const flaky = { flaw: 'false-deaths', logs: ['timeout'], often: 0.15 } as const
  const failed = Array.from({ length: 60 }, (_, seed) =>
    judged(flaky as never, flaky as never, seed, 0.15),
  ).filter(({ exitCodes }) => exitCodes.regression !== 0)
  assert.ok(failed.length <= 3, `${failed.length} of 60`)
})

test('round trips that are 8.5 % faster are an improvement despite noise, and a no-op is none', () => {
  const verdicts = (candidate: Behaviour) =>
    [1, 2, 3, 4, 5].map((seed) => judged(candidate, {}, seed, 0.03).verdict)
  assert.deepEqual(new Set(verdicts({ rtt: 0.915, cpu: 0.922 })), new Set(['improvement']))
  assert.equal(verdicts({}).includes('improvement'), false)
})
