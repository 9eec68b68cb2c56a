/** Tests one request and reply between authenticated members. Every failure is reported with a reason. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { describe, type TestContext, test } from 'node:test'
import { AddressBook } from '../../../agent/transport/address-book.ts'
import { UNAUTHENTICATED_MAX } from '../../../agent/transport/admission.ts'
import { SealedStream } from '../../../agent/transport/sealed-stream.ts'
import { StreamExchange } from '../../../agent/transport/stream-exchange.ts'
import { clusterKeys } from '../../../agent/wire/cluster-keys.ts'
import { quietPorts } from '../../support/quiet-ports.ts'
import { RecordingReceiver } from '../../support/recording-receiver.ts'

const KEY = clusterKeys('test', 'secret').streams
const OTHER_KEY = clusterKeys('test', 'other').streams

type Side = {
  readonly streams: StreamExchange
  readonly told: RecordingReceiver
  readonly port: number
}

async function side(t: TestContext, { deadlineMs = 120_000, key = KEY } = {}): Promise<Side> {
  const told = new RecordingReceiver()
  // The exchange is given its port, as the transport does after binding UDP.
  const port = await quietPorts()
  const addresses = new AddressBook()
  const streams = await StreamExchange.listen('127.0.0.1', port, { addresses, key, deadlineMs })
  streams.start(told)
  t.after(() => streams.close())
  return { streams, told, port }
}

async function stranger(t: TestContext, port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1')
  t.after(() => socket.destroy())
  socket.on('error', () => {})
  await once(socket, 'connect')
  return socket
}

/** Everything that the other side sends until it closes. */
async function heardBy(socket: Socket): Promise<Buffer> {
  const chunks: Buffer[] = []
  socket.on('data', (chunk: Buffer) => chunks.push(chunk))
  // Not `once`, which would fail when the other side closes before it has read everything.
  await new Promise((resolve) => socket.on('close', resolve))
  return Buffer.concat(chunks)
}

describe('an exchange', () => {
  test('carries a large state there and another back', async (t) => {
    const [a, b] = [await side(t), await side(t)]
    const request = Uint8Array.from({ length: 1_000_000 }, (_, at) => at * 7)
    b.told.onRequest = (stream) => b.streams.reply(stream, Uint8Array.of(1, 2, 3))
    a.streams.exchange(`127.0.0.1:${b.port}`, request)
    const [asked] = await b.told.until('request')
    assert.ok(asked !== undefined)
    assert.equal(Buffer.compare(asked.state, request), 0)
    const [answer] = await a.told.until('answer')
    assert.deepEqual(answer?.from, `127.0.0.1:${b.port}`)
    assert.deepEqual([...answer.state], [1, 2, 3])
  })

  test('with a closed port fails with the error code', async (t) => {
    const a = await side(t)
    a.streams.exchange(`127.0.0.1:${await quietPorts()}`, Uint8Array.of(1))
    const [failed] = await a.told.until('exchangeFailed')
    assert.equal(failed?.reason, 'ECONNREFUSED')
  })

  test('that is refused fails once, without an answer', async (t) => {
    const [a, b] = [await side(t), await side(t)]
    b.told.onRequest = (stream) => b.streams.refuse(stream)
    a.streams.exchange(`127.0.0.1:${b.port}`, Uint8Array.of(1))
    const failed = await a.told.until('exchangeFailed')
    assert.equal(failed.length, 1)
    assert.deepEqual(a.told.of('answer'), [])
  })

  test('with a silent peer ends at the deadline', async (t) => {
    const [a, b] = [await side(t, { deadlineMs: 50 }), await side(t)]
    a.streams.exchange(`127.0.0.1:${b.port}`, Uint8Array.of(1))
    const [failed] = await a.told.until('exchangeFailed')
    assert.equal(failed?.reason, 'deadline')
  })

  test('with a peer that has another key fails, and neither side reveals its state', async (t) => {
    const [a, b] = [await side(t), await side(t, { key: OTHER_KEY })]
    a.streams.exchange(`127.0.0.1:${b.port}`, Uint8Array.of(1))
    const [failed] = await a.told.until('exchangeFailed')
    assert.equal(failed?.reason, 'closed')
    assert.deepEqual(b.told.told, [{ kind: 'streamMalformed', reason: 'stream-wrong-key' }])
  })

  test('does not reveal state to a replayed response', async (t) => {
    const member = await side(t)
    member.told.onRequest = (stream) => member.streams.reply(stream, Uint8Array.of(2))
    let greeting: Buffer | undefined
    // Listens on the member's former port, and replays its recorded response.
    const impostor = createServer((socket) => {
      socket.on('error', () => {})
      const relayed = connect(member.port, '127.0.0.1').on('error', () => {})
      socket.once('data', (asked: Buffer) => {
        if (greeting !== undefined) socket.write(greeting)
        relayed.write(asked)
      })
      relayed.once('data', (answered: Buffer) => {
        greeting ??= answered
        relayed.destroy()
        socket.end()
      })
    }).listen(0, '127.0.0.1')
    await once(impostor, 'listening')
    t.after(() => impostor.close())
    const { port } = impostor.address() as AddressInfo
    const a = await side(t)
    a.streams.exchange(`127.0.0.1:${port}`, Uint8Array.of(1))
    await a.told.until('exchangeFailed')
    a.streams.exchange(`127.0.0.1:${port}`, Uint8Array.of(1))
    const failed = await a.told.until('exchangeFailed', 2)
    assert.equal(failed[1]?.reason, 'wrong-key')
  })
})

