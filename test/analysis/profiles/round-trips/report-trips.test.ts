import assert from 'node:assert/strict'
import { test } from 'node:test'
import { periodProfile } from '../../../../analysis/profiles/readers/period-profile.ts'
import { reportTrips } from '../../../../analysis/profiles/round-trips/report-trips.ts'
import { TripStacks } from '../../../../analysis/round-trips/trip-stacks.ts'
import { LOCK, Peer, SLEEP, WORK } from '../../../support/thread-scenes.ts'

const USUAL = ['on-cpu 1 40 50 main decode', 'on-cpu 1 5000 3000 main housekeeping']
const frameOf = (name) => ({
  name,
  file: 'member',
  line: 0,
  layer: /^[a-z]+$/.test(name) ? 'own' : 'stdlib',
})

/** Forty ordinary round trips, and `count` slow ones, of which four are sampled. A sample is `KIND TID AT_US WEIGHT_US FRAME...`. */
function reportOf(script, lines, count = 4) {
  const peer = new Peer()
  const ordinary = [...peer.usually(), ...peer.usually()]
  const slow = Array.from({ length: count }, () => peer.answer(script, 1100))
  const stacks = new TripStacks(() => [1, 2])
  const traced = [...ordinary, ...slow].map((trip) => stacks.ask(trip, trip.steps))
  const samples = [...ordinary, ...slow].flatMap((trip) =>
    [...USUAL, ...(slow.slice(0, 4).includes(trip) ? lines : [])].map((line) => {
      const [kind, tid, atUs, weightUs, ...names] = line.split(' ')
      const atS = trip.fromNs / 1e9 + atUs / 1e6
      return { kind, tid: Number(tid), atS, weightS: weightUs / 1e6, stack: names.map(frameOf) }
    }),
  )
  for (const [kind, own] of Map.groupBy(samples, ({ kind }) => kind))
    stacks.take(periodProfile(kind, own, stacks.periods))
  return reportTrips(traced.map((read) => read()))
}

const microseconds = (seconds) => Math.round(seconds * 1e6)

test('the profiles add up to one round trip, without the larger cost outside it', () => {
  const { report, profiles } = reportOf(SLEEP, [])
  const totals = profiles.map(({ threads }) => threads[0].tree.self.reduce((a, b) => a + b))
  assert.deepEqual(totals.map(microseconds), [100, 1100])
  assert.deepEqual(
    report.costs.map(({ name, timeS }) => [name, microseconds(timeS)]),
    [
      ['decode', 50],
      ['(waking up)', 30],
      ['(running, not sampled)', 20],
    ],
  )
})

const LATE = '1 running 1030, 1 asleep 1120'
const INTERRUPTED =
  '1 running 30, 1 asleep 60, 1 running 500, 1 asleep 520, 1 running 1060, 1 asleep 1120'
for (const [name, script, lines, site] of [
  ['work', WORK, ['on-cpu 1 500 1000 main hash'], 'works hash'],
  ['a sleep', SLEEP, ['off-cpu 1 61 1000 main flush __x64_sys_fsync'], 'waits disk fsync flush'],
  [
    'a disk wait that is sampled as it ends',
    SLEEP,
    ['on-cpu 1 1070 10 main flush fsyncSync'],
    'waits disk fsyncSync flush',
  ],
  ['a sleep before a sample of other work', SLEEP, ['on-cpu 1 1070 10 main encode'], 'waits'],
  ['a sleep without a stack', SLEEP, [], 'waits'],
  ['a sleep that a sampler interrupts', INTERRUPTED, ['wall 1 510 500 main nap'], 'waits nap'],
  [
    'a lock',
    LOCK,
    ['off-cpu 1 61 1000 main get __x64_sys_futex', 'on-cpu 2 500 900 compact'],
    'waits futex get compact',
  ],
  [
    'a parked goroutine',
    SLEEP,
    [
      'off-cpu 1 45 0 listen net.Read runtime.gopark',
      'off-cpu 1 50 0 ack time.Sleep runtime.gopark',
    ],
    'waits timer time.Sleep ack',
  ],
  [
    'a sleep elsewhere',
    LATE,
    ['off-cpu 1 1 1000 main tick __x64_sys_nanosleep'],
    'waits timer nanosleep tick',
  ],
  ['a slow wake-up', LATE, ['off-cpu 1 1 1000 main __x64_sys_epoll_wait'], undefined],
]) {
  test(`${name} has the site ${site}`, () => {
    const { sites, unscheduled } = reportOf(script, lines).report.slow
    const found = sites.map(
      ({ delayS, ...rest }) => `${Object.values(rest).join(' ')} ${microseconds(delayS)}`,
    )
    assert.deepEqual([found, unscheduled], site ? [[`peer ${site} 4 1000`], 0] : [[], 4])
  })
}

test('two slow round trips name no site', () => {
  assert.deepEqual(reportOf(WORK, ['on-cpu 1 500 1000 main hash'], 2).report.slow.sites, [])
})

test('equal delays that the sampler missed count for the function that it saw', () => {
  const { sites } = reportOf(WORK, ['wall 1 500 2000 main hash'], 9).report.slow
  assert.deepEqual(
    sites.map((site) => [site.function, site.probes]),
    [['hash', 9]],
  )
})

test('a long sample does not make work of a wait for a CPU', () => {
  const { sites, unscheduled } = reportOf(LATE, ['wall 1 1050 1000 main hash']).report.slow
  assert.deepEqual([sites, unscheduled], [[], 4])
})

test("a wait in write gets its caller from a sample in libc, if the kernel's names are hidden", () => {
  const trip = new Peer().answer(SLEEP, 1100)
  const kernel = (name) => ({ name, file: '[kernel]', line: 0, layer: 'kernel' })
  const callerAfter = (wrapper) => {
    const stacks = new TripStacks(
      () => [1],
      () => ['__se_sys_write', 'io_schedule'].map(kernel),
    )
    const read = stacks.ask(trip, trip.steps)
    const atS = trip.steps.find(({ state }) => state === 'asleep').fromNs / 1e9 - 1e-6
    const stack = ['record', '__dprintf', wrapper].map(frameOf)
    stacks.take(periodProfile('on-cpu', [{ tid: 1, atS, weightS: 1e-4, stack }], stacks.periods))
    return read().times.find(({ activity }) => activity === 'waits').stack[0].name
  }
  assert.deepEqual(['__GI___libc_write', '__memcpy'].map(callerAfter), ['record', '__se_sys_write'])
})
