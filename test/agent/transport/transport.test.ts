/** Tests both transports on loopback: the peer receives what was sent, and nothing throws. */
import assert from 'node:assert/strict'
import { createSocket, Socket as UdpSocket } from 'node:dgram'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { describe, type TestContext, test } from 'node:test'
import {
  DGRAM,
  FFI,
  give,
  goneSide,
  KINDS,
  nowMs,
  type Side,
  send,
  side,
} from '../../support/transport-sides.ts'

/** The tolerance between two readers' clocks. */
const CLOCK_ERROR_MS = 0.05

for (const kind of KINDS) {
  describe(`datagrams by ${kind.name}`, { skip: kind.skip }, () => {
    for (const host of ['127.0.0.1', '::1']) {
      test(`over ${host} arrive with the address they came from and the time`, async (t) => {
        const [a, b] = [await side(t, kind, host), await side(t, kind, host)]
        const beforeMs = nowMs() - CLOCK_ERROR_MS
        send(a, 'hello', b.address)
        const [got] = await b.told.until('datagram')
        assert.equal(got?.text, 'hello')
        assert.equal(got.from, a.address)
        assert.ok(beforeMs <= got.atMs && got.atMs <= nowMs() + CLOCK_ERROR_MS)
        const [sent] = a.told.of('sent')
        assert.ok(sent !== undefined && beforeMs <= sent.atMs && sent.atMs <= got.atMs)
      })
    }

    test('sent in a burst keep their own bytes', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      const texts = Array.from({ length: 100 }, (_, index) => `message ${index}`)
      for (const text of texts) give(a, text, b.address)
      a.transport.flush()
      const got = await b.told.until('datagram', texts.length)
      assert.deepEqual(
        got.map(({ text }) => text),
        texts,
      )
    })

    test('are of any length, from nothing to more than the transport itself sends', async (t) => {
      const b = await side(t, kind)
      const stranger = createSocket('udp4')
      t.after(() => stranger.close())
      const sizes = [0, 1, 9, 1400, 60_000, 65_507, 0, 9]
      for (const size of sizes) {
        stranger.send(Buffer.alloc(size, 'x'), b.transport.port, '127.0.0.1')
        await b.told.until('datagram', b.told.of('datagram').length + 1)
      }
      assert.deepEqual(
        b.told.of('datagram').map(({ text }) => text),
        sizes.map((size) => 'x'.repeat(size)),
      )
    })

    test('can be answered during delivery, each to its own sender', async (t) => {
      const [a, b, echo] = [await side(t, kind), await side(t, kind), await side(t, kind)]
      echo.told.onDatagram = (text, from) => send(echo, `${text} to you`, from)
      for (let round = 0; round < 20; round++) {
        give(a, `a ${round}`, echo.address)
        a.transport.flush()
        give(b, `b ${round}`, echo.address)
        b.transport.flush()
      }
      for (const [name, { told }] of Object.entries({ a, b })) {
        const got = await told.until('datagram', 20)
        assert.deepEqual(
          got.map(({ text }) => text),
          Array.from({ length: 20 }, (_, round) => `${name} ${round} to you`),
        )
      }
    })

    test('that the system refuses are reported by code, and the next ones still go', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      give(a, 'nobody may broadcast', '255.255.255.255:9')
      give(a, 'nobody listens on port 0', '127.0.0.1:0')
      give(a, 'this is no address', 'localhost:9')
      give(a, 'all is well', b.address)
      a.transport.flush()
      const failed = await a.told.until('sendFailed', 3)
      assert.deepEqual(failed.map(({ code }) => code).sort(), [
        'EACCES',
        ...(kind === FFI ? ['EINVAL', 'ERR_ADDRESS'] : ['ERR_ADDRESS', 'ERR_SOCKET_BAD_PORT']),
      ])
      assert.equal((await b.told.until('datagram'))[0]?.text, 'all is well')
      send(a, 'and stays so', b.address)
      assert.equal((await b.told.until('datagram', 2))[1]?.text, 'and stays so')
      assert.equal(a.told.of('sendFailed').length, 3)
    })

    test('that are not sent leave nothing behind', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      assert.equal(a.transport.buffer().length, 1400)
      assert.ok(a.transport.flush())
      send(a, 'only this', b.address)
      assert.deepEqual(
        (await b.told.until('datagram')).map(({ text }) => text),
        ['only this'],
      )
      assert.equal(a.told.of('sent').length, 1)
    })

    test('after closing go nowhere and do not throw', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      await a.transport.close()
      send(a, 'too late', b.address)
      await a.transport.close()
      assert.deepEqual(a.told.told, [])
    })
  })

  describe(`streams beside ${kind.name}`, { skip: kind.skip }, () => {
    test('carry a large state there and another back', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      const request = new Uint8Array(1_000_000).fill(7)
      b.told.onRequest = (stream) => b.transport.streams().reply(stream, Uint8Array.of(1, 2, 3))
      a.transport.streams().exchange(b.address, request)
      const [asked] = await b.told.until('request')
      assert.ok(asked !== undefined)
      assert.equal(Buffer.compare(asked.state, request), 0)
      const [answer] = await a.told.until('answer')
      assert.equal(answer?.from, b.address)
      assert.deepEqual([...answer.state], [1, 2, 3])
    })

    test('fail with a reason if they are refused or the port is closed', async (t) => {
      const gone = await goneSide(t, kind)
      const [a, b] = [await side(t, kind), await side(t, kind)]
      a.transport.streams().exchange(gone.address, Uint8Array.of(1))
      a.transport.streams().exchange('localhost:9', Uint8Array.of(1))
      const failed = await a.told.until('exchangeFailed', 2)
      assert.deepEqual(failed.map(({ reason }) => reason).sort(), ['ECONNREFUSED', 'ERR_ADDRESS'])
      b.told.onRequest = (stream) => b.transport.streams().refuse(stream)
      a.transport.streams().exchange(b.address, Uint8Array.of(1))
      const [, , refused] = await a.told.until('exchangeFailed', 3)
      assert.equal(refused?.to, b.address)
    })
  })

  describe(`TCP pings beside ${kind.name}`, { skip: kind.skip }, () => {
    /** Resolves with the steps and the answer, once there are `count` of them. */
    function ping({ transport }: Side, to: string, count: number): Promise<unknown[]> {
      const seen: unknown[] = []
      return new Promise((resolve) => {
        const add = (one: unknown) => {
          if (seen.push(one) === count) resolve(seen)
          kind.letTestRun()
        }
        const state = Uint8Array.of(1)
        const answered = (answer: Uint8Array) => add([...answer])
        transport
          .streams()
          .tcpPing({ id: 1, to, state, checksUdpPort: true, progressed: add, answered })
      })
    }

    async function listener(t: TestContext, accepted: (socket: Socket) => void): Promise<string> {
      const server = createServer(accepted).listen(0, '127.0.0.1')
      t.after(() => server.close())
      await once(server, 'listening')
      return `127.0.0.1:${(server.address() as AddressInfo).port}`
    }

    test('are connected, then answered', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      b.told.onRequest = (stream) => b.transport.streams().reply(stream, Uint8Array.of(2))
      assert.deepEqual(await ping(a, b.address, 2), ['connected', [2]])
    })

    test('refuse an answer above 64 KiB', async (t) => {
      const [a, b] = [await side(t, kind), await side(t, kind)]
      b.told.onRequest = (stream) => b.transport.streams().reply(stream, new Uint8Array(65_537))
      assert.deepEqual(await ping(a, b.address, 2), ['connected', 'failed'])
    })

    test('take no answer from a server without the key', async (t) => {
      const echo = await listener(t, (socket) => socket.on('error', () => {}).pipe(socket))
      assert.deepEqual(await ping(await side(t, kind), echo, 2), ['connected', 'failed'])
    })

    test('close their connection when they are ended', async (t) => {
      const accepted = Promise.withResolvers<Socket>()
      const a = await side(t, kind)
      await ping(a, await listener(t, accepted.resolve), 1)
      const socket = (await accepted.promise).on('error', () => {}).resume()
      const closed = new Promise((resolve) => socket.on('close', resolve))
      a.transport.streams().endTcpPing(1)
      await closed
      assert.ok(socket.destroyed)
    })

    for (const host of ['127.0.0.1', '::1']) {
      test(`find both ports of a closed transport on ${host} closed`, async (t) => {
        const [gone, a] = [await goneSide(t, kind, host), await side(t, kind, host)]
        assert.deepEqual(await ping(a, gone.address, 2), ['refused', 'port-closed'])
      })
    }

    test('report only a refusal where the UDP port is open', async (t) => {
      const [gone, a] = [await goneSide(t, kind), await side(t, kind)]
      const udp = createSocket('udp4').bind(gone.transport.port, '127.0.0.1')
      t.after(() => udp.close())
      await once(udp, 'listening')
      const [steps, [datagram]] = await Promise.all([
        ping(a, gone.address, 1),
        once(udp, 'message'),
      ])
      assert.equal(datagram.length, 0)
      assert.deepEqual(steps, ['refused'])
    })
  })
}

