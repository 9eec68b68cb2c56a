/** Tests the alarm on the real clock: it fires once, never early, and respects rescheduling and cancellation. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Alarm } from '../../../agent/runtime/alarm.ts'
import { monotonicClock } from '../../../agent/runtime/clock.ts'

const clock = monotonicClock()

test('never fires early, at any fraction of a millisecond', async () => {
  for (const waitMs of [0, 0.05, 0.3, 0.999, 1.5, 2.2, 7.7]) {
    const dueMs = clock.nowMs() + waitMs
    await new Promise<void>((resolve) => new Alarm(clock, resolve).set(dueMs))
    assert.ok(dueMs <= clock.nowMs(), `${waitMs} ms`)
  }
})

test('fires for a time in the past, but not synchronously', async () => {
  let isDone = false
  const rung = new Promise<boolean>((resolve) => {
    new Alarm(clock, () => resolve(isDone)).set(clock.nowMs() - 5)
  })
  isDone = true
  assert.equal(await rung, true)
})

test('fires only at the new time after rescheduling', async () => {
  const rings: number[] = []
  const startMs = clock.nowMs()
  const second = Promise.withResolvers<void>()
  const alarm = new Alarm(clock, () => {
    rings.push(clock.nowMs() - startMs)
    second.resolve()
  })
  alarm.set(startMs + 2)
  alarm.set(startMs + 30)
  await second.promise
  assert.equal(rings.length, 1)
  assert.ok((rings[0] ?? 0) >= 30)
})

test('does not fire after cancellation', async () => {
  let rings = 0
  const alarm = new Alarm(clock, () => rings++)
  alarm.set(clock.nowMs() + 3)
  alarm.set(Number.POSITIVE_INFINITY)
  const later = clock.nowMs() + 20
  await new Promise<void>((resolve) => new Alarm(clock, resolve).set(later))
  assert.equal(rings, 0)
})
