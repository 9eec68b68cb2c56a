import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  costClause,
  culpritOf,
  shortName,
  valueText,
} from '../../../../analysis/cost/judgement/describe-change.ts'

test('a short name keeps the type and the function', () => {
  const names = {
    'github.com/grafana/dskit/ring.(*Desc).RingCompare': 'ring.(*Desc).RingCompare',
    'slices.Sort[go.shape.[]uint32,go.shape.uint32]': 'slices.Sort[…]',
    '<foca::WrappedBuf<B> as postcard::Flavor>::try_extend': 'foca::WrappedBuf<B>::try_extend',
    'foca::Foca<T,C>::handle_data': 'foca::Foca<T,C>::handle_data',
    'github.com/gubernator-io/gubernator/v2.auditPing': 'gubernator.auditPing',
    'k8s.io/api/core/v1.(*Pod).Marshal': 'v1.(*Pod).Marshal',
    'memberlist/state.probe': 'state.probe',
    'call<a as b>::f': 'call<a as b>::f',
    '<a as b>::f<c>': '<a as b>::f<c>',
    'operator /': 'operator /',
  }
  assert.deepEqual(Object.keys(names).map(shortName), Object.values(names))
})

test('a change is a percentage below a doubling, and a factor of two digits from there on', () => {
  const clauseOf = (change) =>
    costClause({ phase: 'updates', measure: 'instructions', change, base: 1, candidate: 2 })
  assert.deepEqual(
    [-0.25, 0.99, 1, 1.16, 1233].map(clauseOf),
    ['25.0 % fewer', '99.0 % more', '2 times the', '2.2 times the', '1,200 times the'].map(
      (amount) => `an update takes ${amount} instructions`,
    ),
  )
})

test('waiting and leaks are given by their values, if both are known', () => {
  for (const [cell, expected] of [
    [{ measure: 'blockedS', base: 0, candidate: 0.25 }, 'an update blocks for 250 ms instead of 0'],
    [{ measure: 'threads', base: 0, candidate: 1 }, 'each update leaves 1 thread behind'],
    [
      { measure: 'threads', base: 1, candidate: 3 },
      'each update leaves 3 threads behind instead of 1',
    ],
    [
      { measure: 'descriptors', base: 0, candidate: 0.345 },
      'every 100 updates leave 35 descriptors behind',
    ],
    // 128 B × 100 × 86,400 are 1.03 GiB.
    [
      { measure: 'leakedBytes', base: 3, candidate: 128 },
      'each update leaves 128 B behind, or 1.03 GiB a day at 100 a second',
    ],
    [
      { measure: 'leakedBytes', base: 128, candidate: 0 },
      'each update leaves 0 B behind instead of 128 B',
    ],
    [{ measure: 'threads', base: 1 }, 'an update leaks 3 times the threads'],
    [
      { measure: 'threads', candidate: 3, hasFeatures: true },
      'with optional features, an update leaks 3 times the threads',
    ],
  ])
    assert.equal(costClause({ phase: 'updates', change: 2, ...cell }), expected)
})

test('a value has three digits, and the next prefix once it would round to a thousand', () => {
  assert.deepEqual(
    [9, 2.5, 10, 999, 999.5, 999_499, 999_500, 2e6].map((value) =>
      valueText('instructions', value),
    ),
    ['9', '2.50', '10.0', '999', '1.00 k', '999 k', '1.00 M', '2.00 M'],
  )
  assert.deepEqual([valueText('sentBytes', 16.6), valueText('cpuS', 0.002)], ['17 B', '2.00 ms'])
})

const CELL = { phase: 'join', measure: 'instructions', base: 100, candidate: 200, change: 1 }
const grown = (name, by, more) => ({ name, phase: 'join', base: 100, candidate: 100 + by, ...more })
const culprit = (functions, cell) => culpritOf({ phases: [], functions }, { ...CELL, ...cell })

test('the culprit changed in the phase, profile and direction of the cell', () => {
  const others = [
    grown('idle', 90, { phase: 'idle' }),
    grown('second', 90, { hasFeatures: true }),
    grown('same', 0),
  ]
  const functions = [...others, grown('cheaper', -90), grown('dearer', 90)]
  assert.equal(culprit(functions).name, 'dearer')
  assert.deepEqual(culprit(functions, { base: 200, candidate: 100, change: -0.5 }), {
    name: 'cheaper',
    hasMost: true,
  })
  assert.equal(culprit(others), undefined)
})

test('a culprit has at least a fifth of the change, and most of it above half', () => {
  assert.deepEqual(
    [19, 20, 50, 51].map((by) => culprit([grown('f', by)])?.hasMost),
    [undefined, false, false, true],
  )
})

test("the runtime's functions add up under their caller, in one unit, unless the commit changed them", () => {
  const first = grown('malloc', 30, { caller: 'f' })
  for (const [functions, name, hasMost, more] of [
    [[first, grown('memmove', 30, { caller: 'f' })], 'f', true],
    [[first, grown('memmove', 30, { caller: 'g' })], 'f', false],
    [[first, grown('f', 30, { unit: 'calls' })], 'f', false],
    [[{ ...first, isChanged: true }], 'malloc', false, { isChanged: true }],
  ])
    assert.deepEqual(culprit(functions), { name, hasMost, ...more })
})

test('a function has a share only of a measure in its own unit', () => {
  for (const [unit, ...measures] of [
    ['seconds', 'cpuS'],
    ['calls', 'allocations', 'syscalls'],
    ['bytes', 'allocatedBytes', 'liveBytes'],
    ['goroutines', 'goroutines'],
  ]) {
    for (const measure of measures)
      assert.equal(culprit([grown('f', 90, { unit })], { measure }).hasMost, true)
    for (const by of [1, 90])
      assert.deepEqual(culprit([grown('f', by, { unit })]), { name: 'f', hasMost: false })
  }
})
