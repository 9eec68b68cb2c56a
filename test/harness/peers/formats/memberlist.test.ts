import assert from 'node:assert/strict'
import { createCipheriv } from 'node:crypto'
import { Readable } from 'node:stream'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { readMemberlistDatagram } from '../../../../analysis/readers/memberlist/datagram.ts'
import { decrypt, labelOf } from '../../../../analysis/readers/memberlist/envelope.ts'
import { readStreamMessage } from '../../../../analysis/readers/memberlist/stream.ts'
import { unsealWith } from '../../../../harness/cluster/packets/unseal.ts'
import { mutatePayload } from '../../../../harness/network/damage/memberlist.ts'
import { peerHost } from '../../../../harness/network/lan.ts'
import { compressed } from '../../../../harness/network/memberlist-compression.ts'
import { MemberlistFormat } from '../../../../harness/peers/formats/memberlist.ts'
import { pack, typed } from '../../../../harness/peers/formats/msgpack.ts'
import { UNKNOWN_KEY } from '../../../../harness/peers/formats/wire-format.ts'

const [MEMBER, PEER] = ['10.77.0.1:9000', '10.77.64.0:9000']
const [KEY, LABEL] = [Buffer.alloc(24, 7), Buffer.from('blue')]
const NODE_ID = '01234567-0123-0123-0123-0123456789ab'
const alive = (member) => ({ member, status: 'alive', incarnation: 1 })
const peers = (length) => Array.from({ length }, (_, index) => alive(`${peerHost(index)}:9000`))

function joinRequest(userState = '') {
  const Meta = `\xff${pack({ role: 'node', dc: 'east', id: NODE_ID })}`
  const node = {
    Addr: '\x0a\x4d\0\x01',
    Incarnation: 1,
    Meta,
    Name: 'real',
    Port: 9000,
    Vsn: '\x01\x05\x02\x02\x05\x04',
  }
  return typed(
    6,
    pack({ Join: true, Nodes: 1, UserStateLen: userState.length }),
    pack(node),
    userState,
  )
}

function sealedAndLabelled(plain) {
  const [header, nonce] = [Buffer.alloc(5, 10), Buffer.alloc(12)]
  header.writeUInt32BE(plain.length + 29, 1)
  const cipher = createCipheriv('aes-192-gcm', KEY, nonce).setAAD(Buffer.concat([header, LABEL]))
  const sealed = [cipher.update(plain), cipher.final(), cipher.getAuthTag()]
  return Buffer.concat([
    Buffer.of(244, LABEL.length),
    LABEL,
    header,
    Buffer.of(1),
    nonce,
    ...sealed,
  ])
}

/** The request arrives byte by byte. */
async function served(request, state, keys = []) {
  const format = new MemberlistFormat({ keys: keys.map((key) => key.toString('base64')) })
  const [written, merged] = [[], []]
  const socket = Readable.from([...request].map((byte) => Buffer.of(byte)))
  socket.write = (bytes) => written.push(bytes)
  const problem = await format.serve({
    socket,
    state: () => state,
    merge: (all) => merged.push(...all),
  })
  return { format, problem, merged, reply: Buffer.concat(written) }
}

test("peers copy the member's versions, tags and application state, but not its node id", async () => {
  const { reply, merged } = await served(joinRequest('its state'), peers(2))
  assert.deepEqual(merged, [alive(MEMBER)])
  const expected = {
    name: PEER,
    address: PEER,
    status: 'alive',
    incarnation: 1,
    datacenter: 'east',
    versions: [1, 5, 2, 2, 5, 4],
  }
  assert.deepEqual(readStreamMessage(reply).members[0], expected)
  const text = reply.toString('latin1')
  assert.equal(new Set([NODE_ID, ...text.match(/[\da-f-]{36}/g)]).size, 3)
  assert.ok(text.endsWith('its state'))
})

test("peers use the member's label, key and compression, also for a state above 64 KiB", async () => {
  const request = sealedAndLabelled(compressed(joinRequest()))
  const { format, reply } = await served(request, peers(2000), [Buffer.alloc(16), KEY])
  const plain = decrypt(reply, LABEL, unsealWith([KEY]))
  assert.deepEqual(
    [plain[0], plain.length > 2 ** 16, readStreamMessage(plain).members.length],
    [9, true, 2000],
  )
  const [ping] = format.encode({
    from: PEER,
    to: MEMBER,
    message: { kind: 'ping', sequence: 70_000, broadcasts: [] },
  })
  assert.deepEqual(labelOf(ping), LABEL)
  assert.deepEqual(readMemberlistDatagram(ping).messages, [])
  assert.deepEqual(readMemberlistDatagram(ping, unsealWith([KEY])).messages, [
    { kind: 'ping', sequence: 70_000, name: 'real', source: { name: PEER, address: PEER } },
  ])
  assert.equal((await served(request, [], [Buffer.alloc(16)])).problem, UNKNOWN_KEY)
})

test("only Serf's peers announce a leave, with a later time than the member's", async () => {
  const { format } = await served(joinRequest(`\x02${pack({ LTime: 49 })}`), [])
  const intent = '0083a54c54696d6532a44e6f6465a866616b656e6f6465a55072756e65c2'
  assert.equal(format.announce('leave', 'fakenode').bytes.toString('hex'), intent)
  assert.equal((await served(joinRequest(), [])).format.announce('leave', PEER), undefined)
})

test('every status survives a datagram, and a damaged datagram never throws', async () => {
  const { format } = await served(compressed(joinRequest()), [])
  const broadcasts = [
    alive(MEMBER),
    { member: PEER, status: 'suspect', incarnation: 200, by: MEMBER },
    { member: MEMBER, status: 'dead', incarnation: 300, by: PEER },
    { member: PEER, status: 'left', incarnation: 2 },
  ]
  const message = { kind: 'ping-req', sequence: 5, target: PEER, broadcasts }
  const [bytes] = format.encode({ from: PEER, to: MEMBER, message })
  assert.deepEqual(format.decode(bytes), message)
  const random = seededRandom(1, 0)
  const outcomes = Array.from(
    { length: 300 },
    () =>
      typeof format.decode(mutatePayload(bytes, random, { target: 'contents', byteShare: 0.5 })),
  )
  assert.deepEqual([...new Set(outcomes)].sort(), ['object', 'string'])
})

test('state syncs get rarer with each doubling beyond 32 members', () => {
  const format = new MemberlistFormat({ keys: [] })
  const intervalsS = [2, 32, 33, 64, 65, 10_000].map(
    (size) => format.syncIntervalMs(configFrom('lan'), size) / 1000,
  )
  assert.deepEqual(intervalsS, [30, 30, 60, 60, 90, 300])
})
