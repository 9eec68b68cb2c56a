import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isRewording } from '../../../../analysis/judgement/failures/rewording.ts'

const logged = (signature, runs = 1, count = 1) => Array(runs).fill({ signature, count })
const bothWays = (one, other) => [isRewording(one, other), isRewording(other, one)]

test('a rewording occurs in at most twice as many runs, with at most three times as many lines', () => {
  const earlier = logged('failed to decode the ping', 4, 10)
  for (const [runs, count, expected] of [
    [8, 5, true],
    [9, 5, false],
    [4, 30, true],
    [4, 31, false],
  ])
    assert.deepEqual(bothWays(logged('cannot parse the ping', runs, count), earlier), [
      expected,
      expected,
    ])
})

for (const [one, other, expected] of [
  ['timeout', 'ack timeout', true],
  ['timeout', 'slow ack timeout', false],
  ['stale queue entry found', 'stale queue lock held', true],
  ['stale queue entry found today', 'stale queue lock held twice', false],
  ['gossip: table corrupt', 'gossip: table locked', false],
  ['corrupt', 'locked', false],
  ['failed to merge remote state', 'failed to encode remote state', false],
]) {
  test(`“${one}” ${expected ? 'may be' : 'is not'} “${other}”`, () => {
    assert.deepEqual(bothWays(logged(one), logged(other)), [expected, expected])
  })
}

const areSame = (one, other) => bothWays(logged(one), logged(other))

test('a synonym keeps the meaning, and another operation does not', () => {
  const operations = [
    ['send', 'sent', 'transmit', 'write', 'written'],
    ['receive', 'recv', 'read'],
    ['decode', 'parse', 'unmarshal', 'deserialize'],
    ['encode', 'marshal', 'serialize'],
    ['connect', 'dial', 'connection'],
    ['remove', 'delete', 'deleted', 'removes'],
    ['drop', 'discard', 'ignore', 'dropping', 'drops'],
    ['encrypt', 'encryption'],
    ['bind', 'binding'],
  ]
  for (const [first, ...others] of operations) {
    for (const other of others)
      assert.deepEqual(areSame(`ping ${first}`, `ping ${other}`), [true, true], other)
    assert.deepEqual(areSame(`${first} large ping`, 'verify large ping'), [false, false], first)
  }
  for (const [one, other] of [
    ['packet', 'datagram'],
    ['message', 'msg'],
    ['node', 'peer'],
    ['timed out', 'timeout'],
  ])
    assert.deepEqual(areSame(`stale ${one}`, `stale ${other}`), [true, true], one)
})

test('the grammar shows an operation that is not on the list', () => {
  for (const phrase of [
    'failed to merge',
    'unable to merge',
    'cannot merge',
    "can't merge",
    'could not merge',
    "couldn't merge",
    'error merging',
    'failed while merging',
  ])
    assert.deepEqual(
      areSame(`${phrase} remote state`, 'cannot apply remote state'),
      [false, false],
      phrase,
    )
  assert.deepEqual(areSame('merge of remote state', 'cannot apply remote state'), [true, true])
})

test("common words, case and a logger's name do not count, and text before a later colon does", () => {
  assert.deepEqual(areSame('the ping was not for this', 'the lock was not for this'), [
    false,
    false,
  ])
  assert.deepEqual(areSame('memberlist: Slow TIMEOUT', 'timeout'), [true, true])
  assert.deepEqual(areSame('stale table: gone', 'stale table: kept'), [true, true])
})
