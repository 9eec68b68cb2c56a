/** Node's own HTTP/2 writes the bytes that are read here. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import http2 from 'node:http2'
import { duplexPair } from 'node:stream'
import { test } from 'node:test'
import { framingOf } from '../../../../analysis/readers/packets/framing.ts'
import type { MessagePart } from '../../../../analysis/readers/packets/message-part.ts'
import type { Packet } from '../../../../analysis/readers/packets/packet.ts'

const PATHS = ['/swim.Member/Ping', "/A-Z_az/09~!$&'()*+,;=:@%", '/swim.Member/Ping', '/']

function grpcMessage(bytes: number): Buffer {
  const message = Buffer.alloc(5 + bytes, 'x')
  message.writeUInt8(0, 0)
  message.writeUInt32BE(bytes, 1)
  return message
}

/** All that a client sends for a PING, and a call to each path with messages of these sizes. */
async function clientBytes(sizes: readonly number[]): Promise<Buffer> {
  const [near, far] = duplexPair()
  const chunks: Buffer[] = []
  const server = http2.createServer((request, response) =>
    request.resume().on('end', () => response.end()),
  )
  server.emit('connection', far)
  far.on('data', (chunk) => chunks.push(chunk))
  const client = http2.connect('http://member', { createConnection: () => near })
  await once(client, 'connect')
  await new Promise((resolve) => client.ping(resolve))
  for (const path of PATHS) {
    const call = client.request({ ':method': 'POST', ':path': `${path}?from=me`, 'x-call': path })
    for (const size of sizes) await new Promise((resolve) => call.write(grpcMessage(size), resolve))
    await once(call.end().resume(), 'close')
  }
  client.destroy()
  far.destroy()
  return Buffer.concat(chunks)
}

function segmentOf(payload: Uint8Array, sequence = 0, from = 'client'): Packet {
  return { from, payload, length: payload.length, sequence } as Packet
}

function partsIn(bytes: Buffer, segmentBytes: number): MessagePart[] {
  const framing = framingOf(segmentOf(bytes))
  const parts: MessagePart[] = []
  for (let at = 0, size = 24; at < bytes.length; at += size, size = segmentBytes)
    parts.push(...framing.read(segmentOf(bytes.subarray(at, at + size), at), 0))
  return parts
}

test('each call has its path and its bytes, however the segments are cut', async () => {
  const bytes = await clientBytes([20_000])
  const lengths = [1, 7, 1448, bytes.length].map((segmentBytes) => {
    const parts = partsIn(bytes, segmentBytes)
    assert.deepEqual(
      parts.flatMap(({ method }) => method ?? []),
      PATHS,
    )
    assert.deepEqual([...new Set(parts.map(({ call }) => call))], [1, 3, 5, 7])
    return parts.reduce((sum, { length }) => sum + length, 0)
  })
  assert.equal(new Set(lengths).size, 1)
  assert.ok(lengths[0] > 80_000 && lengths[0] <= bytes.length - 24 - 17)
})

test('each message of a gRPC stream counts by itself', async () => {
  const parts = partsIn(await clientBytes([10, 20_000, 10]), 1448)
  assert.equal(parts.filter(({ method }) => method !== undefined).length, 3 * PATHS.length)
})

test('a PING shows HTTP/2 in the middle of a connection, and is no message', () => {
  const ping = segmentOf(Buffer.from('0000080600000000000102030405060708', 'hex'))
  assert.deepEqual(framingOf(ping).read(ping, 0), [])
  assert.equal(framingOf(segmentOf(Buffer.from('000000080102030405060708', 'hex'))), undefined)
})

test('an HTTP/1 response is one message until its connection is upgraded', () => {
  const texts = [
    'POST /ping?n=1 HTTP/1.1\r\n\r\n',
    'HTTP/1.1 100 Continue\r\n\r\n',
    'HTTP/1.1 200 OK\r\n\r\n',
    'body',
    'GET /socket HTTP/1.1\r\n\r\n',
    'HTTP/1.1 101 Switching Protocols\r\n\r\n',
    'frame',
  ]
  const segments = texts.map((text) => segmentOf(Buffer.from(text)))
  const framing = framingOf(segments[0])
  assert.deepEqual(
    segments.map((one) => framing.read(one, 0)?.map(({ call, method }) => [call, method])),
    [
      [[1, 'POST /ping']],
      [],
      [[1, '']],
      [[1, undefined]],
      [[2, 'GET /socket']],
      undefined,
      undefined,
    ],
  )
})

