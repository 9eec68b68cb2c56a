import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { type BareSocket, openBareSocket } from '../../../agent/bare-rtt/bare-socket.ts'
import { FFI_MISSING } from '../../support/bare-echo.ts'

function opened(): BareSocket {
  const result = openBareSocket('127.0.0.1')
  if (!result.ok) assert.fail(result.reason)
  return result.value
}

function waits(socket: BareSocket, durationMs: number): boolean {
  socket.waitUntil(socket.nowMs() + durationMs)
  return socket.wait()
}

describe('a baseline RTT socket', { skip: FFI_MISSING }, () => {
  test('sends bytes to another socket, which can reply to their source', () => {
    const [one, other] = [opened(), opened()]
    one.send(Uint8Array.of(1, 2, 3), one.address(`127.0.0.1:${other.port}`))
    one.send(Uint8Array.of(4), one.address(`127.0.0.1:${other.port}`))
    assert.ok(waits(other, 1000))
    assert.equal(other.receive(), 2)
    assert.deepEqual([...other.datagram(0)], [1, 2, 3])
    assert.deepEqual([...other.datagram(1)], [4])
    other.answer(1, Uint8Array.of(5))
    other.release(2)
    assert.ok(waits(one, 1000))
    assert.equal(one.receive(), 1)
    assert.deepEqual([...one.datagram(0)], [5])
    one.close()
    other.close()
  })

  test('waits until its deadline if nothing arrives, and then receives nothing', () => {
    const socket = opened()
    const beganMs = performance.now()
    assert.equal(waits(socket, 30), false)
    assert.ok(performance.now() - beganMs >= 30)
    assert.equal(socket.receive(), 0)
    socket.close()
  })
})