test('the dgram transport reads its send time before it sends', async (t) => {
  const [a, b] = [await side(t, DGRAM), await side(t, DGRAM)]
  let calledAtMs = Number.NaN
  t.mock.method(UdpSocket.prototype, 'send', () => {
    calledAtMs = nowMs()
    // The clock moves on, so that no later reading equals this one.
    while (nowMs() === calledAtMs);
  })
  send(a, 'hello', b.address)
  const [{ atMs }] = a.told.of('sent')
  assert.ok(atMs <= calledAtMs, `read ${atMs - calledAtMs} ms after the call`)
})

describe('the two transports', { skip: FFI.skip }, () => {
  test('interoperate', async (t) => {
    const [portable, fast] = [await side(t, DGRAM), await side(t, FFI)]
    portable.told.onDatagram = (text, from) => send(portable, `${text}, portable`, from)
    send(fast, 'hello', portable.address)
    assert.equal((await fast.told.until('datagram'))[0]?.text, 'hello, portable')
    portable.told.onDatagram = () => {}
    fast.told.onDatagram = (text, from) => send(fast, `${text}, fast`, from)
    send(portable, 'hello', fast.address)
    assert.equal((await portable.told.until('datagram', 2))[1]?.text, 'hello, fast')
    fast.told.onRequest = (stream) => fast.transport.streams().reply(stream, Uint8Array.of(2))
    portable.transport.streams().exchange(fast.address, Uint8Array.of(1))
    assert.deepEqual([...((await portable.told.until('answer'))[0]?.state ?? [])], [2])
    portable.told.onRequest = (stream) =>
      portable.transport.streams().reply(stream, Uint8Array.of(4))
    fast.transport.streams().exchange(portable.address, Uint8Array.of(3))
    assert.deepEqual([...((await fast.told.until('answer'))[0]?.state ?? [])], [4])
  })
})
