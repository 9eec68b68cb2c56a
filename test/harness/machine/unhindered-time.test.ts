import assert from 'node:assert/strict'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { test } from 'node:test'
import { unhinderedTimeout } from '../../../harness/machine/unhindered-time.ts'
import { replaceProperty } from '../../support/replace-property.ts'

test('a timeout leaves out the longest wait for a CPU, also of a thread that starts later and ends', (t) => {
  let waitedMs: Record<string, number> = { 1: 50_000 }
  let nowMs = 0
  using replaced = new DisposableStack()
  replaced.defer(syncBuiltinESMExports)
  replaced.use(replaceProperty(performance, 'now', () => nowMs))
  replaced.use(replaceProperty(fs, 'readdirSync', () => Object.keys(waitedMs)))
  replaced.use(
    replaceProperty(fs, 'readFileSync', (path) => `1 ${waitedMs[path.split('/')[4]] * 1e6} 1`),
  )
  syncBuiltinESMExports()
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const signal = unhinderedTimeout(1, 10_000)
  const isAbortedAfter = (ms: number) => {
    nowMs += ms
    t.mock.timers.tick(ms)
    return signal.aborted
  }
  waitedMs = { 1: 52_000, 2: 6000 }
  assert.equal(isAbortedAfter(10_000), false)
  waitedMs = { 1: 52_000 }
  assert.deepEqual([isAbortedAfter(5999), isAbortedAfter(1)], [false, true])
})
