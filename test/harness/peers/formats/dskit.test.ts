import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { seededRandom } from '../../../../agent/runtime/random.ts'
import { peerHost } from '../../../../harness/network/lan.ts'
import { DskitFormat } from '../../../../harness/peers/formats/dskit.ts'
import {
  protoField,
  readProto,
  readSnappyBlock,
  snappyBlock,
} from '../../../../harness/peers/formats/dskit-codec.ts'
import { DskitStore } from '../../../../harness/peers/formats/dskit-store.ts'
import { ByteReader } from '../../../../harness/peers/formats/varint.ts'

const [MEMBER, PEER, OTHER] = ['10.77.0.1:9000', '10.77.64.0:9000', '10.77.64.1:9000']
const NOW_S = 1_800_000_000
const alive = (member) => ({ member, status: 'alive', incarnation: 1 })
const peers = (length) => Array.from({ length }, (_, index) => `${peerHost(index)}:9000`)
const text = (bytes) => Buffer.from(bytes).toString('latin1')

function storeAt(clock = { nowS: NOW_S }) {
  return new DskitStore(() => 1000 * clock.nowS)
}

function readAll(bytes, read) {
  const [reader, values] = [new ByteReader(bytes), []]
  while (reader.leftBytes > 0) values.push(read(reader))
  return values
}

const pairsIn = (state) => readAll(state, (reader) => reader.take(reader.bigEndian(4)))

/** The instances in a pair, by id. */
function ringIn(pair) {
  const [, [key], [value], [codec]] = readProto(pair)
  assert.deepEqual([text(key), text(codec)], ['collectors/ring', 'ringDesc'])
  const entries = readProto(readSnappyBlock(value))[1].map((entry) => {
    const [, [id], [bytes]] = readProto(entry)
    const fields = readProto(bytes)
    const instance = {
      address: text(fields[1][0]),
      timestampS: fields[2][0],
      state: fields[3]?.[0] ?? 0,
      tokens: readAll(fields[6]?.[0] ?? Buffer.of(), (reader) => reader.varint()),
    }
    return [text(id), instance]
  })
  return Object.fromEntries(entries)
}

function changeOf(id, timestampS) {
  const instance = protoField(1, 'its address') + protoField(2, timestampS)
  const ring = snappyBlock(protoField(1, protoField(1, id) + protoField(2, instance)))
  const pair = protoField(1, 'collectors/ring') + protoField(2, ring) + protoField(3, 'ringDesc')
  return Buffer.from(pair, 'latin1')
}

test('a state sync has every peer in the ring, with 128 sorted tokens that no other has', () => {
  const [pair] = pairsIn(storeAt().state(peers(1000).map(alive)))
  const ring = ringIn(pair)
  assert.deepEqual(Object.keys(ring), peers(1000))
  const { tokens, ...rest } = ring[PEER]
  assert.deepEqual(rest, { address: '10.77.64.0:9095', timestampS: NOW_S, state: 0 })
  assert.deepEqual(
    tokens,
    tokens.toSorted((a, b) => a - b),
  )
  const all = Object.values(ring).flatMap((instance) => instance.tokens)
  assert.equal(new Set(all).size, 128_000)
  const upperHalf = all.filter((token) => token >= 2 ** 31).length / all.length
  assert.ok(Math.abs(upperHalf - 0.5) < 0.01)
})

test('each heartbeat has the same tokens and a later timestamp, even within a second', () => {
  const clock = { nowS: NOW_S }
  const store = storeAt(clock)
  const changes = [store.announce('join', PEER), store.heartbeat(PEER)]
  clock.nowS += 15
  changes.push(store.heartbeat(PEER))
  const instances = changes.map(({ bytes }) => ringIn(bytes)[PEER])
  assert.deepEqual(
    instances.map(({ timestampS }) => timestampS - NOW_S),
    [0, 1, 15],
  )
  assert.deepEqual(instances[2].tokens, instances[0].tokens)
  assert.equal(new Set([...changes, store.heartbeat(OTHER)].map(({ key }) => key)).size, 2)
})

