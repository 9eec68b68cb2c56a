import assert from 'node:assert/strict'
import { availableParallelism } from 'node:os'
import { describe, test } from 'node:test'
import { JoinQueue } from '../../../agent/runtime/join-queue.ts'
import { HandDriver } from '../../support/hand-driver.ts'

/** A queue on a fake clock, with the list of agents that it has started. */
function queueOf(count: number, members = 0, gone: readonly number[] = []) {
  const driver = new HandDriver()
  const started: number[] = []
  const join = (index: number): boolean => {
    if (gone.includes(index)) return false
    started.push(index)
    return true
  }
  const queue = new JoinQueue({ driver, count, join, membersOf: () => members })
  return { driver, started, queue }
}

describe('the join queue', () => {
  test('starts a small group at once', () => {
    const { driver, started, queue } = queueOf(4)
    queue.proceed()
    assert.deepEqual(started, [0, 1, 2, 3])
    assert.equal(driver.dueMs, Number.POSITIVE_INFINITY)
  })

  test('starts the next of many when one has joined, and only then', () => {
    const { driver, started, queue } = queueOf(100)
    queue.proceed()
    assert.equal(started.length, 8)
    queue.joined(3)
    queue.joined(0)
    driver.turn()
    assert.deepEqual(started.slice(8), [8, 9])
    driver.pass(60_000)
    assert.equal(started.length, 10)
  })

  test('pauses between agents, for longer in a larger cluster', () => {
    const [few, many] = [100, 1000].map((members) => {
      const { driver, started, queue } = queueOf(100, members)
      queue.proceed()
      for (let index = 0; index < 100; index++) {
        queue.joined(index)
        while (started.length < Math.min(100, index + 9)) driver.pass(1)
      }
      return driver.nowMs
    })
    const gapMs = 80 / availableParallelism()
    assert.ok(few !== undefined && many !== undefined)
    assert.ok(Math.abs(many - 91 * gapMs) <= 2 * 91, `${many} ms`)
    assert.ok(few < many / 5, `${few} ms`)
  })

  test('reserves no slot for an agent that stopped before its turn', () => {
    const gone = Array.from({ length: 20 }, (_, index) => 8 + index)
    const { driver, started, queue } = queueOf(40, 0, gone)
    queue.proceed()
    queue.joined(0)
    driver.turn()
    assert.deepEqual(started.slice(8), [28])
    for (const index of started) queue.joined(index)
    driver.turn()
    assert.equal(started.length, 17)
  })

  test('starts exactly one more agent for each that gives up', () => {
    const { driver, started, queue } = queueOf(100)
    queue.proceed()
    queue.joined(0)
    queue.stopped(1)
    driver.turn()
    assert.deepEqual(started.slice(8), [8, 9])
    queue.stopped(0)
    driver.turn()
    assert.equal(started.length, 10)
  })

  test('eventually starts every agent once, even if none joins', () => {
    const { driver, started, queue } = queueOf(20)
    queue.proceed()
    driver.pass(1000)
    assert.deepEqual(
      started,
      Array.from({ length: 20 }, (_, index) => index),
    )
    assert.equal(driver.dueMs, Number.POSITIVE_INFINITY)
  })

  test('waits for the agents started before the first join, before starting others', () => {
    const { driver, started, queue } = queueOf(100)
    queue.proceed()
    driver.pass(500)
    assert.equal(started.length, 24)
    for (let index = 0; index < 16; index++) queue.joined(index)
    driver.turn()
    assert.equal(started.length, 24)
    queue.joined(16)
    driver.turn()
    assert.equal(started.length, 25)
  })

  test('starts no agent after it is closed', () => {
    const { driver, started, queue } = queueOf(20)
    queue.proceed()
    queue.close()
    queue.joined(0)
    driver.pass(60_000)
    assert.equal(started.length, 8)
  })
})
