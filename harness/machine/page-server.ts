/**
 * Serves one live page, on loopback by default. Its URL contains a secret token. The server pushes updates as
 * server-sent events, and receives the user's actions as POST requests. The Host and Origin headers are checked, so
 * other pages in the same browser cannot reach it.
 */
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { formatAddress } from '../../agent/wire/address.ts'
import { messageOf, UserError } from './errors.ts'

export type ServerAddress = { readonly host: string; readonly port: number }

export type PageFile = { readonly type: string; readonly text: string }

export type PageContent = {
  /** The file at `path`, where `''` is the page itself; undefined if there is none. */
  file(path: string): PageFile | undefined
  /** Handles a message that the page has posted. Returns the reason if that failed, and otherwise undefined. */
  heard(message: unknown): Promise<string | undefined>
}

const LOOPBACK: ServerAddress = { host: '127.0.0.1', port: 0 }
const MESSAGE_BYTES_MAX = 10_000
const HEADERS_MS_MAX = 10_000
const LAST_ANSWERS_MS_MAX = 5000

export class PageServer implements AsyncDisposable {
  readonly #token = randomBytes(16).toString('hex')
  readonly #content: PageContent
  readonly #host: string
  readonly #server: Server
  readonly #eventStreams = new Set<ServerResponse>()
  /** All responses in progress, including the event streams. */
  readonly #openResponses = new Set<ServerResponse>()
  /** The latest event, which is sent first to browsers that connect later. */
  #latestEvent = ''

  static async open(content: PageContent, at: ServerAddress = LOOPBACK): Promise<PageServer> {
    const server = new PageServer(content, at.host)
    server.#server.listen(at)
    try {
      await once(server.#server, 'listening')
    } catch (error) {
      throw new UserError(`cannot start the HTTP server: ${messageOf(error)}`, { cause: error })
    }
    return server
  }

  private constructor(content: PageContent, host: string) {
    this.#content = content
    this.#host = host
    this.#server = createServer((request, response) => {
      this.#openResponses.add(response)
      response.on('close', () => this.#openResponses.delete(response))
      this.#answer(request, response).catch((error) => refuse(response, 500, messageOf(error)))
    })
    this.#server.headersTimeout = HEADERS_MS_MAX
    // A browser that is waiting for events must not keep this process alive.
    this.#server.unref()
  }

  get address(): string {
    const port = (this.#server.address() as AddressInfo | null)?.port ?? 0
    return new URL(`http://${formatAddress(this.#host, port)}/${this.#token}/`).href
  }

  /** The number of connected event streams. */
  get listening(): number {
    return this.#eventStreams.size
  }

  send(event: 'message' | 'finishing' | 'end', data: unknown): void {
    const text = `event: ${event}\ndata: ${JSON.stringify(data)}\n\n`
    this.#latestEvent = text
    for (const stream of this.#eventStreams) {
      // Updates are skipped for a browser that has not yet read the previous update.
      if (event !== 'message' || !stream.writableNeedDrain) stream.write(text)
    }
  }

  /** Lets responses in progress finish, then closes the server. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const stream of this.#eventStreams) stream.end()
    const closeAll = () => this.#server.closeAllConnections()
    using _timer = setTimeout(closeAll, LAST_ANSWERS_MS_MAX)
    const closed = new Promise((resolve) => this.#server.close(resolve))
    const answers = [...this.#openResponses].map(
      (one) => new Promise((done) => one.on('close', done)),
    )
    await Promise.race([closed, Promise.all(answers)])
    // Browsers keep idle connections open.
    closeAll()
    await closed
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '', headers } = request
    const [, token, path = ''] = /^\/([^/]*)\/(.*)$/.exec(url) ?? []
    // Browsers omit port 80 from these headers, and `URL` omits it too.
    const { host, origin } = new URL(this.address)
    // Reject other host names that resolve here (DNS rebinding), and requests from other origins.
    const isSameOrigin = headers.host === host && (headers.origin ?? origin) === origin
    if (!isSameOrigin || token !== this.#token) return refuse(response, 404, 'not found')
    if (method === 'POST') return this.#receive(request, response)
    if (method !== 'GET') return refuse(response, 405, 'GET and POST only')
    if (path === 'events') return this.#openEventStream(response)
    const file = this.#content.file(decodePath(path))
    if (file === undefined) return refuse(response, 404, 'not found')
    response.writeHead(200, {
      'content-type': `${file.type}; charset=utf-8`,
      'cache-control': 'no-store',
      'referrer-policy': 'no-referrer',
      'x-content-type-options': 'nosniff',
    })
    response.end(file.text)
  }

  #openEventStream(response: ServerResponse): void {
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' })
    response.write(`retry: 1000\n\n${this.#latestEvent}`)
    this.#eventStreams.add(response)
    response.on('close', () => this.#eventStreams.delete(response))
  }

  async #receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let text = ''
    try {
      for await (const piece of request.setEncoding('utf8') as AsyncIterable<string>) {
        text += piece
        if (text.length > MESSAGE_BYTES_MAX) return refuse(response, 413, 'request body too large')
      }
      const problem = await this.#content.heard(JSON.parse(text))
      if (problem !== undefined) return refuse(response, 409, problem)
      response.writeHead(204).end()
    } catch {
      refuse(response, 400, 'invalid request body')
    }
  }
}

/** Decodes a URL path. An invalid encoding yields `/`, which matches no file. */
function decodePath(path: string): string {
  try {
    return decodeURIComponent(path)
  } catch {
    return '/'
  }
}

function refuse(response: ServerResponse, status: number, why: string): void {
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(why)
}
