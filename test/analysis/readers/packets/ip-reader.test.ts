import assert from 'node:assert/strict'
import { test } from 'node:test'
import { IpReader } from '../../../../analysis/readers/packets/ip-reader.ts'
import { TUNNELS } from '../../../support/captures.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const [from, to, payload] = ['10.77.0.1:9000', '10.77.0.2:7946', Buffer.from('hi')]
const DATAGRAM = ipPacket({ protocol: 'udp', from, to, payload })

function read(bytes: Buffer, reader = new IpReader()): string {
  const packet = reader.read(bytes, 0)
  return typeof packet === 'string'
    ? packet
    : `${packet.protocol} ${packet.from} ${packet.to} ${Buffer.from(packet.payload)}`
}

test('UDP and TCP are read without link-layer padding, also inside every tunnel', () => {
  for (const protocol of ['udp', 'tcp'] as const) {
    const padded = Buffer.concat([ipPacket({ protocol, from, to, payload }), Buffer.alloc(9)])
    for (const bytes of [padded, ...Object.values(TUNNELS).map((wrap) => wrap(padded))]) {
      assert.equal(read(bytes), `${protocol} ${from} ${to} hi`)
    }
  }
})

test('IPv6 fragments are reassembled', () => {
  const hosts = `fd${'00'.repeat(14)}01fd${'00'.repeat(14)}02`
  const reader = new IpReader()
  const parts = [
    `60000000000a2c40${hosts}11000008000000076869`,
    `6000000000102c40${hosts}110000010000000700010002000a0000`,
  ]
  assert.deepEqual(
    parts.map((hex) => read(Buffer.from(hex, 'hex'), reader)),
    ['fragment', 'udp [fd00::1]:1 [fd00::2]:2 hi'],
  )
})

test('incomplete headers and tunnels nested five deep are skipped', () => {
  for (let size = 0; size < 28; size++) assert.equal(read(DATAGRAM.subarray(0, size)), 'truncated')
  assert.equal(read([1, 2, 3, 4, 5].reduce(TUNNELS.ipip, DATAGRAM)), 'unrelated')
})
