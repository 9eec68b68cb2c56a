import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { agentNodeFlags } from '../../../agent/process/node-flags.ts'
import { collectBetweenProbes, type Heap, ownHeap } from '../../../agent/runtime/collector.ts'
import { compilerOf, suspendCompiling } from '../../../agent/runtime/tiering.ts'
import { untunedHeap, useMocks } from '../../support/mocks.ts'

useMocks(untunedHeap)

/** A driver with one alarm, on virtual time. */
function virtualDriver() {
  let [nowMs, dueMs, fire] = [0, Number.POSITIVE_INFINITY, () => {}]
  return {
    clock: { nowMs: () => nowMs },
    alarm(onDue: () => void) {
      fire = onDue
      return {
        set(atMs: number) {
          dueMs = atMs
        },
      }
    },
    advanceTo(endMs: number) {
      while (dueMs <= endMs) {
        ;[nowMs, dueMs] = [dueMs, Number.POSITIVE_INFINITY]
        fire()
      }
      nowMs = endMs
    },
  }
}

/** A young generation that fills by `sharePerS`. It records when it was collected, and how full it was. */
function fillingHeap(clock: { nowMs(): number }, sharePerS: number) {
  const collections: { atMs: number; share: number }[] = []
  const youngShare = () => ((clock.nowMs() - (collections.at(-1)?.atMs ?? 0)) / 1000) * sharePerS
  const collect = () => void collections.push({ atMs: clock.nowMs(), share: youngShare() })
  return { collections, youngShare, collect } satisfies Heap & { collections: unknown }
}

describe('collecting between probes', () => {
  test('begins empty, and leaves a default run without a collection', () => {
    const driver = virtualDriver()
    const heap = fillingHeap(driver.clock, 0.015)
    collectBetweenProbes(heap, driver, () => 0.5)
    driver.advanceTo(33_000)
    assert.deepEqual(
      heap.collections.map(({ atMs }) => atMs),
      [0, 0],
    )
  })

  test('comes before V8 would collect, even at twice the idle allocation and the longest wait', () => {
    const driver = virtualDriver()
    const heap = fillingHeap(driver.clock, 0.03)
    collectBetweenProbes(heap, driver, () => 0.999)
    driver.advanceTo(600_000)
    const shares = heap.collections.slice(2).map(({ share }) => share)
    assert.equal(shares.length, 25)
    assert.ok(Math.min(...shares) >= 0.6 && Math.max(...shares) < 0.8)
  })

  test('takes its times from the random source, and stops when told to', () => {
    const driver = virtualDriver()
    const heap = fillingHeap(driver.clock, 1)
    const draws = [0.125, 0.8125]
    const stop = collectBetweenProbes(heap, driver, () => draws.shift() ?? 0)
    driver.advanceTo(10_000)
    stop()
    driver.advanceTo(60_000)
    assert.deepEqual(
      heap.collections.map(({ atMs }) => atMs),
      [0, 0, 4250, 9875],
    )
  })

  test("reads the share of this thread's young generation", () => {
    const heap = ownHeap()
    // With a collection in between, one pair of readings can fall.
    const rises = Array.from({ length: 5 }, () => {
      const before = heap.youngShare()
      const garbage = Array.from({ length: 2000 }, (_, index) => ({ index }))
      const after = heap.youngShare()
      return garbage.length > 0 && before < after && after <= 1
    })
    assert.ok(rises.includes(true))
  })
})

describe('suspending the compiler', () => {
  test('applies only to idle agents', () => {
    assert.deepEqual(
      [1000, 10].map((ms) => compilerOf(agentNodeFlags(1, ms))),
      ['in-thread', 'concurrent'],
    )
  })

  test('lasts ten minutes', () => {
    const [driver, stages] = [virtualDriver(), [] as string[]]
    suspendCompiling(driver, (stage) => stages.push(stage))
    driver.advanceTo(599_999)
    assert.deepEqual(stages, ['suspended'])
    driver.advanceTo(600_000)
    assert.deepEqual(stages, ['suspended', 'usual'])
  })

  test('ends at once, and only once, for a busy agent', () => {
    const [driver, stages] = [virtualDriver(), [] as string[]]
    const resume = suspendCompiling(driver, (stage) => stages.push(stage))
    resume()
    resume()
    driver.advanceTo(700_000)
    assert.deepEqual(stages, ['suspended', 'usual'])
  })
})
