import assert from 'node:assert/strict'
import { test } from 'node:test'
import { trafficAdvice } from '../../../../harness/cluster/members/traffic-advice.ts'

const STAR = { a: 'bc', b: 'a', c: 'a' }
const FULL = { a: 'bc', b: 'ac', c: 'ab' }
const NONE = { a: '', b: '', c: '' }

/** `sent` and `seen` have each host's peers. `ofSeed` is added to the contacts of host a. */
function advice(sent, seen, ofSeed = {}) {
  const contacts = Object.keys(sent).map((host) => ({
    host,
    peers: [...sent[host]],
    unknown: [],
    closed: [],
    ...(host === 'a' && ofSeed),
  }))
  const of = (from, to) => (seen[from[0]].includes(to[0]) ? { state: 'alive' } : undefined)
  return trafficAdvice(contacts, { of }, ['a:9000', 'b:9000', 'c:9000'])
}

test('a star in the packets too leaves the advice to the views', () => {
  assert.equal(advice(STAR, STAR), undefined)
  assert.equal(advice(STAR, STAR, { closed: ['UDP a:9000'] }), undefined)
})

test('members that exchange packets but do not report each other are named', () => {
  assert.match(advice(FULL, STAR), /^b:9000 exchanged packets with c:9000/)
  assert.match(advice(STAR, NONE), /^a:9000 exchanged packets with b:9000/)
})

test('members that send nothing are named', () => {
  assert.match(advice(NONE, NONE), /^No member sent/)
  assert.match(advice({ ...STAR, a: '' }, NONE), /^a:9000 received packets/)
  const withoutC = { a: 'b', b: 'a', c: '' }
  assert.match(advice(withoutC, withoutC), /^c:9000 sent no packet/)
})

test('closed ports and unknown addresses are named', () => {
  assert.match(advice({ ...STAR, a: '' }, NONE, { closed: ['UDP a:9000'] }), /to UDP a:9000,/)
  assert.match(advice(STAR, STAR, { closed: ['TCP a:7946'], unknown: ['z'] }), /a:7946.* to z,/)
})

test("a member's own closed port does not rule out a wrong key", () => {
  assert.match(advice(FULL, NONE, { closed: ['UDP a:9000'] }), /key/)
  assert.doesNotMatch(advice(FULL, NONE, { closed: ['UDP a:7946'] }), /key/)
})
