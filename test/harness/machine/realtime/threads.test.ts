import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isCompilerThread, threadsOf } from '../../../../harness/machine/realtime/threads.ts'

test("this Node's compiler threads are recognized, and its main thread is not one", () => {
  assert.ok(threadsOf(process.pid).some(isCompilerThread))
  assert.equal(isCompilerThread(process.pid), false)
})
