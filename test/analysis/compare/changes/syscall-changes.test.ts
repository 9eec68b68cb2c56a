import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  callTimeChanges,
  syscallChanges,
} from '../../../../analysis/compare/changes/syscall-changes.ts'

/** Each call has its number and its milliseconds in a probe cycle, which lasts 50 ms. */
type Calls = Record<string, [number, number]>

const USUAL: Calls = { sendto: [2, 0.1], recvfrom: [2, 0.05], poll: [3, 49] }

function trials(base: Calls, candidate: Calls) {
  const totals = (calls: Calls, of: (each: number[]) => number) =>
    Object.fromEntries(Object.entries({ ...USUAL, ...calls }).map(([name, one]) => [name, of(one)]))
  const sideOf = (calls: Calls) => {
    const counts = totals(calls, ([count]) => 1000 * count)
    const syscalls = { durationS: 50, cycles: 1000, counts, timesS: totals(calls, ([, ms]) => ms) }
    return [Array(4).fill({ syscalls }), Array(4).fill({ syscalls })]
  }
  return { base: sideOf(base), candidate: sideOf(candidate) }
}

const slower = (base: Calls, candidate: Calls, rttChangeMs: number) =>
  callTimeChanges(trials(base, candidate), rttChangeMs / 1000).map(
    (one) => `${one.name} ${(1000 * one.base).toFixed(1)} ${(1000 * one.candidate).toFixed(1)}`,
  )

test('new calls are ranked by their time, and one in which a thread idles comes last', () => {
  const added: Calls = { lseek: [3, 0.06], fsync: [1, 2], openat: [1, 0.1], futex: [9, 50] }
  const found = syscallChanges(trials({}, added))
  assert.deepEqual(
    found.map(({ name, timeS }) => [name, timeS && Math.round(1e6 * timeS.candidate)]),
    [
      ['fsync', 2000],
      ['openat', 100],
      ['lseek', 60],
      ['futex', undefined],
    ],
  )
  assert.deepEqual(slower({}, added, 2), ['fsync 0.0 2.0'])
})

test('a call that became slower explains a slower RTT, but is no change by itself', () => {
  const [fast, slow]: Calls[] = [{ fsync: [1, 1] }, { fsync: [1, 3] }]
  assert.deepEqual(slower(fast, slow, 2), ['fsync 1.0 3.0'])
  assert.deepEqual(slower(slow, fast, -2), ['fsync 3.0 1.0'])
  assert.deepEqual(syscallChanges(trials(fast, slow)), [])
})

test('no thread idles in a wait for the disk, however long it is', () => {
  assert.deepEqual(slower({}, { fsync: [1, 30] }, 30), ['fsync 0.0 30.0'])
})

for (const [name, base, candidate, rttChangeMs] of [
  ['a new thread that sleeps all the time', {}, { clock_nanosleep: [1, 50] }, 2],
  ['an event loop that has less to do', { poll: [3, 25] }, {}, -20],
  ['a send that lasts while the peer works', {}, { sendto: [2, 2] }, 2],
  ['a small part of the delay', {}, { fsync: [1, 0.7] }, 2],
  ['a time that the tracer alone can add', {}, { getpid: [1, 0.05] }, 0.01],
  ['a saving beside a slower RTT', { fsync: [1, 2] }, {}, 2],
] as [string, Calls, Calls, number][]) {
  test(`${name} explains nothing`, () => assert.deepEqual(slower(base, candidate, rttChangeMs), []))
}
