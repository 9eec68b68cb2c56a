import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CallGraph, instructionsOf } from '../../../../analysis/cost/metrics/call-graph.ts'
import { countedProfile } from '../../../../analysis/cost/metrics/counted-profile.ts'
import { totalsOf } from '../../../../analysis/stacks/profile.ts'
import { counted } from '../../../support/counted-functions.ts'

const ownedBy = (owners, ...functions) =>
  Object.fromEntries(
    new CallGraph(functions).charge(instructionsOf, (name) => owners.includes(name)).owned,
  )
const [a, b] = [counted('a', 1), counted('b', 1)]

test('a cost is shared by inclusive costs if they add up, and otherwise by calls', () => {
  const copy = (inclusive) => counted('copy', 100, { a: 1, b: 1 }, { inclusive })
  assert.deepEqual(ownedBy(['a', 'b'], a, b, copy({ a: 90, b: 10 })), { a: 91, b: 11 })
  assert.deepEqual(ownedBy(['a', 'b'], a, b, copy({ a: 900, b: 10 })), { a: 51, b: 51 })
})

test('recursion loses nothing, and an owner keeps its cost from its callers', () => {
  const [even, odd] = [
    counted('even', 10, { b: 1, odd: 50 }),
    counted('odd', 10, { even: 50, odd: 9 }),
  ]
  assert.deepEqual(ownedBy(['a', 'b'], a, counted('b', 1, { a: 1 }), even, odd), { a: 1, b: 21 })
})

test('a function that nobody calls owns its cost', () => {
  assert.deepEqual(
    ownedBy([], counted('thread', 5, { gone: 1 }), counted('read', 2, { thread: 1 })),
    { thread: 7 },
  )
})

test('a chain of 50,000 calls does not overflow the stack', () => {
  const chain = Array.from({ length: 50_000 }, (_, index) =>
    counted(`f${index + 1}`, 1, { [`f${index}`]: 1 }),
  )
  assert.deepEqual(ownedBy([], ...chain.slice(0, 1)), { f1: 1 })
  assert.equal(new CallGraph(chain).charge(instructionsOf, () => false).owned.get('f1'), 50_000)
})

test('the total of the flame graph is the mean of the counts per unit of work', () => {
  const runOf = (cost) => ({ functions: [a, b, counted('copy', cost, { a: 3, b: 1 })], work: 2 })
  const {
    frames,
    threads: [{ tree }],
  } = countedProfile([runOf(398), runOf(798)], '')
  const totals = totalsOf(tree, tree.self)
  const named = tree.frames.map((frame, node) => [frames[frame]?.name, totals[node]])
  assert.deepEqual(named, [
    [undefined, 300],
    ['a', 224.75],
    ['copy', 224.25],
    ['b', 75.25],
    ['copy', 74.75],
  ])
})