describe('an inbound stream', () => {
  test('from a peer without the key is closed without a response, and counted', async (t) => {
    const b = await side(t)
    const socket = await stranger(t, b.port)
    socket.write(Buffer.alloc(1_100_000, 0xf5))
    assert.equal((await heardBy(socket)).length, 0)
    assert.deepEqual(b.told.told, [{ kind: 'streamMalformed', reason: 'stream-wrong-key' }])
  })

  test('that replays a member’s request gets no further than the handshake', async (t) => {
    const b = await side(t)
    b.told.onRequest = (stream) => b.streams.reply(stream, Uint8Array.of(2))
    // Records everything that a member sends in an exchange.
    const kept: Buffer[] = []
    const relay = createServer((socket) => {
      const onward = connect(b.port, '127.0.0.1')
      socket.on('data', (chunk: Buffer) => kept.push(chunk))
      socket.on('error', () => {}).pipe(onward)
      onward.on('error', () => {}).pipe(socket)
    }).listen(0, '127.0.0.1')
    await once(relay, 'listening')
    t.after(() => relay.close())
    const a = await side(t)
    a.streams.exchange(`127.0.0.1:${(relay.address() as AddressInfo).port}`, Uint8Array.of(1))
    await a.told.until('answer')

    const thief = await stranger(t, b.port)
    thief.write(Buffer.concat(kept))
    const greetingBytes = 16
    assert.ok((await heardBy(thief)).length <= greetingBytes)
    assert.equal(b.told.of('request').length, 1)
    assert.equal(b.told.of('streamMalformed')[0]?.reason, 'stream-wrong-key')
  })

  test('that announces a state far larger than the local one is closed at once', async (t) => {
    const b = await side(t)
    const stream = new SealedStream(await stranger(t, b.port), KEY, 120_000)
    await stream.handshakeAsClient()
    stream.send(new Uint8Array(5_000_000))
    await assert.rejects(stream.receiveSize())
    const [malformed] = await b.told.until('streamMalformed')
    assert.equal(malformed?.reason, 'stream-state-too-long')
  })

  test('that ends in the middle is counted', async (t) => {
    const b = await side(t)
    const socket = await stranger(t, b.port)
    socket.end(Buffer.of(0xf5, 2, 1))
    const [malformed] = await b.told.until('streamMalformed')
    assert.equal(malformed?.reason, 'stream-closed')
  })

  test('that is cut off by the local shutdown is not counted as malformed', async (t) => {
    const b = await side(t)
    const socket = await stranger(t, b.port)
    const closed = heardBy(socket)
    // The stream must have been accepted before it can be cut off.
    const a = await side(t)
    b.told.onRequest = (stream) => b.streams.reply(stream, Uint8Array.of(2))
    a.streams.exchange(`127.0.0.1:${b.port}`, Uint8Array.of(1))
    await a.told.until('answer')
    await b.streams.close()
    await closed
    assert.deepEqual(b.told.of('streamMalformed'), [])
  })

  test('that sends nothing is closed at the deadline', async (t) => {
    const b = await side(t, { deadlineMs: 50 })
    const socket = await stranger(t, b.port)
    await once(socket, 'close')
    assert.deepEqual(b.told.told, [{ kind: 'streamMalformed', reason: 'stream-deadline' }])
  })

  test('from a member succeeds while hundreds of idle connections are open', async (t) => {
    const [a, b] = [await side(t), await side(t)]
    const idle = 300
    for (let one = 0; one < idle; one++) await stranger(t, b.port)
    b.told.onRequest = (stream) => b.streams.reply(stream, Uint8Array.of(2))
    a.streams.exchange(`127.0.0.1:${b.port}`, Uint8Array.of(1))
    await a.told.until('answer')
    const sentAway = b.told.of('streamMalformed').map(({ reason }) => reason)
    const expected = new Array<string>(idle + 1 - UNAUTHENTICATED_MAX).fill(
      'stream-too-many-strangers',
    )
    assert.deepEqual(sentAway, expected)
  })
})
