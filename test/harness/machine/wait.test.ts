import assert from 'node:assert/strict'
import { test } from 'node:test'
import { onAbort, waitFor } from '../../../harness/machine/wait.ts'

const never = new AbortController().signal

test('a pause never ends early', async () => {
  for (let round = 0; round < 20; round++) {
    const startedMs = performance.now()
    await waitFor(1.3, never)
    assert.ok(performance.now() - startedMs >= 1.3)
  }
})

test('a duration that has passed starts no timer', async () => {
  for (const durationMs of [-5, 0]) assert.equal(await stateOf(waitFor(durationMs, never)), 'ended')
})

test('an abort ends a pause, without an error', async () => {
  const controller = new AbortController()
  const pause = waitFor(3_600_000, controller.signal)
  assert.equal(await stateOf(pause), 'waiting')
  controller.abort()
  assert.equal(await stateOf(pause), 'ended')
})

test('many waits on one signal are not reported as a leak', async (t) => {
  const warnings = t.mock.method(process, 'emitWarning', () => {})
  for (const wait of [(signal) => waitFor(1, signal), (signal) => onAbort(signal, () => {})]) {
    const { signal } = new AbortController()
    await Promise.all(Array.from({ length: 16 }, () => wait(signal)))
  }
  assert.equal(warnings.mock.callCount(), 0)
})

/** The state before any timer has had a chance to fire. */
function stateOf(pause: Promise<void>): Promise<string> {
  // A tick that is queued from a microtask runs after all other microtasks.
  const waiting = Promise.resolve().then(
    () => new Promise<string>((resolve) => process.nextTick(resolve, 'waiting')),
  )
  return Promise.race([pause.then(() => 'ended'), waiting])
}
