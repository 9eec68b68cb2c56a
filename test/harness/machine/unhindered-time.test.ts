import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { type TestContext, test } from 'node:test'
import { unhinderedTimeout } from '../../../harness/machine/unhindered-time.ts'
import { replaceProperty } from '../../support/replace-property.ts'

/** A timeout of 10 s for a process whose threads have waited for a CPU for `waitedMs`, by thread id. */
function startTimeout(t: TestContext, waitedMs: Record<string, number>) {
  let nowMs = 0
  const replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  replaced.use(replaceProperty(performance, 'now', () => nowMs))
  replaced.use(replaceProperty(fs, 'readdirSync', () => Object.keys(waitedMs)))
  replaced.use(
    replaceProperty(fs, 'readFileSync', (path) => `1 ${waitedMs[path.split('/')[4]] * 1e6} 1`),
  )
  syncBuiltinESMExports()
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { signal } = replaced.use(unhinderedTimeout(1, 10_000))
  return Object.assign(replaced, {
    isAbortedAfter(ms: number, nowWaitedMs = waitedMs) {
      waitedMs = nowWaitedMs
      nowMs += ms
      t.mock.timers.tick(ms)
      return signal.aborted
    },
  })
}

test('a timeout leaves out the longest wait for a CPU, also of a thread that starts later and ends', (t) => {
  using timeout = startTimeout(t, { 1: 50_000 })
  assert.equal(timeout.isAbortedAfter(10_000, { 1: 52_000, 2: 6000 }), false)
  assert.equal(timeout.isAbortedAfter(5999, { 1: 52_000 }), false)
  assert.equal(timeout.isAbortedAfter(1), true)
})

test('a thread that never gets a CPU extends a timeout only tenfold', (t) => {
  using timeout = startTimeout(t, { 1: 0 })
  assert.equal(timeout.isAbortedAfter(99_000, { 1: 99_000 }), false)
  assert.equal(timeout.isAbortedAfter(1000, { 1: 100_000 }), true)
})
