/** Samples and batches spans derived from packets, and exports them with the same settings and sender as an agent. */
import { ATTRIBUTES } from '../../../agent/telemetry/attributes.ts'
import {
  type BatchSettings,
  batchSettings,
  type Environment,
  samplingRatio,
} from '../../../agent/telemetry/environment.ts'
import { destinationOf } from '../../../agent/telemetry/otlp/destination.ts'
import type { OtlpSender } from '../../../agent/telemetry/otlp/sender.ts'
import type { MemberSpan } from './cycle-spans.ts'

/** Inference yields the cycles of many seconds at once, so this queue is longer than an agent's. */
const DEFAULTS = { OTEL_BSP_MAX_QUEUE_SIZE: '65536' }

export class SpanExporter {
  readonly #service: string
  readonly #batch: BatchSettings
  readonly #samplingRatio: number
  /** Undefined if traces are turned off or misconfigured. */
  readonly #sender: Promise<OtlpSender<object>> | undefined
  readonly #queue: MemberSpan[] = []
  #timer: NodeJS.Timeout | undefined
  #sending: Promise<void> | undefined
  #isEnding = false
  #problem: string | undefined

  /** `service` is the default service name; `environment` holds the `OTEL_*` variables. */
  constructor(service: string, environment: Environment) {
    this.#service = service
    this.#batch = batchSettings({ ...DEFAULTS, ...environment })
    this.#samplingRatio = samplingRatio(environment)
    const destination = destinationOf(environment, 'traces', (problem) => {
      this.#problem = problem
    })
    // Imported on demand: runs of our own agent do not need OpenTelemetry in the harness.
    this.#sender =
      destination &&
      import('../../../agent/telemetry/otlp/request-sender.ts').then(({ requestSender }) =>
        requestSender(destination),
      )
  }

  /** Queues spans of one trace. A trace is sampled by its id, and so as a whole. */
  add(trace: readonly MemberSpan[]): void {
    const draw = Number.parseInt(trace[0]?.span.traceId.slice(-8) ?? '0', 16) / 2 ** 32
    if (this.#sender === undefined || this.#isEnding || draw >= this.#samplingRatio) return
    if (this.#queue.length + trace.length > this.#batch.maxQueueSize) {
      this.#problem ??= `over ${this.#batch.maxQueueSize} were waiting for export; raise OTEL_BSP_MAX_QUEUE_SIZE, or sample them with OTEL_TRACES_SAMPLER`
      return
    }
    this.#queue.push(...trace)
    if (this.#queue.length >= this.#batch.maxExportBatchSize) this.#flush()
    else this.#timer ??= setTimeout(() => this.#flush(), this.#batch.scheduledDelayMillis).unref()
  }

  /** Sends the remaining spans. Returns the first reason that spans were lost, if any were. */
  async end(): Promise<string | undefined> {
    this.#isEnding = true
    this.#flush()
    await this.#sending
    await (await this.#sender)?.close()
    return this.#problem
  }

  #flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#sending ??= this.#drain()
  }

  async #drain(): Promise<void> {
    const sender = await this.#sender
    while (sender !== undefined && this.#queue.length > 0) {
      const spans = this.#queue.splice(0, this.#batch.maxExportBatchSize)
      const delivery = await sender.send(this.#request(spans))
      if (delivery.outcome !== 'accepted') this.#problem ??= delivery.problem
      // During shutdown, stop at the first failure, so that an unreachable collector costs one timeout, not one per
      // batch.
      if (delivery.outcome === 'failed' && this.#isEnding) break
    }
    this.#sending = undefined
  }

  /** Each member is an instance of the service, as if it had sent its spans itself. */
  #request(spans: readonly MemberSpan[]): object {
    const byMember = Map.groupBy(spans, ({ member }) => member)
    return {
      resourceSpans: Array.from(byMember, ([member, memberSpans]) => ({
        resource: {
          attributes: [
            { key: ATTRIBUTES.serviceName, value: { stringValue: this.#service } },
            { key: ATTRIBUTES.serviceInstanceId, value: { stringValue: member } },
          ],
        },
        scopeSpans: [{ scope: { name: 'swimbench' }, spans: memberSpans.map(({ span }) => span) }],
      })),
    }
  }
}
