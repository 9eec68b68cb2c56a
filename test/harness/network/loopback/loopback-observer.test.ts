import assert from 'node:assert/strict'
import { test } from 'node:test'
import { IpReader } from '../../../../analysis/readers/packets/ip-reader.ts'
import { LoopbackObserver } from '../../../../harness/network/loopback/loopback-observer.ts'
import { endsIn } from '../../../../harness/network/loopback/packet-ends.ts'
import { PortOwners } from '../../../../harness/network/loopback/port-owners.ts'
import { ipPacket } from '../../../support/ip-packet.ts'

const [A, B] = ['127.0.0.1:9000', '127.0.0.1:9001']
const at = (port: number): string => `127.0.0.1:${port}`
const udp = (from: string, to: string): Buffer =>
  ipPacket({ protocol: 'udp', from, to, payload: Buffer.from('ping') })

/** Member A also holds port 40001, and another program port 40002. */
function observe(...packets: Buffer[]) {
  const sockets = [40001, 40002].map((port) => ({
    ...{ protocol: 'udp' as const, host: '0.0.0.0', port, inode: String(port), uid: 0 },
    ...{ isListening: true, peer: undefined },
  }))
  const owners = new PortOwners({
    sockets: () => sockets,
    inodesOf: (pid) => (pid === 1 ? ['40001'] : []),
  })
  const logged: { ends: unknown; bytes: Buffer }[] = []
  const observer = new LoopbackObserver(owners, {
    addInterface: () => 0,
    add: (_, { bytes }, comment) => void logged.push({ ends: endsIn(comment), bytes }),
  })
  observer.setMember(A, [1])
  observer.setMember(B, [2])
  observer.take(
    packets.map((bytes) => ({ bytes, sentS: 0, sentNs: 0 })),
    0,
  )
  const sent = observer.traffic.map(({ member, udp }) => [member, udp.packets, udp.bytes])
  return { observer, owners, logged, sent }
}

test('a packet belongs to the member that holds its socket, or to an unknown one if that has closed', () => {
  const { logged, sent, owners } = observe(udp(A, B), udp(at(40001), B), udp(at(40003), A))
  assert.deepEqual(
    logged.map(({ ends }) => ends),
    [
      { from: A, to: B },
      { from: A, to: B },
      { from: 'unknown', to: A },
    ],
  )
  assert.deepEqual(sent, [
    [A, 2, 64],
    [B, 0, 0],
    ['unknown', 1, 32],
  ])
  assert.deepEqual(owners.listeningPorts, [9000, 9001, 40001])
})

test("other programs' packets are neither counted nor logged, even at a member's port", () => {
  const { logged, observer } = observe(
    udp(at(40002), A),
    udp(A, at(40002)),
    udp(at(40003), at(40004)),
    udp('127.0.0.2:9000', '127.0.0.2:9001'),
    udp(at(40001), A),
    udp(A, B).subarray(0, 22),
  )
  assert.deepEqual([logged, observer.takeCounts()], [[], { packets: 0, bytes: 0 }])
})

test('a packet over ::1 is read as one between the same members, and counts with its real size', () => {
  const header = Buffer.alloc(40)
  header.set([0x60, 0, 0, 0, 0, 12, 17, 64])
  header[23] = 1
  header[39] = 1
  const { logged, sent } = observe(Buffer.concat([header, udp(B, A).subarray(20)]))
  const packet = new IpReader().read(logged[0]?.bytes ?? Buffer.alloc(0), 0)
  assert.ok(typeof packet === 'object')
  assert.deepEqual([packet.from, packet.to, String(Buffer.from(packet.payload))], [B, A, 'ping'])
  assert.deepEqual(sent[1], [B, 1, 52])
})

test('a refusal is no traffic, and tells which port was closed', () => {
  const refusal = Buffer.concat([udp(A, A).subarray(0, 28), udp(A, at(7946))])
  refusal[9] = 1
  refusal.writeUInt16BE(0x0303, 20)
  const { observer, sent } = observe(refusal)
  assert.deepEqual(
    observer.contacts.flatMap(({ closed }) => closed),
    ['UDP 127.0.0.1:7946'],
  )
  assert.ok(sent.every(([, packets]) => packets === 0))
})

test("a short connection is not the members' once an adapter runs commands", () => {
  const { observer, logged } = observe()
  const poll = ipPacket({ protocol: 'tcp', from: at(40003), to: A, payload: Buffer.from('GET') })
  const take = (bytes: Buffer) => observer.take([{ bytes, sentS: 0, sentNs: 0 }], 0)
  take(poll)
  assert.equal(logged.length, 1)
  observer.expectCommands()
  take(poll)
  assert.equal(logged.length, 1)
  take(udp(at(40003), A))
  assert.equal(logged.length, 2)
})
