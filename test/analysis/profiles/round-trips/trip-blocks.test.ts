/** The summary of a profile with round trips. Each member's steps and samples are planted, with times in microseconds. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shortForm } from '../../../../analysis/documents/short-form.ts'
import { viewOf } from '../../../../analysis/profiles/metrics/report-profiles.ts'
import { parseFolded } from '../../../../analysis/profiles/readers/folded.ts'
import { profileDocument } from '../../../../analysis/profiles/report/profile-document.ts'
import { reportTrips } from '../../../../analysis/profiles/round-trips/report-trips.ts'
import {
  withCallersShared,
  withoutWaitsForReader,
} from '../../../../analysis/round-trips/trip-stacks.ts'
import { blocksIn, rowsIn, saidIn, warningsIn } from '../../../support/in-document.ts'
import { sampleProfile } from '../../../support/sample-profile.ts'

type Time = readonly [activity: string, us: number, stack?: string]

const STATES = { works: 'running', waits: 'asleep', wakes: 'waking' }
const frameOf = (name: string) =>
  name.startsWith('__')
    ? { name, file: '[kernel]', line: 0, layer: 'kernel' }
    : { name, file: 'member', line: 0, layer: 'own' }

function tripOf(...planted: Time[]) {
  let atNs = 0
  const steps = planted.map(([activity, us]) => {
    atNs += 1000 * us
    return { role: 'peer', state: STATES[activity], fromNs: atNs - 1000 * us, toNs: atNs }
  })
  const times = planted.map(([activity, us, names]) => {
    const stack = names?.split(' ').map(frameOf) ?? []
    return { role: 'peer', activity, stack, timeS: us / 1e6, samples: 1 }
  })
  return { fromNs: 0, toNs: atNs, legs: [], steps, times }
}

const many = (count: number, ...planted: Time[]) => Array(count).fill(tripOf(...planted))
const CPU = parseFolded('main;gossip 700\nmain;decode 300', {
  title: '',
  kind: 'on-cpu',
  counts: 'samples',
  hasThreads: false,
})

function summaryOf(trips, { untracedMedianS, ...record } = { untracedMedianS: undefined }) {
  const roundTrips = { ...reportTrips(trips).report, untracedMedianS }
  const profile = { frequencyHz: 997, views: [viewOf(CPU)], roundTrips }
  return shortForm(profileDocument(sampleProfile({ warnings: [], ...record, profile })))
}

const FSYNC: Time[] = [
  ['wakes', 100],
  ['works', 300, 'main decode'],
  ['works', 100, 'main write_journal __x64_sys_write'],
  ['waits', 2000, 'main write_journal __x64_sys_fsync'],
]

test('a wait for the disk leads the one table, apart from the work of its function', () => {
  const summary = summaryOf(many(40, ...FSYNC))
  assert.deepEqual(saidIn(summary).split('\n'), [
    'In a round trip, write_journal waits 2 ms for the disk, in fsync (80 %).',
    'All CPU time: gossip 70 %, decode 30 %.',
  ])
  assert.equal(blocksIn(summary, 'table').length, 1)
  assert.deepEqual(rowsIn(summary, 'Ordinary round trips'), [
    ['waiting for the disk in fsync, called from write_journal', '80 %'],
    ['decode', '12 %'],
    ['(waking up)', '4 %'],
    ['write_journal, mostly in write', '4 %'],
  ])
})

test('a function with most of the CPU time comes before a small part of a round trip', () => {
  const firstOf = (us: number) =>
    saidIn(summaryOf(many(40, ['wakes', 100 - us], ['works', us, 'main decode']))).split('\n')[0]
  assert.equal(firstOf(8), 'All CPU time: gossip 70 %, decode 30 %.')
  assert.equal(firstOf(12), 'In a round trip, decode takes 12 %.')
})

test('a wait is one row although its function or its call was often missed, and needs no samples of work', () => {
  const seenAs = (stack: string) => many(10, ['wakes', 300], ['waits', 200, stack])
  const stacks = ['write_journal __x64_sys_fsync', 'write_journal', '__x64_sys_fsync', 'nap']
  assert.deepEqual(rowsIn(summaryOf(stacks.flatMap(seenAs)), 'Ordinary round trips'), [
    ['(waking up)', '60 %'],
    ['waiting for the disk in fsync, called from write_journal', '30 %'],
    ['waiting in nap', '10 %'],
  ])
})

test('the table adds up to the mean round trip, also if the median is shorter', () => {
  const work = [...'abcdefg'].map((name): Time => ['works', 10, `main ${name}`])
  const summary = summaryOf([...many(30, ...work), ...many(10, ...work, ['works', 40, 'main a'])])
  assert.match(saidIn(summary), /^In a round trip, a takes 25 %\.\n/)
  const rows = rowsIn(summary, 'Ordinary round trips')
  assert.deepEqual(
    rows.map(([, share]) => Math.floor(Number.parseFloat(share) / 12)),
    [2, 1, 1, 1, 1, 2],
  )
  assert.equal(rows.at(-1)[0], 'the rest')
})

test('main is never the answer, but its system call is', () => {
  const answerOf = (...planted: Time[]) => saidIn(summaryOf(many(40, ...planted))).split('\n')[0]
  assert.deepEqual(
    [
      answerOf(['works', 60, 'main'], ['works', 40, 'main __x64_sys_getsockname']),
      answerOf(['works', 100, 'main'], ['waits', 900, 'main __x64_sys_nanosleep']),
      answerOf(['works', 100, 'main']),
    ],
    [
      'In a round trip, the system call getsockname takes 40 %.',
      'In a round trip, the peer waits 900 µs for a timer, in nanosleep (90 %).',
      'In a round trip, no function of the program stands out.',
    ],
  )
})

test('neither the loop that receives nor the sending of the ack is the answer, whatever their names', () => {
  const answerOf = (...planted: Time[]) => saidIn(summaryOf(many(40, ...planted))).split('\n')[0]
  const fixed: Time[] = [
    ['works', 10, 'main start serve read_packet __x64_sys_recvfrom'],
    ['works', 40, 'main start serve'],
    ['works', 30, 'main start serve answer __x64_sys_sendto'],
  ]
  for (const name of ['answer', 'read_packet']) {
    const answer = answerOf(...fixed, ['works', 20, `main start serve ${name}`])
    assert.equal(answer, `In a round trip, ${name} takes 20 %.`)
  }
  assert.match(answerOf(...fixed), /no function/)
})

test("Netty's selector is part of receiving", () => {
  const frames = [
    ['io.netty.channel.nio.SelectedSelectionKeySetSelector.select', 'library'],
    ['sun.nio.ch.SelectorImpl.select', 'stdlib'],
  ].map(([name, layer]) => ({ name, file: '[jvm]', line: 0, layer }))
  const trip = tripOf(['works', 60], ['works', 40, 'main serve decode'])
  trip.times[0].stack = frames
  assert.match(saidIn(summaryOf(Array(40).fill(trip))), /^In a round trip, decode takes 40 %/)
})

test('a member that only receives and sends is not led to its sendto, although few samples show that', () => {
  const trip = tripOf(['works', 20], ['works', 10, 'main answer __x64_sys_sendto'])
  const answerOf = (count: number) =>
    saidIn(summaryOf(Array(count).fill({ ...trip, times: trip.times.slice(1) })))
  assert.match(answerOf(20), /^In a round trip, most work is receiving and sending/)
  assert.match(answerOf(5), /^[^\n]*gossip/)
})

test('a hand-over has the time between its threads, and the work of waking one', () => {
  const trip = tripOf(
    ['wakes', 40],
    ['works', 20, 'main queue __x64_sys_futex'],
    ['wakes', 30],
    ['works', 10, 'answer'],
  )
  const answerWith = (tids: number[]) => {
    const steps = trip.steps.map((step, at) => {
      const state = at === 2 ? 'asleep' : step.state
      return { ...step, state, tid: tids[at], earlierNs: 1e6, queuedNs: 0 }
    })
    return saidIn(summaryOf(Array(40).fill({ ...trip, steps })))
  }
  assert.match(answerWith([1, 1, 2, 2]), /hand-over between threads takes 50 %/)
  assert.doesNotMatch(answerWith([1, 1, 1, 1]), /hand-over/)
})

test('round trips whose work was mostly not sampled leave the answer to the CPU profile', () => {
  const trip = tripOf(['works', 270], ['works', 30, 'main'])
  const summary = summaryOf(Array(40).fill({ ...trip, times: trip.times.slice(1) }))
  assert.match(saidIn(summary), /^[^\n]*gossip/)
})

test("a wait for py-spy's lock on the memory map is not the program's", () => {
  const trip = tripOf(['waits', 800, '__x64_sys_mremap'], ['waits', 800, 'save __x64_sys_fsync'])
  const { times } = withoutWaitsForReader(trip)
  assert.deepEqual(
    times.map(({ activity, stack }) => `${activity} ${stack.length}`),
    ['wakes 0', 'waits 2'],
  )
})

test('a wait with only its call gets the caller that was sampled in that call, unless there are two', () => {
  const callerWith = (...callers: string[]) => {
    const seen = callers.map((name) => tripOf(['waits', 800, `${name} __x64_sys_futex`]))
    const [bare] = withCallersShared([tripOf(['waits', 800, '__se_sys_futex']), ...seen])
    return bare.times[0].stack[0].name
  }
  assert.deepEqual(
    [callerWith(...'aaa'), callerWith(...'aa'), callerWith(...'aaabbb')],
    ['a', '__se_sys_futex', '__se_sys_futex'],
  )
})

test('a busy machine does not hide the largest function', () => {
  const summary = summaryOf(many(40, ['wakes', 3900], ['works', 100, 'main decode']))
  assert.match(saidIn(summary), /^In a round trip, decode takes [23]/m)
})

test('slow round trips get a sentence only from one in a hundred', () => {
  const usual: Time = ['works', 100, 'main decode']
  const slow = many(4, usual, ['waits', 2000, 'main flush __x64_sys_fsync'])
  assert.match(
    saidIn(summaryOf([...many(96, usual), ...slow])),
    / 4 % of the round trips take about 2 ms longer: the peer waits for the disk in fsync, called from flush\.\n/,
  )
  assert.doesNotMatch(saidIn(summaryOf([...many(996, usual), ...slow])), /longer/)
  const stalled = many(10, ['waits', 9000, 'main write_journal __x64_sys_fsync'])
  assert.match(
    saidIn(summaryOf([...many(40, ...FSYNC), ...stalled])),
    /\)\. 20 % of the round trips wait there about 6\.5 ms longer\.\n/,
  )
})

test('tracing gets a warning only if it has multiplied the round trip', () => {
  assert.deepEqual(
    [0.0005, 0.002].map((untracedMedianS) =>
      warningsIn(summaryOf(many(40, ...FSYNC), { untracedMedianS })),
    ),
    [['tracing made a round trip 5 times as long'], []],
  )
})

test('a slow start of the thread gets a warning only if it is long, and most of the round trip', () => {
  const warned = (wakesUs: number, worksUs: number) =>
    warningsIn(summaryOf(many(40, ['wakes', wakesUs], ['works', worksUs, 'main decode'])))
  assert.deepEqual(
    [warned(900, 100), warned(90, 10), warned(900, 2000)],
    [['waking up and waiting for a CPU take 90 % of a round trip'], [], []],
  )
})

test('without the names of Python functions, the summary opens with what to install, once', () => {
  const warnings = [{ code: 'python-unnamed', message: 'not shown', advice: null }]
  const summary = summaryOf(many(40, ...FSYNC), { warnings })
  const [first, second, ...others] = saidIn(summary).split('\n')
  assert.match(first, /^The Python functions have no names .*pip install py-spy/)
  assert.match(second, /waits 2 ms for the disk/)
  assert.deepEqual([others, warningsIn(summary)], [[], []])
})
