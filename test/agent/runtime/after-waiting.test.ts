import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterWaiting } from '../../../agent/runtime/after-waiting.ts'

test('acts once, when the time has passed', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] })
  const act = t.mock.fn()
  afterWaiting(700, act)
  const calls = [699, 1, 5000].map((ms) => {
    t.mock.timers.tick(ms)
    return act.mock.callCount()
  })
  assert.deepEqual(calls, [0, 1, 1])
})

test('a stall does not use up the time', async () => {
  const { promise, resolve } = Promise.withResolvers<string>()
  afterWaiting(200, () => resolve('gave up'))
  const work = sleep(250, 'done')
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)
  assert.equal(await Promise.race([promise, work]), 'done')
  assert.equal(await promise, 'gave up')
})
