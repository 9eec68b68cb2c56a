import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import {
  functionsOf,
  sampledShare,
  samplingErrorText,
} from '../../../../analysis/stacks/graph/wording.ts'

describe('shares of a few samples', () => {
  test('get a warning with the size of the error', () => {
    assert.equal(
      samplingErrorText({ kind: 'wall' }, 25),
      'only 25 busy samples: a share may be off by up to 20 percentage points',
    )
    assert.match(samplingErrorText({ kind: 'on-cpu' }, 999), /up to 3 percentage points$/)
  })

  test('have no more digits than the samples support', () => {
    const shares = [1 / 95, 0.004, 0.998, 1]
    assert.deepEqual(
      shares.map((one) => sampledShare(one, { kind: 'wall' }, 500)),
      ['1 %', '< 1 %', '> 99 %', '100 %'],
    )
    assert.deepEqual(
      shares.map((one) => sampledShare(one, { kind: 'on-cpu' }, 10_000)),
      ['1.1 %', '0.4 %', '99.8 %', '100 %'],
    )
  })

  test('get no warning with enough samples, or for timed waits', () => {
    assert.equal(samplingErrorText({ kind: 'wall' }, 1000), '')
    assert.equal(samplingErrorText({ kind: 'off-cpu' }, 5), '')
    assert.equal(functionsOf('main (7)', { kind: 'wall' }, 1000), 'main (7), excluding idle time')
  })

  test("have the warning in the table's caption", () => {
    assert.match(
      functionsOf('main (7)', { kind: 'wall' }, 5),
      /^main \(7\), excluding idle time; only 5 busy/,
    )
  })
})
