/** Tests which events are posted to the telemetry thread and when, on a fake clock. */
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { ProtocolEvent } from '../../../agent/protocol/event.ts'
import type { HostTotals } from '../../../agent/runtime/agent-host.ts'
import { EventOutbox } from '../../../agent/runtime/event-outbox.ts'
import { memberRows } from '../../../agent/runtime/member-log.ts'
import type { EventBatch } from '../../../agent/runtime/thread-messages.ts'
import { HandDriver } from '../../support/hand-driver.ts'

const JOINED: ProtocolEvent = { kind: 'joined', atMs: 0, attempts: 0 }
const MEMBER: ProtocolEvent = {
  kind: 'member',
  atMs: 0,
  member: 'b',
  status: 'alive',
  incarnation: 0,
  why: 'joined',
}
const CYCLE: ProtocolEvent = {
  kind: 'probe-cycle',
  cycle: 1,
  target: 'b',
  sequence: 1,
  intendedMs: 0,
  sentMs: 0,
  endedMs: 1,
  outcome: 'timed-out',
  localHealth: 0,
  relays: [],
}
const ANSWERED: ProtocolEvent = {
  kind: 'answered',
  from: 'b',
  receivedMs: 0,
  sentMs: 0,
  context: { traceId: '1'.repeat(32), spanId: '2'.repeat(16), sampled: true },
}
const ANSWERS: EventBatch['answers'] = [[0, { peers: ['b'], rows: [] }]]

class Bench {
  readonly driver = new HandDriver()
  taken = 0
  totals: EventBatch['totals'] = []
  answers: EventBatch['answers'] = []
  readonly batches: EventBatch[] = []
  readonly outbox: EventOutbox

  constructor(intervalMs = 1000) {
    this.outbox = new EventOutbox({
      driver: this.driver,
      intervalMs,
      taken: () => this.taken,
      totals: () => this.totals,
      answers: () => this.answers,
      gc: () => [],
      stalls: () => undefined,
      post: (batch) => this.batches.push(batch),
    })
  }

  kinds(): string[][] {
    return this.batches.map(({ reports }) => reports.map(([, event]) => event.kind))
  }
}

