import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { Timers } from '../../../agent/protocol/timers.ts'

test('timers fall due in order of time, whatever the order they were set in', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat()), (times) => {
      const timers = new Timers<number>()
      for (const atMs of times) timers.schedule(atMs, atMs)
      const fired: number[] = []
      for (;;) {
        const value = timers.takeDue(Number.MAX_SAFE_INTEGER)
        if (value === undefined) break
        fired.push(value)
      }
      assert.deepEqual(
        fired,
        times.toSorted((a, b) => a - b),
      )
    }),
  )
})

test('cancelled timers neither fire nor count as next', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat({ max: 50 }), fc.boolean())), (plan) => {
      const timers = new Timers<number>()
      const set = plan.map(([atMs, keep]) => ({ keep, atMs, timer: timers.schedule(atMs, atMs) }))
      for (const { keep, timer } of set) if (!keep) timers.cancel(timer)
      const kept = set.filter(({ keep }) => keep).map(({ atMs }) => atMs)
      assert.equal(timers.nextMs(), Math.min(...kept))
      let fired = 0
      while (timers.takeDue(50) !== undefined) fired++
      assert.equal(fired, kept.length)
    }),
  )
})

test('of timers with the same time, the one that was scheduled first fires first', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(2), fc.boolean()), { maxLength: 1000 }), (plan) => {
      const timers = new Timers<number>()
      const set = plan.map(([atMs], index) => timers.schedule(atMs, index))
      // Enough of them, and the heap is swept.
      for (const [index, [, keep]] of plan.entries()) if (!keep) timers.cancel(set[index])
      const fired = Array.from({ length: plan.length }, () => timers.takeDue(2))
      const kept = [...plan.keys()].filter((index) => plan[index]?.[1])
      const timeOf = (index: number) => plan[index]?.[0] ?? 0
      assert.deepEqual(
        fired.filter((index) => index !== undefined),
        kept.sort((one, other) => timeOf(one) - timeOf(other) || one - other),
      )
    }),
  )
})

test('a timer is not due before its time', () => {
  const timers = new Timers<string>()
  timers.schedule(10, 'later')
  assert.equal(timers.takeDue(9.999), undefined)
  assert.equal(timers.takeDue(10), 'later')
})

test('thousands of cancelled timers are swept out, and the others still fall due in order', () => {
  const timers = new Timers<number>()
  const set = Array.from({ length: 10_000 }, (_, index) => {
    const atMs = (index * 7919) % 10_007
    return timers.schedule(atMs, atMs)
  })
  const left = set.filter((timer, index) => {
    if (index % 10 !== 0) timers.cancel(timer)
    return index % 10 === 0
  })
  const fired = left.map(() => timers.takeDue(Number.MAX_SAFE_INTEGER))
  assert.deepEqual(
    fired,
    left.map(({ atMs }) => atMs).toSorted((a, b) => a - b),
  )
  assert.equal(timers.takeDue(Number.MAX_SAFE_INTEGER), undefined)
})
