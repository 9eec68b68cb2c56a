import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countedFunctions } from '../../../../analysis/cost/judgement/counted-functions.ts'
import { profiledFunctions } from '../../../../analysis/cost/judgement/profiled-functions.ts'
import { editsOf } from '../../../../analysis/cost/metrics/changed-code.ts'
import { ownWork } from '../../../../analysis/cost/metrics/own-work.ts'
import { ProfileBuilder } from '../../../../analysis/stacks/profile-builder.ts'
import { counted, LIBRARY } from '../../../support/counted-functions.ts'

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

test("the runtime's cost is charged to the program's function that calls it more often", () => {
  const sideWith = (calls) =>
    runs(
      counted('runtime.mallocgc', 100 * (50 + calls), { 'runtime.newobject': 50 + calls }),
      counted('runtime.newobject', 10, { [`${LIBRARY}.probe`]: 50, [`${LIBRARY}.clone`]: calls }),
      counted(`${LIBRARY}.probe`, 10),
      counted(`${LIBRARY}.clone`, 10),
    )
  const sides = { base: sideWith(1), candidate: sideWith(20) }
  const found = ['instructions', 'allocations'].map((measure) => {
    const [{ name, candidate, unit }] = countedFunctions(sides, measure, UP)
    return [name, Math.round(candidate), unit]
  })
  assert.deepEqual(found, [
    [`${LIBRARY}.clone`, 201, undefined],
    [`${LIBRARY}.clone`, 2, 'calls'],
  ])
})

test("each allocation in Go's functions for a size class counts once", () => {
  const sideWith = (calls) =>
    runs(
      counted('runtime.mallocgcSmallNoScanSC4', 10, {
        [`${LIBRARY}.clone`]: calls,
        'runtime.mallocgc': calls,
      }),
      counted('runtime.mallocgc', 10, { [`${LIBRARY}.clone`]: calls }),
      counted(`${LIBRARY}.clone`, 10),
    )
  const sides = { base: sideWith(10), candidate: sideWith(100) }
  const [{ name, base, candidate }] = countedFunctions(sides, 'allocations', UP)
  assert.deepEqual([name, base, candidate], [`${LIBRARY}.clone`, 2, 20])
})

/** `suspect` has lines 1 to 3 and was changed in line 2. `address` has line 4. */
function sourceOfCommit() {
  const text = (call) => `func suspect() {\n\t${call}\n}\nfunc address() { join() }`
  const edits = editsOf([{ path: 'state.go', base: text('once()'), candidate: text('always()') }])
  const paths = new Set(['state.go'])
  return { base: { paths, edits: edits.base }, candidate: { paths, edits: edits.candidate } }
}
const at = (...numbers) => ({ lines: { 'state.go': numbers } })
const named = (sides) =>
  countedFunctions(sides, 'instructions', UP, sourceOfCommit()).map(({ name, line, isChanged }) => [
    name,
    line,
    isChanged,
  ])

test('a changed function comes before the function that it calls more often', () => {
  const sideWith = (calls) =>
    runs(
      counted('p.suspect', 10, {}, at(2)),
      counted('p.address', 100 * calls, { 'p.suspect': calls }, at(4)),
    )
  assert.deepEqual(named({ base: sideWith(1), candidate: sideWith(20) }), [
    ['p.suspect', 2, true],
    ['p.address', 7, undefined],
  ])
})

test('a changed function is not blamed for a change elsewhere', () => {
  const sideWith = (cost) =>
    runs(counted('p.suspect', 10 + cost / 10, {}, at(2)), counted('p.address', cost, {}, at(4)))
  assert.equal(named({ base: sideWith(100), candidate: sideWith(2000) })[0][0], 'p.address')
})

test('a changed function that was inlined has its own name', () => {
  const sideWith = (cost) => runs(counted('main', cost, {}, at(2, 9)))
  assert.deepEqual(named({ base: sideWith(100), candidate: sideWith(200) }), [['suspect', 2, true]])
})

