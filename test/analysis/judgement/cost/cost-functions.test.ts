import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  countedFunctions,
  profiledFunctions,
} from '../../../../analysis/judgement/cost/cost-functions.ts'
import { ownWork } from '../../../../analysis/metrics/cost/own-work.ts'
import { ProfileBuilder } from '../../../../analysis/readers/profiles/profile-builder.ts'

const LIBRARY = 'github.com/hashicorp/memberlist'
const counted = (name, instructions, callers = {}, syscalls = 0) => ({
  name,
  object: '/cache/memberlist',
  file: '/tmp/checkout/state.go',
  line: 7,
  instructions,
  syscalls,
  callers: new Map(Object.entries(callers)),
})
const runs = (...functions) => [1, 2].map(() => ({ functions, work: 10 }))
const UP = { phase: 'turnover', sign: 1 }

test('a new function is named with its place, and its removal too', () => {
  const base = runs(counted(`${LIBRARY}.probe`, 1000))
  const candidate = runs(counted(`${LIBRARY}.probe`, 1010), counted(`${LIBRARY}.recount`, 900))
  const expected = { name: `${LIBRARY}.recount`, phase: 'turnover', file: 'state.go', line: 7 }
  assert.deepEqual(countedFunctions({ base, candidate }, 'instructions', UP), [
    { ...expected, base: 0, candidate: 90 },
  ])
  assert.deepEqual(
    countedFunctions({ base: candidate, candidate: base }, 'instructions', { ...UP, sign: -1 }),
    [{ ...expected, base: 90, candidate: 0 }],
  )
})

test('a function that was only renamed is not named, even beside a new one of its size', () => {
  const base = runs(counted('merge', 1000), counted('timers', 5000))
  const candidate = runs(counted('waste', 950), counted('absorb', 1010), counted('runTimers', 5100))
  const names = (sides, sign) =>
    countedFunctions(sides, 'instructions', { ...UP, sign }).map(({ name }) => name)
  assert.deepEqual(names({ base, candidate }, 1), ['waste'])
  assert.deepEqual(names({ base: candidate, candidate: base }, -1), ['waste'])
})

test('code that was inlined, or no longer is, is not named', () => {
  const inlined = [counted('main', 8000)]
  const outlined = [counted('main', 1000), counted('timers', 7100, { main: 5 })]
  for (const [before, after] of [
    [inlined, outlined],
    [outlined, inlined],
  ]) {
    const sides = {
      base: runs(...before),
      candidate: runs(...after, counted('waste', 900, { main: 1 })),
    }
    assert.deepEqual(
      countedFunctions(sides, 'instructions', UP).map(({ name }) => name),
      ['waste'],
    )
  }
})

test("a function of the runtime leads to the program's function that calls it more often", () => {
  const sideWith = (calls) =>
    runs(
      counted('runtime.mallocgc', 100 * (50 + calls), { 'runtime.newobject': 50 + calls }),
      counted('runtime.newobject', 10, { [`${LIBRARY}.probe`]: 50, [`${LIBRARY}.clone`]: calls }),
      counted(`${LIBRARY}.probe`, 10),
      counted(`${LIBRARY}.clone`, 10),
    )
  const sides = { base: sideWith(1), candidate: sideWith(20) }
  const found = ['instructions', 'allocations'].map((measure) => {
    const [{ name, caller, candidate, unit }] = countedFunctions(sides, measure, UP)
    return [name, caller, candidate, unit]
  })
  assert.deepEqual(found, [
    ['runtime.mallocgc', `${LIBRARY}.clone`, 700, undefined],
    ['runtime.mallocgc', `${LIBRARY}.clone`, 7, 'calls'],
  ])
})

test('in a profile, library time belongs to the innermost function of the program', () => {
  const profileWith = (cloneS, samples = 100) => {
    const builder = new ProfileBuilder('on-cpu')
    const own = (name) =>
      builder.frame({ name, file: 'agent/protocol/a.ts', line: 3, layer: 'protocol' })
    const clone = builder.frame({ name: 'structuredClone', file: '', line: 0, layer: 'stdlib' })
    const thread = builder.thread('main')
    thread.hit(thread.stack([own('send')]), 1, 1)
    if (cloneS > 0) thread.hit(thread.stack([own('send'), own('remember'), clone]), cloneS, samples)
    return builder.build({ title: '', unit: 'seconds', durationS: 1 })
  }
  assert.deepEqual(profiledFunctions({ base: profileWith(0), candidate: profileWith(5) }, 10, UP), [
    {
      name: 'remember',
      phase: 'turnover',
      base: 0,
      candidate: 0.5,
      unit: 'seconds',
      file: 'a.ts',
      line: 3,
    },
  ])
  const fewSamples = { base: profileWith(0), candidate: profileWith(5, 3) }
  assert.deepEqual(profiledFunctions(fewSamples, 10, UP), [])
})

const totalsOf = (functions) =>
  ['instructions', 'syscalls'].map((key) =>
    ownWork(functions).reduce((sum, one) => sum + one[key], 0),
  )

test("Go's scheduler and its reads of empty sockets are not work", () => {
  const functions = [
    counted('runtime.mallocgc', 100, {}, 3),
    counted('runtime.sysmon', 5000),
    counted('runtime.futex.abi0', 5000, {}, 40),
    counted('syscall.Syscall6', 10, { 'syscall.sendto': 4, 'syscall.recvfromInet4': 9 }),
    counted('syscall.RawSyscall6', 10, { 'syscall.Syscall6': 13 }),
  ]
  assert.deepEqual(totalsOf(functions), [120, 4])
})

test('waits and clock readings are not system calls of a C or Rust program', () => {
  const functions = [
    counted('sendto', 10, {}, 2),
    counted('clock_gettime@@GLIBC_2.17', 20, {}, 30),
    counted('syscall', 40, { 'std::sys::sync::futex::wait': 3, getrandom: 1 }, 4),
  ]
  assert.deepEqual(totalsOf(functions), [40, 3])
})
