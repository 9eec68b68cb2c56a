import assert from 'node:assert/strict'
import { test } from 'node:test'
import { memberlistDescriber } from '../../../../harness/syscalls/files/analyze-files.ts'
import { compound, datagram } from '../../../support/memberlist-datagrams.ts'

test('datagrams of memberlist are described like our own', () => {
  const describe = memberlistDescriber()
  assert.equal(describe(datagram('user')), undefined, 'that could be anything')
  assert.equal(describe(datagram('ping'))?.text, 'ping #1')
  const news = compound([datagram('ack'), datagram('alive').subarray(5)])
  const { sequence, text, updates } = describe(news) ?? {}
  assert.deepEqual([sequence, text, updates?.length], [556, 'ack #556, 1 news', 1])
  assert.equal(describe(datagram('user'))?.text, 'gossip')
  assert.equal(describe(Buffer.from('hello')), undefined)
})
