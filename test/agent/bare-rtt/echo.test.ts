import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { test } from 'node:test'
import { BARE_DATAGRAM_BYTES } from '../../../agent/bare-rtt/bare-socket.ts'
import { bareEcho, FFI_MISSING } from '../../support/bare-echo.ts'

const PING = 'x'.repeat(BARE_DATAGRAM_BYTES)

test('the echo server returns baseline pings and ignores other datagrams', {
  skip: FFI_MISSING,
}, async () => {
  await using echo = await bareEcho()
  const socket = createSocket('udp4')
  socket.send(Buffer.alloc(PING.length + 1), echo.port, '127.0.0.1')
  socket.send(PING, echo.port, '127.0.0.1')
  const [answer, { port }] = await once(socket, 'message')
  assert.equal(String(answer), PING)
  assert.equal(port, echo.port)
  socket.close()
})
