import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { trialChanges } from '../../../../analysis/compare/changes/trial-changes.ts'
import { threshold } from '../../../support/thresholds.ts'

const PERIOD = { durationS: 1000, cycles: 1000 }
const MIB = 2 ** 20

/** Trials without noise, in which all members of a side have the same readings. */
function changes(base: object, candidate: object, more = {}) {
  const side = (member: object) => [Array(4).fill(member), Array(4).fill(member)]
  const sides = { base: side(base), candidate: side(candidate) }
  return trialChanges({ frames: [], stacks: [], ...sides, ...more } as never)
}

const perCycle = (values: Record<string, number>) =>
  Object.fromEntries(Object.entries(values).map(([name, each]) => [name, each * PERIOD.cycles]))
const calls = (counts) => ({ syscalls: { ...PERIOD, counts: perCycle(counts) } })
const pings = (count: number, size: number) => ({
  messages: { ...PERIOD, sent: { ping: perCycle({ count, bytes: count * size }) } },
})
const memory = (startBytes: number, bytesPerMinute: number, length = 8) => ({
  memory: Array.from({ length }, (_, at) => [30 * at, startBytes + (bytesPerMinute * at) / 2]),
})

test('under load, changes are per update', () => {
  const [change] = changes(calls({ sendto: 20 }), calls({ sendto: 70 }), { updateRate: 100 })
  assert.deepEqual([change?.base, change?.candidate, change?.per], [0.2, 0.7, 'update'])
  assert.deepEqual(changes(calls({ mmap: 0 }), calls({ mmap: 2 }), { updateRate: 100 }), [])
})

describe('the smallest change that is reported', () => {
  for (const [name, readings, base, least] of [
    ['instructions', (count) => ({ instructions: { ...PERIOD, count } }), 1e6, 5e4],
    ['a rare system call', (sendto) => calls({ sendto }), 1, 0.25],
    ['a frequent system call', (sendto) => calls({ sendto }), 100, 10],
    ['a rare wait', (futex) => calls({ futex }), 0.5, 0.5],
    ['a frequent wait', (futex) => calls({ futex }), 100, 50],
    ['the count of a rare message', (count) => pings(count, 32), 1, 0.25],
    ['the count of a frequent message', (count) => pings(count, 32), 100, 10],
    ['the size of a small message', (size) => pings(1, size), 20, 2],
    ['the size of a large message', (size) => pings(1, size), 1000, 50],
    ['the growth of a small heap', (growth) => memory(MIB, growth), 0, 64 * 1024],
    ['the growth of a large heap', (growth) => memory(100 * MIB, growth), 0, 2 * MIB],
    ['the growth of a filling heap', (growth) => memory(MIB, growth), 8 * MIB, 4 * MIB],
  ] as const) {
    test(`for ${name} is ${least} above ${base}`, () => {
      const verdicts = [0.98, 1.02].map((share) =>
        changes(readings(base), readings(base + share * least)).map(({ verdict }) => verdict),
      )
      assert.deepEqual(verdicts, [[], ['regression']])
    })
  }
})

threshold(
  'memory growth needs eight readings',
  (length) => changes(memory(MIB, 0), memory(MIB, MIB, length))[0]?.candidate,
  { 7: undefined, 8: MIB },
)

test('shrinking memory counts as no growth', () => {
  assert.deepEqual(changes(memory(99 * MIB, 0), memory(99 * MIB, -9 * MIB)), [])
})

test('a heap that has not been collected yet leaks only if it outgrows the garbage of the others', () => {
  const heap = (kibPerReading: number, collectedEvery: number) => ({
    memory: Array.from({ length: 34 }, (_, at) => [
      at / 2,
      7 * MIB + 1024 * kibPerReading * (at % collectedEvery),
    ]),
  })
  assert.deepEqual(
    [heap(22, 99), heap(44, 99)].map((candidate) => changes(heap(22, 12), candidate).length),
    [0, 1],
  )
})

test('system calls are listed by the size of their change', () => {
  const found = changes(calls({ a: 1, b: 9, c: 4 }), calls({ a: 2, b: 1, c: 7 }))
  assert.deepEqual(
    found.map(({ name, verdict }) => `${name} ${verdict}`),
    ['b improvement', 'c regression', 'a regression'],
  )
})

test('the bytes of a message include a change of its count only if that is established', () => {
  const levels = (count: number) =>
    changes(pings(1, 10), pings(count, 20)).map(({ unit, base, candidate }) => [
      unit,
      base,
      candidate,
    ])
  assert.deepEqual(levels(1.125), [['bytes', 10.625, 21.25]])
  assert.deepEqual(levels(2), [
    ['bytes', 10, 40],
    ['count', 1, 2],
  ])
})

describe('a function', () => {
  /** The arguments are CPU time by stack. Names that start with `lib` are a library's. */
  function functions(base: Record<string, number>, candidate: Record<string, number>) {
    const paths = Object.keys({ ...base, ...candidate })
    const names = [...new Set(paths.flatMap((path) => path.split(';')))]
    const cpu = (times) => ({
      cpu: {
        ...PERIOD,
        samples: Object.keys(times).map((path) => [
          paths.indexOf(path),
          1e4 * times[path],
          times[path],
        ]),
      },
    })
    return changes(cpu(base), cpu(candidate), {
      frames: names.map((name) => ({
        name,
        file: 'member',
        layer: name.startsWith('lib') ? 'library' : 'own',
      })),
      stacks: paths.map((path) => path.split(';').map((name) => names.indexOf(name))),
    }).map(({ name, caller }) => (caller ? `${name} from ${caller}` : name))
  }

  threshold(
    'must change by 2 % of all CPU time',
    (added) => functions({ main: 1000 }, { main: 1000, 'main;added': added }),
    { 19: [], 21: ['added'] },
  )
  threshold(
    'must change by half of its own time',
    (time) => functions({ main: 900, 'main;parse': 100 }, { main: 900, 'main;parse': time }),
    { 149: [], 151: ['parse'] },
  )
  threshold(
    'must have half of its change show in its caller',
    (rest) => functions({ main: 1000 }, { main: rest, 'main;extracted': 100 }),
    { 949: [], 951: ['extracted'] },
  )

  test('is the innermost one that shows the change, with the outermost new caller', () => {
    const added = { 'main;a;b;c': 100, 'main;large': 900, 'main;medium': 300 }
    assert.deepEqual(functions({ main: 100 }, { main: 100, ...added }), [
      'large',
      'medium',
      'c from a',
    ])
  })

  test('of a library is named only in a stack without the functions of the program', () => {
    const added = { 'main;send;libWrite': 200, libCollect: 100 }
    assert.deepEqual(functions({ main: 100 }, { main: 100, ...added }), ['send', 'libCollect'])
  })
})

test('the size that growth is held against is that of the smallest member', () => {
  assert.equal(changes(memory(MIB, 0), memory(100 * MIB, MIB)).length, 1)
})

// Counting alone gives each member a variance of 1/6 of an event, so few cycles cannot show a small change.
threshold(
  'a change of a system call must exceed the rounding of its count',
  (cycles) => {
    const counted = (each: number) => ({
      syscalls: { durationS: cycles, cycles, counts: { sendto: each * cycles } },
    })
    return changes(counted(1), counted(1.3)).length
  },
  { 6: 0, 8: 1 },
)
