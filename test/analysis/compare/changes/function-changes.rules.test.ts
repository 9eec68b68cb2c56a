import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  functionChanges,
  profileDiffOf,
} from '../../../../analysis/compare/changes/function-changes.ts'

/** Seconds by stack, such as `main;handle`. */
type Profile = Record<string, number>

/** Noise-free profiles of one probe cycle. `frames` overrides the layer or file of a function. */
function explanation(base: Profile, candidate: Profile, frames = {}, samplesPerS = 1e6) {
  const paths = Object.keys({ ...base, ...candidate })
  const names = [...new Set(paths.flatMap((path) => path.split(';')))]
  const clusters = (profile: Profile) => {
    const samples = Object.entries(profile).map(([path, timeS]) => [
      paths.indexOf(path),
      timeS * samplesPerS,
      timeS,
    ])
    return Array(2).fill(Array(4).fill({ cpu: { durationS: 1, cycles: 1, samples } }))
  }
  return {
    base: clusters(base),
    candidate: clusters(candidate),
    frames: names.map((name) => ({ name, file: 'member', layer: 'own', ...frames[name] })),
    stacks: paths.map((path) => path.split(';').map((name) => names.indexOf(name))),
  } as never
}

const changed = (...given: Parameters<typeof explanation>) =>
  functionChanges(explanation(...given)).map(({ name }) => name)

test('a change must be 2 % of the less busy side, and half of the function', () => {
  assert.deepEqual(changed({ a: 1000 }, { a: 1000, b: 20 }), ['b'])
  assert.deepEqual(changed({ a: 1000 }, { a: 1000, b: 19 }), [])
  assert.deepEqual(changed({ a: 900, b: 100 }, { a: 900, b: 150 }), ['b'])
  assert.deepEqual(changed({ a: 900, b: 100 }, { a: 900, b: 149 }), [])
})

test('a change that rests on a few samples is not claimed', () => {
  assert.deepEqual(changed({ a: 1000 }, { a: 1000, b: 100 }, {}, 1), ['b'])
  assert.deepEqual(changed({ a: 1000 }, { a: 1000, b: 100 }, {}, 0.01), [])
})

test('at least half of a change must show in the caller that both sides have', () => {
  assert.deepEqual(changed({ a: 1000 }, { a: 950, 'a;b': 100 }), ['b'])
  assert.deepEqual(changed({ a: 1000 }, { a: 949, 'a;b': 100 }), [])
})

test('work that only moves to another caller is no change, but more of it is', () => {
  const frames = { tick: { layer: 'stdlib' }, send: { layer: 'stdlib' } }
  const base = { a: 100, b: 900, 'tick;send': 100 }
  assert.deepEqual(changed(base, { a: 100, b: 900, 'a;lookup;send': 100 }, frames), [])
  assert.deepEqual(changed(base, { ...base, b: 800, 'a;lookup;send': 100 }, frames), ['lookup'])
})

test('changes go to the innermost function, name the added caller, and are sorted by size', () => {
  const changes = functionChanges(
    explanation({ a: 100, 'z;gone': 300, z: 1 }, { a: 100, 'a;added;middle;inner': 200, z: 1 }),
  )
  assert.deepEqual(
    changes.map(({ name, caller, base, candidate }) => [name, caller, base, candidate]),
    [
      ['gone', undefined, 300, 0],
      ['inner', 'added', 0, 200],
    ],
  )
})

test('a library function is named only in a stack without own functions', () => {
  for (const frame of [{ layer: 'library' }, { file: 'node_modules/b/index.js' }]) {
    const frames = { b: frame, c: { layer: 'kernel' } }
    assert.deepEqual(changed({ a: 10 }, { a: 10, 'a;b': 10 }, frames), ['a'])
    assert.deepEqual(changed({ a: 10 }, { a: 10, 'b;c': 10 }, frames), ['b'])
  }
})

const LAYERS = {
  ...{ drive: { layer: 'library' }, park: { layer: 'library' }, compact: { layer: 'library' } },
  ...{ epoll_wait: { layer: 'stdlib', file: 'libc.so.6' }, do_futex: { layer: 'kernel' } },
}
const QUIET = { 'main;handle': 100 }

for (const [name, base, candidate, wanted] of [
  ['main', { main: 100 }, { main: 300 }, { main: true }],
  ["a library's event loop", QUIET, { ...QUIET, 'drive;epoll_wait': 100 }, { drive: true }],
  ['a way to put a thread to sleep', QUIET, { ...QUIET, 'park;do_futex': 100 }, { park: true }],
  [
    'a receive loop with inlined code',
    { 'main;serve': 100, 'main;serve;epoll_wait': 10 },
    { 'main;serve': 300, 'main;serve;epoll_wait': 10 },
    { serve: true },
  ],
  [
    'a new thread that takes over old work',
    { ...QUIET, 'main;send': 100 },
    { ...QUIET, 'worker;send': 130, 'worker;do_futex': 150 },
    { worker: true },
  ],
  ['a new thread with new work', QUIET, { ...QUIET, worker: 100 }, { worker: false }],
  [
    "work on a library's thread",
    { ...QUIET, 'drive;epoll_wait': 10 },
    { ...QUIET, 'drive;epoll_wait': 10, 'drive;compact': 100 },
    { compact: false },
  ],
  [
    'a function that wakes a thread',
    QUIET,
    { ...QUIET, 'main;notify;do_futex': 100 },
    { notify: false },
  ],
]) {
  test(`whether ${name} is incidental`, () => {
    const changes = functionChanges(explanation(base, candidate, LAYERS))
    const found = changes.map((one) => [one.name, one.isIncidental === true])
    assert.deepEqual(Object.fromEntries(found), wanted)
  })
}

test('without profiles there are no changes and no flame graph', () => {
  const empty = { base: [], candidate: [] } as never
  assert.deepEqual([functionChanges(empty), profileDiffOf(empty)], [[], undefined])
})

test('samples of Go assembly that lost their callers go to its only caller', () => {
  const timeOfVerify = (leaf: string, more: Profile = {}) => {
    const candidate = { a: 10, [`a;verify;${leaf}`]: 10, [leaf]: 30, ...more }
    const changes = functionChanges(
      explanation({ a: 10 }, candidate, { [leaf]: { layer: 'stdlib' } }),
    )
    return changes.find(({ name }) => name === 'verify')?.candidate
  }
  assert.equal(timeOfVerify('crypto/sha256.block'), 40)
  assert.equal(timeOfVerify('crypto/sha256.block', { 'a;sign;crypto/sha256.block': 10 }), 10)
  assert.equal(timeOfVerify('runtime.mcall'), 10)
})
