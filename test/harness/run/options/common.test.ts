import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { UserError } from '../../../../harness/machine/errors.ts'
import { readOptions } from '../../../../harness/machine/option.ts'
import { conditionOptions, readThreshold } from '../../../../harness/run/options/common.ts'

function failure(text: string): UserError {
  try {
    readThreshold(text)
  } catch (error) {
    assert.ok(error instanceof UserError)
    return error
  }
  return assert.fail(`${text} was read`)
}

describe('a threshold on the command line', () => {
  test('is read before anything starts', () => {
    assert.equal(readThreshold('rtt.p99<1ms').limit, 0.001)
  })

  test('with a typo is refused, with the closest metric', () => {
    const { message, suggestion, exitCode } = failure('rtt.p9<1ms')
    assert.equal(message, 'unknown metric rtt.p9')
    assert.match(suggestion ?? '', /^Did you mean rtt\.p9\d\? Metrics: rtt\.p50, /)
    assert.equal(exitCode, 2)
    assert.match(failure('rtt.p99').suggestion ?? '', /Quote it/)
  })
})

test('a share is a percentage or a fraction, also a very small number', () => {
  const losses = ['5%', '0.05', 1e-7].map((loss) => readOptions(conditionOptions, { loss }).loss)
  assert.deepEqual(losses, [0.05, 0.05, 1e-7])
})

test('a delay is a number of milliseconds, or text with optional jitter', () => {
  assert.deepEqual(
    [20, '20ms±5ms', '1s+-5ms'].map((delay) => readOptions(conditionOptions, { delay }).delay),
    [{ delayMs: 20 }, { delayMs: 20, jitterMs: 5 }, { delayMs: 1000, jitterMs: 5 }],
  )
})
