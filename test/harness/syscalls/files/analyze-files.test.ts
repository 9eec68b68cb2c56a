import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Message } from '../../../../agent/protocol/message.ts'
import { clusterKeys } from '../../../../agent/wire/cluster-keys.ts'
import { encodeMessage } from '../../../../agent/wire/codec.ts'
import { DatagramWatch } from '../../../../harness/syscalls/files/analyze-files.ts'

const WATCHED = '127.0.0.1:9000'
const KEY = clusterKeys('any', 'a key that nobody knows').datagrams

function datagram(message: Message): Uint8Array {
  const buffer = new Uint8Array(1400)
  return buffer.slice(0, encodeMessage(message, KEY, buffer, '127.0.0.1:9001'))
}

describe('DatagramWatch', () => {
  test('decodes datagrams, and has no warning for a healthy member', () => {
    const watch = new DatagramWatch(WATCHED)
    const bytes = datagram({ kind: 'ping', sequence: 42, updates: [] })
    assert.equal(watch.decode(bytes, bytes.length)?.text, 'ping #42')
    assert.deepEqual(watch.warnings('strace'), [])
  })

  test('warns about suspicions of the traced member only', () => {
    const watch = new DatagramWatch(WATCHED)
    for (const [member, status] of [
      [WATCHED, 'suspect'],
      [WATCHED, 'dead'],
      [WATCHED, 'alive'],
      ['127.0.0.1:9002', 'dead'],
    ] as const) {
      const update = { member, status, incarnation: 1 }
      const bytes = datagram({ kind: 'gossip', updates: [update] })
      watch.decode(bytes, bytes.length)
    }
    const [warning, ...others] = watch.warnings('strace')
    assert.equal(others.length, 0)
    assert.equal(
      warning?.message,
      '127.0.0.1:9000 was declared dead (in 1 datagram; suspected in 1) during the capture',
    )
    assert.match(warning?.advice ?? '', /^strace may have slowed it down/)
    assert.equal(
      watch.warnings('bpftrace')[0]?.advice,
      'bpftrace may have slowed it down. Trace on an idle machine, or use a longer --probe-interval.',
    )
  })
})
