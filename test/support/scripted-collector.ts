/** An OTLP collector for tests that records raw requests over HTTP or gRPC and replies as scripted. */
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import type { TestContext } from 'node:test'

type Request = {
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}
/** `status` is an HTTP or a gRPC status; success by default. */
type Reply = { readonly status?: number | undefined; readonly body?: string | Buffer }

const GRPC_PREFIX_BYTES = 5

export async function scriptedCollector(
  t: TestContext,
  protocol: string,
  script: (request: Request, index: number) => Reply = () => ({}),
): Promise<{ readonly url: string; readonly requests: readonly Request[] }> {
  const requests: Request[] = []
  const reply = (request: Request): Reply => script(request, requests.push(request) - 1)
  const server = protocol === 'grpc' ? grpcServer(reply) : httpServer(reply)
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.after(() => server.close())
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests }
}

function httpServer(reply: (request: Request) => Reply) {
  return createServer(async (request, response) => {
    const { url: path = '', headers } = request
    const { status = 200, body } = reply({ path, headers, body: await buffer(request) })
    response.writeHead(status, { 'retry-after': new Date(0).toUTCString() }).end(body)
  })
}

function grpcServer(reply: (request: Request) => Reply) {
  return createHttp2Server(async (request, response) => {
    const { url: path, headers } = request
    const message = (await buffer(request)).subarray(GRPC_PREFIX_BYTES)
    const { status = 0, body = '' } = reply({ path, headers, body: message })
    const frame = Buffer.concat([Buffer.alloc(GRPC_PREFIX_BYTES), Buffer.from(body)])
    frame.writeUInt32BE(frame.length - GRPC_PREFIX_BYTES, 1)
    response.addTrailers({ 'grpc-status': status, 'grpc-message': encodeURI(String(body)) })
    response.writeHead(200, { 'content-type': 'application/grpc' }).end(frame)
  })
}