describe('the outbox', () => {
  test('lets more events wait at the longest report interval, but not without a bound', () => {
    const firstBatchSize = (intervalMs: number): number => {
      const { outbox, driver, batches } = new Bench(intervalMs)
      for (let cycle = 0; cycle < 2000; cycle++) {
        outbox.push(0, CYCLE)
        driver.turn()
      }
      return batches[0].reports.length
    }
    assert.deepEqual([15_000, 60_000].map(firstBatchSize), [64, 1024])
  })

  test('posts membership events in the next turn, and leaves other events waiting', () => {
    const { outbox, driver, batches, kinds } = bound(new Bench())
    outbox.push(0, CYCLE)
    outbox.push(0, JOINED)
    assert.deepEqual(kinds(), [])
    driver.turn()
    assert.deepEqual(kinds(), [['joined']])
    assert.equal(batches[0]?.totals, undefined)
  })

  test('batches urgent events that follow closely, without holding them for the interval', () => {
    const { outbox, driver, batches } = bound(new Bench())
    outbox.push(0, MEMBER)
    driver.turn()
    assert.equal(batches.length, 1)
    for (let member = 0; member < 50; member++) {
      outbox.push(member % 2, MEMBER)
      driver.pass(1)
    }
    outbox.push(0, JOINED)
    assert.equal(batches.length, 1)
    driver.pass(100)
    assert.equal(batches.length, 2)
    const [, { members, reports } = {}] = batches
    assert.ok(members)
    const rows = memberRows(members)
    assert.deepEqual(
      [...rows.values()].map((one) => one.rows.length),
      [25, 25],
    )
    assert.deepEqual(reports, [[0, JOINED]])
    driver.pass(100)
    outbox.push(0, MEMBER)
    driver.turn()
    assert.equal(batches.length, 3)
  })

  test('posts waiting events and counters with the first event after an interval', () => {
    for (const intervalMs of [100, 1000, 5000]) {
      const { outbox, driver, batches, kinds } = bound(new Bench(intervalMs))
      outbox.push(0, CYCLE)
      driver.pass(intervalMs)
      assert.deepEqual(kinds(), [])
      outbox.push(0, CYCLE)
      driver.turn()
      assert.deepEqual(kinds(), [['probe-cycle', 'probe-cycle']])
      assert.deepEqual(batches[0]?.totals, [])
      assert.equal(batches[0].atMs, intervalMs)
    }
  })

  test('leaves a longer gap between urgent batches in a large cluster', () => {
    const batchesAt = (alive: number): number => {
      const bench = new Bench(5000)
      bench.totals = [[0, { members: { alive } } as HostTotals]]
      bench.outbox.report()
      for (let step = 0; step < 95; step++) {
        bench.outbox.push(0, MEMBER)
        bench.driver.turn()
        bench.driver.pass(10)
      }
      return bench.batches.filter(({ members }) => members !== undefined).length
    }
    assert.deepEqual([batchesAt(1000), batchesAt(10_000)], [10, 2])
  })

  test('splits the changes of a large join into batches, and loses none', () => {
    const { outbox, driver, batches } = bound(new Bench())
    for (let member = 0; member < 1200; member++) outbox.push(0, MEMBER)
    driver.turn()
    const sizes = batches.map(({ members }) => members && memberRows(members).get(0)?.rows.length)
    assert.deepEqual(sizes, [512, 512, 176])
  })

  test('posts early when many events are waiting', () => {
    const { outbox, driver, batches } = bound(new Bench())
    for (let event = 0; event < 512; event++) outbox.push(0, CYCLE)
    driver.turn()
    assert.equal(batches[0]?.reports.length, 512)
  })

  test('lets nothing wait longer than an interval and a half', () => {
    for (const intervalMs of [100, 1000, 5000]) {
      const { outbox, driver, kinds } = bound(new Bench(intervalMs))
      outbox.push(0, CYCLE)
      driver.pass(1.5 * intervalMs - 1)
      assert.deepEqual(kinds(), [])
      driver.pass(1)
      assert.deepEqual(kinds(), [['probe-cycle']])
    }
  })

  test('posts counters and answers while idle, but no more often than needed', () => {
    const bench = new Bench()
    bench.answers = ANSWERS
    bench.driver.pass(60_000)
    assert.ok(bench.batches.length > 1 && bench.batches.length <= 6)
    for (const { totals, answers, reports } of bench.batches) {
      assert.deepEqual([totals, answers, reports], [[], ANSWERS, []])
    }
  })

  test('posts everything when it closes, and sets no alarm afterwards', () => {
    const { outbox, driver, kinds } = bound(new Bench())
    outbox.push(0, CYCLE)
    outbox.push(0, JOINED)
    outbox.close()
    assert.deepEqual(kinds(), [['joined', 'probe-cycle']])
    driver.pass(60_000)
    assert.equal(kinds().length, 1)
    assert.equal(driver.dueMs, Number.POSITIVE_INFINITY)
  })

  test('drops and counts only trace-only events while the telemetry thread is behind', () => {
    const bench = new Bench()
    const { outbox, driver, batches, kinds } = bound(bench)
    for (let event = 0; event < 65_536; event++) outbox.push(0, ANSWERED)
    driver.turn()
    for (let event = 0; event < 10; event++) outbox.push(0, ANSWERED)
    outbox.push(0, CYCLE)
    outbox.report()
    assert.deepEqual(kinds().at(-1), ['probe-cycle'])
    assert.equal(batches.at(-1)?.eventsDropped, 10)
    bench.taken = 65_536
    outbox.push(0, ANSWERED)
    outbox.report()
    assert.deepEqual(kinds().at(-1), ['answered'])
    assert.equal(batches.at(-1)?.eventsDropped, 0)
  })
})

function bound(bench: Bench) {
  const { outbox, driver, batches } = bench
  return { outbox, driver, batches, kinds: () => bench.kinds() }
}
