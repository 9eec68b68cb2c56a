/**
 * dskit's key-value store, as our dskit member uses it: the ring, and a key for the updates of each publisher. A broadcast
 * is one key with a change to its value, and a state sync has every key with its whole value.
 */
import { isActive } from '../../../agent/protocol/member.ts'
import type { Address, MemberUpdate } from '../../../agent/protocol/message.ts'
import { hostOf } from '../../../analysis/readers/packets/address.ts'
import { NO_BYTES } from '../../../analysis/readers/packets/bytes.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import { addressBytes, isPeerAddress } from '../../network/lan.ts'
import type { ApplicationBroadcast } from '../script/messages.ts'
import {
  type ProtoFields,
  protoField,
  readProto,
  readSnappyBlock,
  snappyBlock,
} from './dskit-codec.ts'
import type { Application } from './memberlist-applications.ts'
import { binaryOf } from './msgpack.ts'
import { ByteReader, varints } from './varint.ts'

/** An instance in the ring. `encoded` is its `InstanceDesc`, as a binary string. */
type Instance = { readonly timestampS: number; readonly hasLeft: boolean; readonly encoded: string }
/** The fields of a peer's instance that no heartbeat changes. */
type Registration = { readonly tokens: string; readonly atS: number }

/** These are the choices of `member.go` and `updates.go`. */
const RING = { key: 'collectors/ring', codec: 'ringDesc', tokens: 128, port: 9095 } as const
const UPDATES = { prefix: 'updates/', codec: 'update' } as const
const ZONES = { count: 3, bridgeEvery: 10, member: 1, bridge: 2, metaBytesMin: 4 } as const
/** The default of `left-ingesters-timeout`. */
const TOMBSTONE_S = 300

/** The field numbers of dskit's `kv.proto` and `ring.proto`. */
const PAIR = { key: 1, value: 2, codec: 3 } as const
const DESC = { instances: 1 } as const
const MAP_ENTRY = { key: 1, value: 2 } as const
const INSTANCE = { address: 1, timestamp: 2, state: 3, tokens: 6, registered: 8, id: 9 } as const
/** The state of an active instance is 0, and thus omitted. */
const LEFT = 4
/** In a state sync, each pair follows its length. */
const LENGTH_BYTES = 4

export class DskitStore implements Application {
  readonly #wallClockMs: () => number
  /** By id, which is the address of the peer or member. A crashed peer stays, as it does in dskit. */
  readonly #instances = new Map<string, Instance>()
  readonly #registrations = new Map<Address, Registration>()
  /** The latest value of each key with updates. */
  readonly #updates = new Map<string, string>()
  #publishedNs = 0n

  constructor(wallClockMs: () => number) {
    this.#wallClockMs = wallClockMs
  }

  has(id: string): boolean {
    return this.#instances.get(id)?.hasLeft === false
  }

  /** With zone-aware routing, the metadata is a version, a role and a zone. The peers fill three zones, each with bridges. */
  varyMeta(this: void, meta: string, peer: Address): string {
    if (meta.length < ZONES.metaBytesMin) return meta
    const index = addressBytes(hostOf(peer)).at(-1) ?? 0
    const bytes = Buffer.from(meta, 'latin1')
    bytes[1] = index % ZONES.bridgeEvery === 0 ? ZONES.bridge : ZONES.member
    bytes[bytes.length - 1] = (bytes.at(-1) ?? 0) + (index % ZONES.count)
    return bytes.toString('latin1')
  }

  merge(state: Uint8Array): void {
    const reader = new ByteReader(state)
    while (reader.leftBytes > 0) this.hear(reader.take(reader.bigEndian(LENGTH_BYTES)))
  }

  /** Keeps what the real members have written. What they say about peers is an echo. */
  hear(message: Uint8Array): void {
    const pair = readProto(message)
    const [key, value] = [textIn(pair, PAIR.key), bytesIn(pair, PAIR.value)]
    if (key === RING.key) this.#mergeRing(value)
    else if (key.startsWith(UPDATES.prefix)) this.#mergeUpdate(key, binaryOf(value) ?? '')
  }

