import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { platform } from 'node:os'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { takePorts } from '../../../../harness/machine/ports.ts'

const ADDRESS = '127.0.0.1'
const KEY = Buffer.alloc(16, 7)

/** Polls until a packet has arrived, or gives up. */
async function takes(tunnel: { take(): boolean }): Promise<boolean> {
  for (let turn = 0; turn < 20; turn++) {
    if (tunnel.take()) return true
    await sleep(5)
  }
  return false
}

test('tunnelled packets arrive unchanged, and only from a switch with the key', {
  skip: platform() !== 'linux',
}, async () => {
  const { Tunnel } = await import('../../../../harness/network/switch/tunnel.ts')
  const wires = (await takePorts(ADDRESS, 0, 3)).map((port) => ({ address: ADDRESS, port }))
  const [one, other, stranger] = wires.map((wire) => new Tunnel(wire))
  assert.ok(one && other && stranger)
  one.join(wires, 0, KEY)
  other.join(wires, 1, KEY)
  stranger.join(wires, 0, Buffer.alloc(16, 8))
  const bytes = Buffer.from('before, and a packet of some bytes, and after')
  const packet = { bytes, start: 12, sizeBytes: 23 }

  const soon = { atMs: 100, copies: 1, isHeldBack: false }
  one.send(1, packet, soon, 100)
  const number = one.send(1, packet, { atMs: 112.5, copies: 2, isHeldBack: true }, 100)
  assert.equal(one.batch.send(), 0)
  assert.ok((await takes(other)) && (await takes(other)))
  assert.deepEqual([other.from, other.number, other.waitMs, other.copies], [0, number, 12.5, 2])
  assert.equal(other.isHeldBack, true)
  const agoS = Date.now() / 1000 - other.cameS - other.cameNs / 1e9
  assert.ok(-1 < agoS && agoS < 60, `came ${agoS} s ago`)
  const arrived = other.bytes.toString('latin1', other.start, other.start + other.sizeBytes)
  assert.equal(arrived, 'a packet of some bytes,')

  stranger.send(1, packet, soon, 100)
  // A packet addressed to another switch is rejected by this one.
  one.send(2, packet, soon, 100)
  stranger.batch.send()
  one.batch.send()
  const socket = createSocket('udp4')
  for (const text of ['', 'x', 'x'.repeat(2000)]) socket.send(text, wires[1]?.port, ADDRESS)
  socket.close()
  await once(socket, 'close')
  assert.equal(await takes(other), false)
  assert.equal(other.takeMissed(), 0)
})
