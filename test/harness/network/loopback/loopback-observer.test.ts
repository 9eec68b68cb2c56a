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

const tcp = (from: string, to: string): Buffer =>
  ipPacket({ protocol: 'tcp', from, to, payload: Buffer.from('GET') })

/** The same packet between two ports of `::1`. */
function overIpv6(packet: Buffer): Buffer {
  const header = Buffer.alloc(40)
  header.set([0x60, 0, 0, 0, 0, packet.length - 20, packet[9], 64])
  header[23] = 1
  header[39] = 1
  return Buffer.concat([header, packet.subarray(20)])
}

/** The processes of A and B, a child of B that the observer was not told of, and a process of another program. */
const PID = { a: 1, b: 2, childOfB: 3, other: 4 }

const socket = (pid: number, protocol: 'udp' | 'tcp', host: string, port: number) => ({
  ...{ pid, protocol, host, port, inode: [pid, protocol, host, port].join(), uid: 0 },
  ...{ isListening: true, peer: undefined },
})

/** Member A also holds port 40001, and another program port 40002. Tests may change `machine`. */
function observe(...packets: Buffer[]) {
  const machine = {
    sockets: [socket(PID.a, 'udp', '0.0.0.0', 40001), socket(PID.other, 'udp', '0.0.0.0', 40002)],
    hiddenPid: 0,
    readings: 0,
  }
  const owners = new PortOwners({
    sockets() {
      machine.readings++
      return machine.sockets
    },
    inodesOf: (pid) =>
      pid === machine.hiddenPid
        ? undefined
        : machine.sockets.filter((one) => one.pid === pid).map(({ inode }) => inode),
    descendantsOf: (pid) => (pid === PID.b ? [PID.childOfB] : []),
  })
  const logged: { ends: unknown; bytes: Buffer }[] = []
  const observer = new LoopbackObserver(owners, {
    addInterface: () => 0,
    add: (_, { bytes }, comment) => void logged.push({ ends: endsIn(comment), bytes }),
  })
  observer.setMember(A, [PID.a])
  observer.setMember(B, [PID.b])
  let nowMs = 0
  /** Returns the ends of those packets that were logged. */
  const take = (...batch: Buffer[]) => {
    const before = logged.length
    nowMs += 100
    observer.take(
      batch.map((bytes) => ({ bytes, sentS: 0, sentNs: 0 })),
      nowMs,
    )
    return logged.slice(before).map(({ ends }) => ends)
  }
  take(...packets)
  const sent = observer.traffic.map(({ member, udp }) => [member, udp.packets, udp.bytes])
  return { observer, owners, logged, sent, machine, take }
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
  const { logged, sent } = observe(overIpv6(udp(B, A)))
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
  const { observer, logged, take } = observe()
  const poll = tcp(at(40003), A)
  take(poll)
  assert.equal(logged.length, 1)
  observer.expectCommands()
  take(poll)
  assert.equal(logged.length, 1)
  take(udp(at(40003), A))
  assert.equal(logged.length, 2)
})

const A_TO_B = { from: A, to: B }
const gossipSockets = (host: string) => [
  socket(PID.a, 'udp', host, 9000),
  socket(PID.b, 'udp', host, 9001),
]

for (const [protocol, host, packet] of [
  ['tcp', '::1', (from, to) => overIpv6(tcp(from, to))],
  ['udp', '::1', (from, to) => overIpv6(udp(from, to))],
  ['udp', '::', (from, to) => overIpv6(udp(from, to))],
  ['tcp', '127.0.0.1', tcp],
  ['tcp', '::', tcp],
] as const) {
  test(`a ${protocol} server that takes a member's port on ${host} after the start is left out`, () => {
    const { machine, take } = observe()
    machine.sockets = gossipSockets('127.0.0.1')
    assert.deepEqual(take(udp(A, B)), [A_TO_B])
    machine.sockets.push(socket(PID.other, protocol, host, 9000))
    assert.deepEqual(take(packet(A, B)), [])
    assert.deepEqual(take(packet(at(40003), A), packet(A, at(40003)), udp(A, B)), [A_TO_B])
  })
}

test("a program that takes a dead member's port is left out, until the member is back", () => {
  const { machine, take, owners, observer } = observe()
  const [ofA, ofB] = gossipSockets('127.0.0.1')
  machine.sockets = [ofA, ofB]
  assert.deepEqual(take(udp(A, B)), [A_TO_B])
  machine.sockets = [ofB]
  owners.refresh(150, true)
  assert.deepEqual(take(udp(B, A)), [{ from: B, to: A }])
  machine.sockets = [socket(PID.other, 'udp', '127.0.0.1', 9000), ofB]
  assert.deepEqual(take(udp(A, B)), [])
  machine.sockets = [socket(5, 'udp', '127.0.0.1', 9000), ofB]
  observer.setMember(A, [5])
  assert.deepEqual(take(udp(A, B)), [A_TO_B])
})

test('a member keeps its port in a new child process, and if it may not be inspected', () => {
  const { machine, take } = observe()
  machine.sockets = [socket(PID.a, 'udp', '::', 9000), socket(PID.childOfB, 'udp', '::', 9001)]
  machine.hiddenPid = PID.a
  assert.deepEqual(take(udp(A, B), overIpv6(udp(A, B))), [A_TO_B, A_TO_B])
})

test("a connection that is not yet among a member's descriptors does not cost it its port", () => {
  const { machine, take } = observe()
  const accepted = { ...socket(PID.other, 'tcp', '127.0.0.1', 9001), isListening: false }
  machine.sockets = [accepted, socket(PID.b, 'tcp', '0.0.0.0', 9001)]
  assert.deepEqual(take(tcp(at(40003), B)), [{ from: 'unknown', to: B }])
})

test('the socket tables are not read again for packets between known sockets', () => {
  const { machine, take } = observe()
  machine.sockets = gossipSockets('0.0.0.0')
  for (let count = 0; count < 3; count++) take(udp(A, B), udp(B, A))
  assert.equal(machine.readings, 1)
})

test('socket tables that are slow to read are read seldom', (t) => {
  t.mock.method(process, 'cpuUsage', () => ({ user: 0, system: 100_000 }))
  const { machine, take } = observe()
  for (let port = 41000; port < 41020; port++) take(tcp(at(port), B))
  assert.equal(machine.readings, 1)
})