  state(peers: readonly MemberUpdate[]): Uint8Array {
    for (const peer of peers) {
      if (isActive(peer) && !this.#instances.has(peer.member)) this.#write(peer.member, false)
    }
    const updates = [...this.#updates].map(([key, value]) => pairOf(key, value, UPDATES.codec))
    const parts = [this.wholeRing().bytes, ...updates].flatMap((pair) => {
      const length = Buffer.alloc(LENGTH_BYTES)
      length.writeUInt32BE(pair.length)
      return [length, pair]
    })
    return Buffer.concat(parts)
  }

  wholeRing(): ApplicationBroadcast {
    const expiredS = this.#wallClockMs() / 1000 - TOMBSTONE_S
    for (const [id, { hasLeft, timestampS }] of this.#instances) {
      if (hasLeft && timestampS < expiredS) this.#instances.delete(id)
    }
    return ringChange(RING.key, [...this.#instances])
  }

  /** An instance is LEAVING before it has LEFT, but the second change replaces the first in the broadcast queue at once. */
  announce(change: 'join' | 'leave', peer: Address): ApplicationBroadcast {
    return ringChange(`${RING.key} ${peer}`, [[peer, this.#write(peer, change === 'leave')]])
  }

  /** A heartbeat is the whole instance again, tokens included, with a later timestamp. */
  heartbeat(peer: Address): ApplicationBroadcast {
    return this.announce('join', peer)
  }

  /** The value is the time of the write and the payload. */
  publish(peer: Address, payload: string): ApplicationBroadcast {
    const nowNs = BigInt(Math.floor(this.#wallClockMs())) * 1_000_000n
    this.#publishedNs = nowNs > this.#publishedNs ? nowNs : this.#publishedNs + 1n
    const time = Buffer.alloc(8)
    time.writeBigUInt64BE(this.#publishedNs)
    const key = UPDATES.prefix + peer
    const value = Buffer.concat([time, Buffer.from(payload)]).toString('latin1')
    this.#mergeUpdate(key, value)
    return { key, bytes: pairOf(key, value, UPDATES.codec) }
  }

  /** Members ignore a write unless its timestamp is later. Timestamps are whole seconds, so one may be ahead of the clock. */
  #write(peer: Address, hasLeft: boolean): Instance {
    const nowS = Math.floor(this.#wallClockMs() / 1000)
    const timestampS = Math.max(nowS, (this.#instances.get(peer)?.timestampS ?? 0) + 1)
    const { tokens, atS } = getOrInsert(this.#registrations, peer, () => ({
      tokens: varints(tokensOf(peer)),
      atS: nowS,
    }))
    if (hasLeft) this.#registrations.delete(peer)
    const encoded =
      protoField(INSTANCE.address, `${hostOf(peer)}:${RING.port}`) +
      protoField(INSTANCE.timestamp, timestampS) +
      (hasLeft ? protoField(INSTANCE.state, LEFT) : protoField(INSTANCE.tokens, tokens)) +
      protoField(INSTANCE.registered, atS) +
      protoField(INSTANCE.id, peer)
    const instance = { timestampS, hasLeft, encoded }
    this.#instances.set(peer, instance)
    return instance
  }

  #mergeRing(value: Uint8Array): void {
    for (const bytes of readProto(readSnappyBlock(value) ?? NO_BYTES)[DESC.instances] ?? []) {
      if (typeof bytes === 'number') continue
      const entry = readProto(bytes)
      const id = textIn(entry, MAP_ENTRY.key)
      if (isPeerAddress(id)) continue
      const instance = readProto(bytesIn(entry, MAP_ENTRY.value))
      const timestampS = Number(instance[INSTANCE.timestamp]?.[0])
      const hasLeft = instance[INSTANCE.state]?.[0] === LEFT
      const knownS = this.#instances.get(id)?.timestampS ?? 0
      if (timestampS > knownS || (hasLeft && timestampS === knownS)) {
        this.#instances.set(id, { timestampS, hasLeft, encoded: textIn(entry, MAP_ENTRY.value) })
      }
    }
  }

  /** A value begins with its time in big-endian order, so the later one sorts last. */
  #mergeUpdate(key: string, value: string): void {
    if (value > (this.#updates.get(key) ?? '')) this.#updates.set(key, value)
  }
}

/**
 * Sorted, spread like random numbers, and different from those of every other peer, because dskit would resolve a conflict
 * again at each heartbeat. Each step of the scrambling can be undone, so distinct inputs give distinct tokens.
 */
function tokensOf(peer: Address): Uint32Array {
  const first = RING.tokens * Buffer.from(addressBytes(hostOf(peer))).readUInt16BE(2)
  const tokens = new Uint32Array(RING.tokens).map((_, index) => {
    let bits = first + index + 1
    for (let round = 0; round < 3; round++) bits = Math.imul(bits ^ (bits >>> 15), 0x9e3779b1)
    return bits
  })
  return tokens.sort()
}

function ringChange(key: string, instances: readonly [string, Instance][]): ApplicationBroadcast {
  const entries = instances.map(([id, { encoded }]) =>
    protoField(
      DESC.instances,
      protoField(MAP_ENTRY.key, id) + protoField(MAP_ENTRY.value, encoded),
    ),
  )
  const bytes = pairOf(RING.key, snappyBlock(entries.join('')), RING.codec)
  return { key, bytes, isIncompressible: true }
}

function pairOf(key: string, value: string, codec: string): Buffer {
  const pair =
    protoField(PAIR.key, key) + protoField(PAIR.value, value) + protoField(PAIR.codec, codec)
  return Buffer.from(pair, 'latin1')
}

function bytesIn(fields: ProtoFields, number: number): Uint8Array {
  const value = fields[number]?.at(-1)
  return typeof value === 'object' ? value : NO_BYTES
}

function textIn(fields: ProtoFields, number: number): string {
  return binaryOf(bytesIn(fields, number)) ?? ''
}
