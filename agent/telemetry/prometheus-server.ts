/** Serves `/metrics`, and on loopback refuses host names that a web page could use for DNS rebinding. */
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createRequire } from 'node:module'
import { type AddressInfo, isIP } from 'node:net'
import { hostname } from 'node:os'
import { type ExporterConfig, PrometheusExporter } from '@opentelemetry/exporter-prometheus'

// An import would evaluate the module's lazy `WebSocket` export, whose HTTP client takes as long to load as the whole SDK.
const { createServer }: typeof import('node:http') = createRequire(import.meta.url)('node:http')

const LOOPBACK = /^(?:(?:::ffff:)?127\.|::1$)/
/** These domains cannot be registered. Containers reach their host under names such as `host.docker.internal`. */
const PRIVATE_NAME = /(?:^|\.)localhost$|\.internal$/

/** Call `startServer` to listen. */
export class PrometheusServer extends PrometheusExporter {
  readonly #host: string
  readonly #port: number
  readonly #server = createServer((request, response) => this.#answer(request, response)).unref()
  #isOnLoopback = true

  constructor(config: Pick<ExporterConfig, 'host' | 'port' | 'withoutScopeInfo'>) {
    super({ ...config, preventServerStart: true })
    this.#host = config.host || PrometheusExporter.DEFAULT_OPTIONS.host
    this.#port = config.port || PrometheusExporter.DEFAULT_OPTIONS.port
  }

  override async startServer(): Promise<void> {
    await once(this.#server.listen(this.#port, this.#host), 'listening')
    this.#isOnLoopback = LOOPBACK.test((this.#server.address() as AddressInfo).address)
  }

  override stopServer(): Promise<void> {
    return new Promise((resolve) => this.#server.close(() => resolve()))
  }

  #answer(request: IncomingMessage, response: ServerResponse): void {
    // An exposed address is scraped under names that only its operator knows.
    if (this.#isOnLoopback && !this.#isOwnName(request.headers.host)) {
      response.writeHead(403, { 'content-type': 'text/plain' })
      response.end(
        'Unknown Host header. Use localhost or an IP address, or listen on an address other than loopback.\n',
      )
    } else if (URL.parse(request.url ?? '', 'http://localhost')?.pathname === '/metrics') {
      this.getMetricsRequestHandler(request, response)
    } else response.writeHead(404).end()
  }

  /** Whether a Host header names this machine. A request without one is allowed, because browsers always send it. */
  #isOwnName(header = 'localhost'): boolean {
    const name = header
      .toLowerCase()
      .replace(/\.?(?::\d*)?$/, '')
      .replace(/^\[(.*)\]$/, '$1')
    const ownNames = [this.#host, hostname()].map((one) => one.toLowerCase())
    return isIP(name) !== 0 || PRIVATE_NAME.test(name) || ownNames.includes(name)
  }
}
