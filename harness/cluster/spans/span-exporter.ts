/**
 * Sends spans to a collector by OTLP/HTTP, as JSON, some hundred at a time. Where the environment names no other, they
 * go to the receiver of the run.
 */
import { messageOf } from '../../machine/errors.ts'
import type { MemberSpan } from './cycle-spans.ts'

const SPANS_PER_REQUEST = 512
/** What waits for a slow collector; later spans are dropped. */
const WAITING_MAX = 16 * SPANS_PER_REQUEST
const TIMEOUT_MS = 10_000

export class SpanExporter {
  #problem: string | undefined
  readonly #service: string
  readonly #url: string
  readonly #headers: Readonly<Record<string, string>>
  readonly #waiting: MemberSpan[] = []
  #sending: Promise<void> | undefined

  /** `service`: what the members are instances of. `environment` has the variables of OpenTelemetry. */
  constructor(service: string, environment: NodeJS.ProcessEnv) {
    this.#service = service
    const endpoint = environment['OTEL_EXPORTER_OTLP_ENDPOINT'] ?? 'http://localhost:4318'
    this.#url =
      environment['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'] ??
      `${endpoint.replace(/\/$/, '')}/v1/traces`
    this.#headers = headersIn(environment['OTEL_EXPORTER_OTLP_HEADERS'] ?? '')
  }

  add(spans: readonly MemberSpan[]): void {
    if (this.#waiting.length + spans.length > WAITING_MAX) {
      this.#problem ??= `${this.#url} takes spans too slowly`
      return
    }
    this.#waiting.push(...spans)
    if (this.#waiting.length >= SPANS_PER_REQUEST) this.#sending ??= this.#send()
  }

  /** Sends what is left. Returns why spans were lost, if any were. */
  async end(): Promise<string | undefined> {
    await this.#sending
    await this.#send()
    return this.#problem
  }

  async #send(): Promise<void> {
    while (this.#waiting.length > 0) {
      const body = JSON.stringify(this.#request(this.#waiting.splice(0, SPANS_PER_REQUEST)))
      try {
        const headers = { ...this.#headers, 'Content-Type': 'application/json' }
        const signal = AbortSignal.timeout(TIMEOUT_MS)
        const response = await fetch(this.#url, { method: 'POST', headers, body, signal })
        if (!response.ok) this.#problem ??= `${this.#url} answered with status ${response.status}`
        await response.arrayBuffer()
      } catch (error) {
        this.#problem ??= `${this.#url} cannot be reached: ${messageOf(error)}`
      }
    }
    this.#sending = undefined
  }

  /** Each member is an instance of the service, as if it had sent its spans itself. */
  #request(spans: readonly MemberSpan[]): object {
    const byMember = Map.groupBy(spans, ({ member }) => member)
    return {
      resourceSpans: Array.from(byMember, ([member, own]) => ({
        resource: {
          attributes: [
            { key: 'service.name', value: { stringValue: this.#service } },
            { key: 'service.instance.id', value: { stringValue: member } },
          ],
        },
        scopeSpans: [{ scope: { name: 'swimbench' }, spans: own.map(({ span }) => span) }],
      })),
    }
  }
}

/** `name=value,other=value`, with values as in URLs. */
function headersIn(list: string): Record<string, string> {
  const pairs = list.split(',').flatMap((pair): [string, string][] => {
    const [name = '', ...value] = pair.split('=')
    return name.trim() === '' ? [] : [[name.trim(), decodeURIComponent(value.join('=').trim())]]
  })
  return Object.fromEntries(pairs)
}
