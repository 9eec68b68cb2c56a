import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeViews } from '../../../../harness/cluster/members/describe-views.ts'

const described = (seen) =>
  describeViews(
    { of: (observer, peer) => (seen[observer].includes(peer) ? { state: 'alive' } : undefined) },
    Object.keys(seen),
  )

test('a star is named, with the way to pass all members', () => {
  const { description, advice } = described({
    a: 'bcdefg',
    b: 'a',
    c: 'a',
    d: 'a',
    e: 'a',
    f: 'a',
    g: 'a',
  })
  assert.match(description, /star.*: a sees all others; b, c, d and 3 others see only a$/)
  assert.match(advice, /\{peers\}/)
})

test('two halves are not a star', () => {
  assert.equal(
    described({ a: 'b', b: 'a', c: 'd', d: '' }).description,
    'a sees only b; b sees only a; c sees only d; d sees no peer',
  )
})

test('members that report no peer at all get no advice about seeds', () => {
  assert.equal(described({ a: '', b: '', c: '' }).advice, undefined)
})