test('a leave is a tombstone for five minutes, and a crashed peer stays in the ring', () => {
  const clock = { nowS: NOW_S }
  const store = storeAt(clock)
  store.state([PEER, OTHER].map(alive))
  clock.nowS += 10
  const { state, tokens } = ringIn(store.announce('leave', PEER).bytes)[PEER]
  assert.deepEqual([state, tokens], [4, []])
  const idsAfter = (seconds) => {
    clock.nowS += seconds
    return Object.keys(ringIn(pairsIn(store.state([]))[0]))
  }
  assert.deepEqual([idsAfter(300), idsAfter(1)], [[PEER, OTHER], [OTHER]])
})

test("the ring keeps a real member's latest instance, and ignores its echo of a peer", () => {
  const format = new DskitFormat({ keys: [] }, () => 1000 * NOW_S)
  format.heartbeat(PEER)
  assert.equal(format.hasRegistered(MEMBER), false)
  for (const change of [changeOf(MEMBER, 7), changeOf(MEMBER, 6), changeOf(PEER, NOW_S + 9)]) {
    format.decode(Buffer.concat([Buffer.of(8), change]))
  }
  const ring = ringIn(format.learntState().bytes)
  assert.deepEqual(
    [format.hasRegistered(MEMBER), ring[MEMBER].timestampS, ring[PEER].timestampS],
    [true, 7, NOW_S],
  )
})

test("an update overwrites the publisher's key, in gossip and in state syncs", () => {
  const store = storeAt()
  const [, second] = ['one', 'two'].map((payload) => store.publish(PEER, payload).bytes)
  const [, [key], [value], [codec]] = readProto(second)
  assert.deepEqual(
    [text(key), value.readBigUInt64BE(), text(value.subarray(8)), text(codec)],
    [`updates/${PEER}`, BigInt(NOW_S) * 10n ** 9n + 1n, 'two', 'update'],
  )
  const other = storeAt()
  other.merge(store.state([]))
  assert.deepEqual(pairsIn(other.state([])).slice(1), [second])
})

test('a message takes as many datagrams as it needs: 255 parts in each, and a long part alone', () => {
  const format = new DskitFormat({ keys: [] })
  const broadcasts = [...peers(300).map((peer) => format.heartbeat(peer)), format.learntState()]
  const message = { kind: 'ping', sequence: 1, broadcasts }
  const decoded = format
    .encode({ from: PEER, to: MEMBER, message })
    .map((one) => format.decode(one))
  assert.deepEqual(
    decoded.map((one) => [one.kind, one.broadcasts.length]),
    [
      ['ping', 254],
      ['gossip', 46],
      ['gossip', 1],
    ],
  )
  assert.equal(format.roomBytes('gossip', configFrom('lan')), 10 * 2 ** 20 - 2)
})

test('Snappy blocks may have literals and copies of every kind', () => {
  const read = (hex) => readSnappyBlock(Buffer.from(hex.replaceAll(' ', ''), 'hex'))?.toString()
  assert.equal(read('0d 046162 0502 060300 0f06000000'), 'abababaabbaba')
  assert.equal(read('02 f0016162'), 'ab')
  for (const damaged of ['03 046162', '06 046162 0103', '01 046162', 'ffffffff0f 0061']) {
    assert.equal(read(damaged), undefined)
  }
})

test('a damaged change never throws', () => {
  const [store, random] = [storeAt(), seededRandom(1, 0)]
  for (let count = 0; count < 500; count++) {
    const damaged = changeOf(MEMBER, 7).map((byte) => (random() < 0.05 ? 256 * random() : byte))
    store.hear(damaged)
    store.merge(damaged)
  }
  assert.equal(store.has(MEMBER), true)
})