test('a reset stream is an error, and so is a gRPC reply without its status', async () => {
  const begin = (stream, waitForTrailers = true) =>
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers })
  const finish = (stream, trailers) => {
    begin(stream)
    stream.on('wantTrailers', () => stream.sendTrailers(trailers)).end(grpcMessage(3))
  }
  const answers = [
    (stream) => finish(stream, { 'grpc-status': 0 }),
    (stream) => finish(stream, { other: 1 }),
    (stream) => stream.close(2),
    (stream) => {
      begin(stream)
      stream.write(grpcMessage(3), () => stream.destroy(new Error()))
    },
    (stream) => {
      begin(stream, false)
      stream.end(grpcMessage(3))
    },
    (stream) => finish(stream, { 'grpc-status': 0 }),
  ]
  const [near, far] = duplexPair()
  const chunks: Buffer[] = []
  const server = http2.createServer()
  server.on('stream', (stream, headers) =>
    answers[headers[':path'].slice(1)](stream.on('error', () => {})),
  )
  server.emit('connection', far)
  near.on('data', (chunk) => chunks.push(chunk))
  const client = http2.connect('http://member', { createConnection: () => near })
  for (const at of answers.keys())
    await new Promise((resolve) =>
      client
        .request({ ':path': `/${at}` })
        .on('error', () => {})
        .on('close', resolve)
        .resume(),
    )
  client.destroy()
  far.destroy()
  const segment = segmentOf(Buffer.concat(chunks))
  const calls = Map.groupBy(framingOf(segment).read(segment, 0), ({ call }) => call)
  assert.deepEqual(
    [...calls.values()].map((parts) => parts.findLast(({ status }) => status !== undefined).status),
    ['', 'no gRPC status', 'stream reset', 'stream reset', 'no gRPC status', ''],
  )
  // A response of gRPC, and trailers that refer to a field from before the capture.
  const type = Buffer.from('application/grpc').toString('hex')
  const late = segmentOf(
    Buffer.from(`000013010400000001885f10${type}000000000000000001000001010500000001c0`, 'hex'),
  )
  assert.equal(framingOf(late).read(late, 0).at(-1).status, '')
})

test('an error status is read from HTTP/1, from HTTP/2’s headers and from gRPC’s trailers', async () => {
  const answers = [[200], [500], [503], [503], [200, 0], [200, 13], [200, 13]]
  const [near, far] = duplexPair()
  const chunks: Buffer[] = []
  const server = http2.createServer((request, response) => {
    const [status, grpc] = answers[Number(request.url.slice(1))]
    response.statusCode = status
    if (grpc !== undefined) response.addTrailers({ 'grpc-status': grpc })
    response.end('body')
  })
  server.emit('connection', far)
  near.on('data', (chunk) => chunks.push(chunk))
  const client = http2.connect('http://member', { createConnection: () => near })
  for (const at of answers.keys())
    await once(client.request({ ':path': `/${at}` }).resume(), 'close')
  client.destroy()
  far.destroy()
  const segment = segmentOf(Buffer.concat(chunks))
  const parts = framingOf(segment).read(segment, 0)
  assert.deepEqual(
    parts.flatMap(({ call, status }) => (status ? `${(call - 1) / 2}: ${status}` : [])),
    ['1: HTTP 500', '2: HTTP 503', '3: HTTP 503', '5: gRPC status 13', '6: gRPC status 13'],
  )
  assert.equal(parts.filter(({ method }) => method === '').length, answers.length)
  const framing = framingOf(segmentOf(Buffer.from('GET / HTTP/1.1\r\n')))
  assert.deepEqual(
    [204, 404].map(
      (code) => framing.read(segmentOf(Buffer.from(`HTTP/1.1 ${code} `)), 0)[0].status,
    ),
    [undefined, 'HTTP 404'],
  )
})
