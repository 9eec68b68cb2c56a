/** Tests how one agent on real sockets, with either driver, responds to a plain UDP client. */
import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { connect } from 'node:net'
import { describe, type TestContext, test } from 'node:test'
import type { ProtocolEvent } from '../../../agent/protocol/event.ts'
import type { Message } from '../../../agent/protocol/message.ts'
import { configFrom } from '../../../agent/protocol/presets.ts'
import { AgentHost } from '../../../agent/runtime/agent-host.ts'
import { chooseDriver } from '../../../agent/runtime/choose-driver.ts'
import { monotonicClock, nanoseconds } from '../../../agent/runtime/clock.ts'
import { seededRandom } from '../../../agent/runtime/random.ts'
import { SealedStream } from '../../../agent/transport/sealed-stream.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { decodeMessage, encodeMessage, HEADER_BYTES } from '../../../agent/wire/codec.ts'
import { decodeState, encodeState } from '../../../agent/wire/state-codec.ts'
import { FAST_PATH_MISSING } from '../../support/linux-thread.ts'

const KEY = clusterKeys('test', 'secret').datagrams
const CONTEXT = { traceId: 'a'.repeat(32), spanId: 'b'.repeat(16), sampled: true }
const { nowMs } = monotonicClock()

const drivers = {
  dgram: await chooseDriver('dgram', { nowMs }, 1400),
  ffi: await chooseDriver('ffi', { nowMs }, 1400),
}

/** Encodes a message as `self` would send it. */
function encoded(message: Message, self: string): Buffer {
  const buffer = Buffer.alloc(1400)
  return buffer.subarray(0, encodeMessage(message, KEY, buffer, self))
}

/** A plain UDP socket. */
async function stranger(t: TestContext) {
  const socket = createSocket('udp4').bind(0, '127.0.0.1')
  await once(socket, 'listening')
  t.after(() => socket.close())
  const received: Buffer[] = []
  socket.on('message', (bytes, { address, port }) => {
    // Agents send status queries to unknown peers. This client never answers them.
    const decoded = decodeMessage(bytes, `${address}:${port}`, KEY)
    if (!decoded.ok || decoded.value.kind !== 'ping-req') received.push(bytes)
  })
  return {
    received,
    address: `127.0.0.1:${socket.address().port}`,
    send: (host: AgentHost, ...datagrams: readonly Buffer[]): void => {
      for (const bytes of datagrams) socket.send(bytes, portOf(host), '127.0.0.1')
    },
    /** The next datagram that came, in order. */
    next: async (): Promise<Buffer> => {
      for (;;) {
        const first = received.shift()
        if (first !== undefined) return first
        await once(socket, 'message')
      }
    },
  }
}

function portOf({ address }: AgentHost): number {
  return Number(address.slice(address.lastIndexOf(':') + 1))
}

