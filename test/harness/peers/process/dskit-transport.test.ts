import assert from 'node:assert/strict'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { finished } from 'node:stream/promises'
import { test } from 'node:test'
import { acceptConnection, framed } from '../../../../harness/peers/process/dskit-transport.ts'

const [MEMBER, PEER] = ['10.77.0.1:9000', '10.77.64.0:9000']
const DATAGRAM = Buffer.concat(framed(MEMBER, Buffer.from('abc')))

/** What a receiver gets from a connection whose bytes arrive one by one. */
async function received(bytes) {
  const socket = Readable.from(
    [...bytes].map((byte) => Buffer.of(byte)),
    { objectMode: false },
  )
  const calls = []
  acceptConnection(socket, PEER, {
    datagram: ({ from, to, bytes }) => calls.push({ from, to, bytes }),
    stream: (stream, to) => calls.push(text(stream).then((rest) => ({ rest, to }))),
    unreadable: () => calls.push('unreadable'),
  })
  await finished(socket).catch(() => {})
  return await Promise.all(calls)
}

test('a datagram travels with its sender and its MD5 digest', async () => {
  const digest = Buffer.from('900150983cd24fb0d6963f7d28e17f72', 'hex')
  assert.deepEqual(DATAGRAM, Buffer.concat([Buffer.from(`\x01\x0e${MEMBER}abc`), digest]))
  assert.deepEqual(await received(DATAGRAM), [
    { from: MEMBER, to: PEER, bytes: Buffer.from('abc') },
  ])
})

test('a stream is passed on without its first byte', async () => {
  assert.deepEqual(await received(Buffer.from('\x02state')), [{ rest: 'state', to: PEER }])
})

test('an incomplete datagram is lost, and an unknown first byte is unreadable', async () => {
  const connections = [DATAGRAM.subarray(0, -1), Buffer.of(1), Buffer.of(), Buffer.of(6, 0)]
  assert.deepEqual(await Promise.all(connections.map(received)), [[], [], [], ['unreadable']])
})