test('a library keeps the cost of its own threads', () => {
  const sideWith = (cost) =>
    runs(
      counted('p.address', 10, {}, at(4)),
      counted('example.com/a/codec.decode', 1),
      counted('runtime.memmove', cost, { 'example.com/a/codec.decode': 1 }),
    )
  assert.equal(
    named({ base: sideWith(100), candidate: sideWith(200) })[0][0],
    'example.com/a/codec.decode',
  )
})

test('in a profile of memory, a changed function comes first however few records it has', () => {
  const profileWith = (bytes) => {
    const builder = new ProfileBuilder('allocations')
    const thread = builder.thread('')
    const frames = ['p.suspect', 'p.address'].map((name) =>
      builder.frame({ name, file: 'state.go', line: 1, layer: 'own' }),
    )
    thread.hit(thread.stack(frames), bytes, 1)
    return builder.build({ title: '', unit: 'bytes', counts: 'records' })
  }
  const found = profiledFunctions(
    { base: profileWith(100), candidate: profileWith(130) },
    10,
    UP,
    sourceOfCommit(),
  )
  assert.deepEqual(
    found.map(({ name, candidate, unit, isChanged }) => [name, candidate, unit, isChanged]),
    [
      ['p.suspect', 13, 'bytes', true],
      ['p.address', 13, 'bytes', undefined],
    ],
  )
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
    counted('runtime.mallocgc', 100, {}, { syscalls: 3 }),
    counted('runtime.sysmon', 5000),
    counted('runtime.futex.abi0', 5000, {}, { syscalls: 40 }),
    counted('syscall.Syscall6', 10, { 'syscall.sendto': 4, 'syscall.recvfromInet4': 9 }),
    counted('syscall.RawSyscall6', 10, { 'syscall.Syscall6': 13 }),
  ]
  assert.deepEqual(totalsOf(functions), [120, 4])
})

test('waits and clock readings are not system calls of a C or Rust program', () => {
  const functions = [
    counted('sendto', 10, {}, { syscalls: 2 }),
    counted('clock_gettime@@GLIBC_2.17', 20, {}, { syscalls: 30 }),
    counted('syscall', 40, { 'std::sys::sync::futex::wait': 3, getrandom: 1 }, { syscalls: 4 }),
  ]
  assert.deepEqual(totalsOf(functions), [40, 3])
})

test('sending on a Rust channel is work, and waiting for a message is not', () => {
  const names = ['list::Channel<T>::send', 'list::Channel<T>::recv', 'context::Context::wait_until']
  const functions = names.map((name, index) => counted(`std::sync::mpmc::${name}`, 10 ** index))
  assert.deepEqual(totalsOf(functions), [1, 0])
})

test('a renamed function is compared with its cost under the old name', () => {
  const side = { paths: new Set(), edits: [] }
  const source = { base: { ...side, newNames: [{ from: 'merge', to: 'absorb' }] }, candidate: side }
  const sides = {
    base: runs(counted('merge', 1000)),
    candidate: runs(counted('absorb', 1200), counted('waste', 900)),
  }
  assert.deepEqual(
    countedFunctions(sides, 'instructions', UP, source).map(({ name, base }) => [name, base]),
    [
      ['waste', 0],
      ['absorb', 100],
    ],
  )
})

test('a wait and its CPU time are traced to the function that sleeps more often, if one does', () => {
  const sideWith = (sleeps: Record<string, number>) =>
    runs(
      counted('time.Sleep', 50, sleeps),
      counted(`${LIBRARY}.alive`, 900),
      counted(`${LIBRARY}.poll`, 900),
    )
  const base = sideWith({ [`${LIBRARY}.poll`]: 40 })
  const candidate = sideWith({ [`${LIBRARY}.poll`]: 40, [`${LIBRARY}.alive`]: 10 })
  for (const measure of ['blockedS', 'cpuS'] as const) {
    const found = countedFunctions({ base, candidate }, measure, UP)
    assert.deepEqual(
      found.map((one) => [one.name, one.base, one.candidate]),
      [[`${LIBRARY}.alive`, 0, 1]],
    )
    assert.deepEqual(countedFunctions({ base, candidate: base }, measure, UP), [])
  }
})