for (const [name, chosen] of Object.entries(drivers)) {
  const skip = name === 'ffi' && FAST_PATH_MISSING

  /** A single agent and its reported events. */
  async function alone(t: TestContext): Promise<{ host: AgentHost; events: ProtocolEvent[] }> {
    if (!chosen.ok) assert.fail(chosen.reason)
    const { driver } = chosen
    const events: ProtocolEvent[] = []
    const host = await AgentHost.open({
      host: '127.0.0.1',
      port: 0,
      advertise: undefined,
      cluster: 'test',
      secret: 'secret',
      // The agent's announcement of itself stays queued while it has no peer to send it to.
      config: configFrom('default', { gossipIntervalMs: 0, antiEntropyMs: 0 }),
      metadata: undefined,
      random: seededRandom(1, 0),
      driver,
      report: (event) => events.push(event),
      stopped: () => {},
    })
    t.after(() => host.close())
    driver.start()
    return { host, events }
  }

  describe(`an agent on ${name}`, { skip }, () => {
    test('replies to a state sync that takes several slices to decode', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const socket = connect(portOf(host), '127.0.0.1')
      t.after(() => socket.destroy())
      const stream = new SealedStream(socket, clusterKeys('test', 'secret').streams, 60_000)
      const members = Array.from({ length: 2000 }, (_, index) => ({
        member: `127.0.0.2:${1 + index}`,
        status: 'left' as const,
        incarnation: 1,
      }))
      await stream.handshakeAsClient()
      stream.send(encodeState(members, '127.0.0.2:1'))
      const reply = decodeState(await stream.receive(await stream.receiveSize(), 1000))
      assert.equal(reply.ok && reply.value.from, host.address)
    })

    test('answers a plain ping with an ack of the same size once no updates are queued, and counts both', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const { send, next, address } = await stranger(t)
      let sequence = 0
      let answer: Buffer = Buffer.alloc(0)
      // Its first acks carry its announcement of itself.
      while (answer.length !== HEADER_BYTES) {
        send(host, encoded({ kind: 'ping', sequence: ++sequence, updates: [] }, address))
        answer = await next()
        const ack = decodeMessage(answer, host.address, KEY)
        assert.ok(ack.ok && ack.value.kind === 'ack' && ack.value.sequence === sequence)
      }
      const plain = 5
      for (let round = 0; round < plain; round++) {
        send(host, encoded({ kind: 'ping', sequence: ++sequence, updates: [] }, address))
        assert.deepEqual(
          await next(),
          encoded({ kind: 'ack', sequence, updates: [] }, host.address),
        )
      }
      const { messages } = host.totals()
      assert.deepEqual(messages.received, {
        ping: { count: sequence, bytes: HEADER_BYTES * sequence },
      })
      assert.equal(messages.sent['ack']?.count, sequence)
      assert.deepEqual(messages.malformed, {})
    })

    test('records when each ping arrived and its ack was sent, if the transport measures that', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const { send, next, address } = await stranger(t)
      const beforeNs = nanoseconds(nowMs())
      for (let sequence = 1; sequence <= 20; sequence++) {
        send(host, encoded({ kind: 'ping', sequence, updates: [] }, address))
        await next()
      }
      const answers = host.takeAnswers()
      if (name === 'dgram') {
        assert.equal(answers, undefined)
        return
      }
      assert.deepEqual(answers?.peers, [address])
      assert.deepEqual(
        answers.rows.map(([, sequence]) => sequence),
        Array.from({ length: 20 }, (_, index) => index + 1),
      )
      for (const [, , kernelNs, awakeNs, sentNs] of answers.rows) {
        const steps = [beforeNs - 50_000, kernelNs, awakeNs, sentNs, nanoseconds(nowMs()) + 50_000]
        assert.deepEqual(
          steps.toSorted((a, b) => a - b),
          steps,
        )
      }
    })

    test('reports its answer to a ping with a context, with its arrival where it is known', async (t) => {
      const { host, events } = await alone(t)
      host.start([])
      const { send, next, address } = await stranger(t)
      send(host, encoded({ kind: 'ping', sequence: 7, context: CONTEXT, updates: [] }, address))
      await next()
      const answered = events.find((event) => event.kind === 'answered')
      assert.deepEqual(answered?.context, CONTEXT)
      const { arrival, receivedMs, sentMs } = answered
      assert.ok(receivedMs <= sentMs)
      assert.equal(arrival !== undefined, name === 'ffi')
      if (arrival === undefined) return
      assert.ok(arrival.kernelMs <= arrival.awakeMs && arrival.awakeMs <= receivedMs)
    })

    test('answers each ping of a burst exactly once', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const { send, next, address } = await stranger(t)
      const pings = Array.from({ length: 100 }, (_, sequence) =>
        encoded({ kind: 'ping', sequence, updates: [] }, address),
      )
      send(host, ...pings)
      const sequences: number[] = []
      while (sequences.length < pings.length) {
        const ack = decodeMessage(await next(), host.address, KEY)
        assert.ok(ack.ok && ack.value.kind === 'ack')
        sequences.push(ack.value.sequence)
      }
      assert.deepEqual(sequences, [...pings.keys()])
      assert.equal(host.totals().messages.sent['ack']?.count, pings.length)
    })

    test('ignores and counts datagrams that are corrupted or from another cluster', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const { send, next, address } = await stranger(t)
      const ping = encoded({ kind: 'ping', sequence: 7, updates: [] }, address)
      const damaged = Buffer.from(ping)
      damaged[8] = 99
      const foreign = Buffer.alloc(HEADER_BYTES)
      const { datagrams: otherKey } = clusterKeys('test', 'other')
      encodeMessage({ kind: 'ping', sequence: 7, updates: [] }, otherKey, foreign, address)
      send(host, damaged, foreign, ping.subarray(0, -1), Buffer.alloc(0), ping)
      const ack = decodeMessage(await next(), host.address, KEY)
      assert.ok(ack.ok && ack.value.kind === 'ack' && ack.value.sequence === 7)
      const { messages } = host.totals()
      assert.deepEqual(messages.malformed, { 'wrong-key': 2, 'too-short': 2 })
      assert.equal(messages.sent['ack']?.count, 1)
    })

    test('does not admit a peer that replays a member’s datagram', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const [member, thief] = [await stranger(t), await stranger(t)]
      const updates = [{ member: member.address, status: 'alive', incarnation: 0 }] as const
      const kept = [
        encoded({ kind: 'ping', sequence: 1, updates }, member.address),
        encoded({ kind: 'gossip', updates }, member.address),
        encoded({ kind: 'ping-req', sequence: 2, target: host.address, updates }, member.address),
      ]
      thief.send(host, ...kept)
      member.send(host, encoded({ kind: 'ping', sequence: 3, updates: [] }, member.address))
      await member.next()
      assert.deepEqual(host.totals().messages.malformed, { 'wrong-key': kept.length })
      assert.deepEqual(thief.received, [])
      assert.equal(host.members().length, 1)
    })

    test('keeps an ack nearly as small as its ping, however many updates are queued', async (t) => {
      const { host } = await alone(t)
      host.start([])
      const { send, next, address } = await stranger(t)
      const updates = Array.from({ length: 40 }, (_, index) => {
        return { member: `127.0.0.1:${1 + index}`, status: 'alive', incarnation: 0 } as const
      })
      send(host, encoded({ kind: 'gossip', updates }, address))
      const ping = encoded({ kind: 'ping', sequence: 1, updates: [] }, address)
      for (let round = 0; round < 20; round++) {
        send(host, ping)
        const { length } = await next()
        assert.ok(length <= 6 * ping.length, `${length} bytes for ${ping.length}`)
      }
      assert.ok(host.totals().newsQueued > 0)
    })

    test('answers nothing before it starts', async (t) => {
      const { host } = await alone(t)
      const { send, next, address } = await stranger(t)
      const answer = next()
      send(host, encoded({ kind: 'ping', sequence: 1, updates: [] }, address))
      while (host.totals().messages.received['ping'] === undefined) {
        send(host, encoded({ kind: 'ping', sequence: 1, updates: [] }, address))
        await new Promise(setImmediate)
      }
      host.start([])
      send(host, encoded({ kind: 'ping', sequence: 2, updates: [] }, address))
      const ack = decodeMessage(await answer, host.address, KEY)
      assert.ok(ack.ok && ack.value.kind === 'ack' && ack.value.sequence === 2)
    })
  })
}
