import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { functionsOf, samplingErrorText } from '../../../../analysis/reports/flamegraph/wording.ts'

describe('shares of a few samples', () => {
  test('get a warning with the size of the error', () => {
    assert.equal(
      samplingErrorText('wall', 5),
      'only 5 busy samples: a share may be off by up to 44 percentage points',
    )
    assert.match(samplingErrorText('on-cpu', 999), /up to 3 percentage points$/)
  })

  test('get no warning with enough samples, or for timed waits', () => {
    assert.equal(samplingErrorText('wall', 1000), '')
    assert.equal(samplingErrorText('off-cpu', 5), '')
    assert.equal(functionsOf('main (7)', 'wall', 1000), 'main (7), excluding idle time')
  })

  test("have the warning in the table's caption", () => {
    assert.match(
      functionsOf('main (7)', 'wall', 5),
      /^main \(7\), excluding idle time; only 5 busy/,
    )
  })
})
