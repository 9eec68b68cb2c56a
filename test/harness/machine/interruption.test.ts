import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { listenForInterruption } from '../../../harness/machine/interruption.ts'

describe('an interruption', () => {
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    test(`by ${name} is told of once, and the process goes on`, () => {
      let told = 0
      const others = process.listeners(name)
      using interruption = listenForInterruption(() => {
        told += 1
      })
      assert.equal(interruption.signal.aborted, false)
      // The signal is not really emitted, because that would end the test runner too.
      const interrupt = process.listeners(name).find((listener) => !others.includes(listener))
      interrupt?.(name)
      // npm forwards the terminal's signal: the same Ctrl-C comes twice.
      interrupt?.(name)
      assert.equal(interruption.signal.aborted, true)
      assert.equal(told, 1)
    })
  }

  test('is no longer handled after disposal', () => {
    const before = process.listenerCount('SIGINT')
    listenForInterruption(() => {})[Symbol.dispose]()
    assert.equal(process.listenerCount('SIGINT'), before)
  })
})
