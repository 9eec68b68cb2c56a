import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { FocaFormat } from '../../../../harness/peers/formats/foca.ts'
import { readDatagram } from '../../../../harness/peers/formats/foca-codec.ts'

const [MEMBER, PEER, OTHER] = ['10.77.0.1:9000', '10.77.64.0:9000', '10.77.64.1:9000']
/** Identities: IPv4, the address, port 9000 and a start time. The number of renewals follows. */
const [member, peer, other] = [
  ['0a4d0001', '05'],
  ['0a4d4000', '80f8a5f9c132'],
  ['0a4d4001', '80f8a5f9c132'],
].map(
  ([ip, started]) =>
    (renewals = 0) =>
      `00${ip}a846${started}0${renewals}`,
)
const [ALIVE, SUSPECT, DOWN] = ['00', '01', '02']
const update = (address, status, incarnation) => ({ member: address, status, incarnation })

/** A format to which the member has announced itself. Datagrams are in hexadecimal digits, without their identities. */
function joined(framing = 'length') {
  const format = new FocaFormat(framing)
  const receive = (rest, sender = `${member()}00`) =>
    format.decode(Buffer.from(sender + peer() + rest, 'hex'))
  const encode = (message) =>
    format.encode({ from: PEER, to: MEMBER, message: { broadcasts: [], ...message } })
  const send = (message) => Buffer.concat(encode(message)).toString('hex')
  const announce = receive('06')
  return { format, receive, encode, send, announce }
}
const HEADER = `${peer()}00${member()}`

test("an announce introduces the member, and the feed goes to the member's own identity", () => {
  const { announce, send } = joined()
  assert.deepEqual(announce, { kind: 'announce', broadcasts: [update(MEMBER, 'alive', 1)] })
  assert.equal(
    send({ kind: 'feed', broadcasts: [update(OTHER, 'alive', 1)] }),
    `${HEADER}070001${other()}00${ALIVE}`,
  )
  assert.equal(send({ kind: 'announce' }), `${HEADER}06`)
})

test('an ack has the whole sequence of its ping, although a probe number is one byte', () => {
  const { send, receive } = joined()
  assert.equal(send({ kind: 'ping', sequence: 0x1234 }), `${HEADER}00340000`)
  assert.deepEqual(receive('01340000'), { kind: 'ack', sequence: 0x1234, broadcasts: [] })
})

test('each kind of request gets its own kind of ack, and none gets a nack', () => {
  const { send, receive, encode } = joined()
  const requests = ['00090000', `02${other()}090000`, `03${other()}090000`].map((one) =>
    receive(one),
  )
  assert.deepEqual(
    requests.map(({ kind, target }) => [kind, target]),
    [
      ['ping', undefined],
      ['ping-req', OTHER],
      ['ping', undefined],
    ],
  )
  assert.deepEqual(
    requests.map(({ sequence }) => send({ kind: 'ack', sequence })),
    [`${HEADER}01090000`, `${HEADER}05${other()}090000`, `${HEADER}04${other()}090000`],
  )
  assert.deepEqual(encode({ kind: 'nack', sequence: 1 }), [])
})

test('a refutation keeps the identity, and a return after a death renews it', () => {
  const { send, receive } = joined()
  const told = (status, incarnation) =>
    send({ kind: 'gossip', broadcasts: [update(OTHER, status, incarnation)] }).slice(
      HEADER.length + 6,
    )
  assert.deepEqual(
    [told('suspect', 1), told('alive', 2), told('left', 2), told('alive', 3), told('alive', 4)],
    [
      `${other()}00${SUSPECT}`,
      `${other()}01${ALIVE}`,
      `${other()}01${DOWN}`,
      `${other(1)}00${ALIVE}`,
      `${other(1)}01${ALIVE}`,
    ],
  )
  const heard = (entry) => receive(`080001${entry}`).broadcasts
  assert.deepEqual(heard(`${other()}01${DOWN}`), [])
  // Down is final even at an old incarnation, so the script must get it at the current one to refute it.
  assert.deepEqual(heard(`${other(1)}00${DOWN}`), [update(OTHER, 'dead', 4)])
  assert.equal(told('alive', 5), `${other(2)}00${ALIVE}`)
})

test('a peer that is told that it is down signs its refutation with a new identity', () => {
  const { send, receive } = joined()
  assert.deepEqual(receive('0a').broadcasts, [update(PEER, 'dead', 1)])
  assert.equal(
    send({ kind: 'gossip', broadcasts: [update(PEER, 'alive', 2)] }),
    `${peer(1)}00${member()}080001${peer(1)}00${ALIVE}`,
  )
})

test("a member's new incarnation or identity is read from its header, once", () => {
  const { send, receive } = joined()
  const senders = [`${member()}01`, `${member()}01`, `${member(1)}00`, `${member()}05`]
  assert.deepEqual(
    senders.map((sender) => receive('080000', sender).broadcasts),
    [[update(MEMBER, 'alive', 2)], [], [update(MEMBER, 'alive', 3)], []],
  )
  assert.equal(send({ kind: 'announce' }), `${peer()}00${member(1)}06`)
})

test('an update follows its length since foca 0.17, and ends with a line feed before', () => {
  for (const [framing, item] of [
    ['length', '00026869'],
    ['line', '68690a'],
  ]) {
    const { format, send, receive } = joined(framing)
    const broadcast = format.publish(PEER, 'hi')
    const broadcasts = [broadcast, update(OTHER, 'alive', 1)]
    assert.equal(send({ kind: 'gossip', broadcasts }), `${HEADER}080001${other()}00${ALIVE}${item}`)
    assert.equal(format.sizeOf(broadcast), item.length / 2)
    const heard = receive(`080000${item}${item}`).broadcasts
    assert.deepEqual(
      heard.map(({ bytes }) => bytes.toString()),
      ['hi', 'hi'],
    )
  }
})

test('a message that fills its room is within the limit of a member', () => {
  const { format, encode, receive } = joined()
  const protocol = configFrom('lan')
  const { sequence } = receive(`02${other()}090000`)
  for (const kind of ['ping', 'ping-req', 'ack', 'feed', 'gossip']) {
    const broadcasts = [format.publish(PEER, 'x'.repeat(format.roomBytes(kind, protocol) - 2))]
    const [{ length }] = encode({ kind, sequence, target: OTHER, broadcasts })
    assert.ok(length > 1380 && length <= 1400, `${kind}: ${length}`)
  }
})

test("a broadcast is sent as often as in foca's presets", () => {
  const { format } = joined()
  assert.deepEqual(
    [2, 10, 64, 1000, 10_000].map((size) => format.transmitsMax(configFrom('lan'), size)),
    [4, 4, 7, 12, 16],
  )
})

test('a datagram that is cut off or damaged never throws', () => {
  const random = seededRandom(1, 0)
  for (const framing of ['length', 'line']) {
    const { format, encode } = joined(framing)
    const broadcasts = [update(OTHER, 'suspect', 1), format.publish(PEER, 'payload')]
    const [bytes] = encode({ kind: 'ping-req', sequence: 1, target: OTHER, broadcasts })
    assert.equal(typeof readDatagram(bytes.subarray(0, -1), framing), 'string')
    const outcomes = Array.from(
      { length: 300 },
      () => typeof format.decode(bytes.map((byte) => (random() < 0.05 ? 256 * random() : byte))),
    )
    assert.deepEqual([...new Set(outcomes)].sort(), ['object', 'string'])
  }
})
