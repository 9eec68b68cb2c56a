/** Evidence about a member is given only for periods that it covers without a gap. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { StallsEvent } from '../../../../agent/contract.ts'
import { ThreadLog } from '../../../../harness/run/record/thread-log.ts'

function report(sinceNs: number, timeNs: number, rest: Partial<StallsEvent> = {}): StallsEvent {
  return {
    event: 'stalls',
    agent: 'a',
    sinceNs,
    timeNs,
    rows: [],
    gc: [],
    gcUntilNs: timeNs,
    ...rest,
  }
}
const during = (fromNs: number, toNs: number) => ({ fromNs, toNs })

test('a history has the overlapping stalls, and waits for collections that are reported later', () => {
  const log = new ThreadLog()
  log.place('a', 1)
  log.place('sibling', 1)
  log.takeStalls(
    1,
    report(0, 100, {
      rows: [
        [10, 20, 9, 0, 0, false],
        [50, 70, 18, 1, 2, true],
      ],
      gcUntilNs: 5,
    }),
  )
  const stalls = [
    { fromNs: 50, toNs: 70, ranNs: 18, waitedNs: 1, errorNs: 2, wasInterrupted: true },
  ]
  assert.deepEqual(log.historyOf('a', during(60, 80)), {
    stalls,
    collections: [],
    hasAllCollections: false,
  })
  log.takeStalls(
    1,
    report(100, 200, {
      gc: [
        [11, 19],
        [51, 69],
      ],
    }),
  )
  assert.deepEqual(log.historyOf('sibling', during(60, 80)), {
    stalls,
    collections: [during(51, 69)],
    hasAllCollections: true,
  })
})

test('there is no history before the first report, across a gap, after the last, or for another member', () => {
  const log = new ThreadLog()
  log.place('a', 1)
  log.place('a', 2)
  for (const [sinceNs, timeNs] of [
    [10, 20],
    [20, 30],
    [40, 50],
  ] as const)
    log.takeStalls(1, report(sinceNs, timeNs))
  log.takeStalls(2, report(70, 80))
  const periods = [during(15, 25), during(72, 78), during(5, 15), during(25, 45), during(45, 55)]
  assert.deepEqual(
    periods.map((period) => log.historyOf('a', period) !== undefined),
    [true, true, false, false, false],
  )
  assert.equal(log.historyOf('b', during(15, 25)), undefined)
})

test('old entries are dropped, except those of the slowest probes’ members', () => {
  const log = new ThreadLog(() => [{ members: ['a'], sentNs: 15e9 }], 100)
  const signs = {
    ranNs: 1,
    waitedNs: 0,
    slices: 1,
    isStopped: false,
    hasWokenAll: false,
    wokenSleepers: 0,
  }
  log.place('a', 1)
  log.place('b', 2)
  for (let at = 0; at < 1000; at++) {
    for (const pid of [1, 2])
      log.takeInterval(pid, { ...during(at * 10e9, (at + 1) * 10e9), ...signs })
  }
  const countAt = (member: string, atS: number) =>
    log.intervalsOf(member, during(atS * 1e9, (atS + 10) * 1e9))?.length
  assert.deepEqual(
    [countAt('a', 15), countAt('b', 15), countAt('a', 5005), countAt('b', 9905)],
    [2, undefined, undefined, 2],
  )
})
