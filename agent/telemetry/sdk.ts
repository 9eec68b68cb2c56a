/**
 * Sets up the OpenTelemetry SDK for an agent. The SDK is slow to load, so this file is imported only when an
 * exporter is configured.
 */

import { format } from 'node:util'
import { context, DiagLogLevel, diag, metrics, propagation, trace } from '@opentelemetry/api'
import { diagLogLevelFromString } from '@opentelemetry/core'
import { JsonTraceSerializer, ProtobufTraceSerializer } from '@opentelemetry/otlp-transformer'
import { defaultResource, envDetector, resourceFromAttributes } from '@opentelemetry/resources'
import { NodeSDK } from '@opentelemetry/sdk-node'
import type { ReadableSpan } from '@opentelemetry/sdk-trace'
import type { TelemetryTotals } from '../contract.ts'
import type { ProtocolEvent } from '../protocol/event.ts'
import type { Address } from '../protocol/message.ts'
import type { Clock } from '../runtime/clock.ts'
import { ATTRIBUTES, SERVICE_NAME } from './attributes.ts'
import { batchSettings, type Environment, SIGNALS, setting } from './environment.ts'
import { metricReaders } from './metric-readers.ts'
import { Metrics } from './metrics.ts'
import { destinationOf } from './otlp/destination.ts'
import { redact } from './otlp/redact.ts'
import { OtlpSender } from './otlp/sender.ts'
import { PrimedIds } from './primed-ids.ts'
import { AccountedProcessor, accountedExporter, SpanLedger } from './span-ledger.ts'
import { SpanRecorder } from './span-recorder.ts'
import { WallTime } from './wall-time.ts'

/** More spans than one event can make: a probe cycle with 16 relays makes 18. */
const SPANS_PER_EVENT_MAX = 32
/** Batches that may be left for the final flush, which sends them all at once: the exporter refuses more than 30. */
const FLUSH_BATCHES_MAX = 16

export type SdkOptions = {
  readonly environment: Environment
  readonly clock: Clock
  readonly version: string
  readonly processId: number
  readonly instanceId: string
  /** Read for the metric of dropped spans and events. */
  readonly totals: () => TelemetryTotals
  /** Called when an export has ended: there is room in the queue again. */
  readonly settled: () => void
  readonly problem: (message: string) => void
}

export interface RunningSdk {
  readonly ledger: SpanLedger
  readonly metrics: Metrics
  /** Whether the spans of one more event fit into the queue. */
  hasRoom(): boolean
  record(agent: Address, event: ProtocolEvent): void
  /** Exports everything. Takes as long as the collector takes. */
  shutdown(): Promise<void>
  /** Stops waiting: spans not yet exported count as dropped. */
  close(): void
}

export function startSdk(options: SdkOptions): RunningSdk {
  const { environment } = options
  const batch = batchSettings(environment)
  let exportEnd = Promise.withResolvers<void>()
  const ledger = new SpanLedger(() => {
    exportEnd.resolve()
    exportEnd = Promise.withResolvers()
    options.settled()
  })
  const ids = new PrimedIds()
  const spanProblem = firstOnly(options.problem)
  const sender = spanSender(environment, options.problem)
  const exporter = sender && accountedExporter(sender, ledger, spanProblem)
  const commit = environment['SWIMBENCH_COMMIT']
  const sdk = new NodeSDK({
    resource: defaultResource().merge(
      resourceFromAttributes({
        [ATTRIBUTES.serviceName]: SERVICE_NAME,
        [ATTRIBUTES.serviceVersion]: options.version,
        [ATTRIBUTES.serviceInstanceId]: options.instanceId,
        [ATTRIBUTES.processId]: options.processId,
        ...(commit === undefined ? {} : { [ATTRIBUTES.commit]: commit }),
      }),
    ),
    // The default detectors put the whole command line into every export. Users can ask for them by name.
    ...(setting(environment, 'OTEL_NODE_RESOURCE_DETECTORS') === undefined
      ? { resourceDetectors: [envDetector] }
      : {}),
    idGenerator: ids,
    spanProcessors: exporter ? [new AccountedProcessor(exporter, ledger, batch)] : [],
    metricReaders: metricReaders(environment, firstOnly(options.problem), 'exponential'),
    logRecordProcessors: [],
    instrumentations: [],
  })
  logToStderr(environment)
  sdk.start()
  const tracer = trace.getTracer(SERVICE_NAME, options.version)
  const meter = metrics.getMeter(SERVICE_NAME, options.version)
  // Removes the SDK from the API's globals, which nothing else uses, so that it can be started more than once.
  for (const api of [trace, metrics, context, propagation]) api.disable()
  const recorder = new SpanRecorder(tracer, ids, new WallTime(options.clock))
  const instruments = new Metrics(meter, options.totals)
  const queueSizeFull = Math.max(1, batch.maxQueueSize - SPANS_PER_EVENT_MAX)
  return {
    ledger,
    metrics: instruments,
    hasRoom: () => ledger.waiting < queueSizeFull,
    record(agent, event) {
      if (event.kind === 'probe-cycle') instruments.probeCycle(agent, event)
      recorder.record(agent, event)
    },
    async shutdown() {
      while (ledger.waiting > FLUSH_BATCHES_MAX * batch.maxExportBatchSize) await exportEnd.promise
      // When one batch fails, the SDK no longer waits for the other batches, so the loop below waits for them.
      await sdk.shutdown().catch(() => {})
      while (ledger.queued > 0) await exportEnd.promise
    },
    close() {
      if (sender !== undefined && ledger.queued > 0) spanProblem(sender.pendingProblem)
      ledger.close()
    },
  }
}

function spanSender(
  environment: Environment,
  problem: SdkOptions['problem'],
): OtlpSender<ReadableSpan[]> | undefined {
  const destination = destinationOf(environment, 'traces', problem)
  if (destination === undefined) return undefined
  const isJson = destination.protocol === 'http/json'
  return new OtlpSender(destination, isJson ? JsonTraceSerializer : ProtobufTraceSerializer)
}

/** Passes on only the first problem, because a collector that fails usually fails for every batch. */
function firstOnly(problem: SdkOptions['problem']): SdkOptions['problem'] {
  let isReported = false
  return (message) => {
    if (!isReported) problem(message)
    isReported = true
  }
}

/** Replaces the SDK's own logger, which would write to stdout among the agent's JSON lines. */
function logToStderr(environment: Environment): void {
  const level = setting(environment, 'OTEL_LOG_LEVEL')
  if (level === undefined) return
  // Invalid settings are reported where the exporters are created.
  const destinations = SIGNALS.flatMap(
    (signal) => destinationOf(environment, signal, () => {}) ?? [],
  )
  // Runs store this log, so credentials are removed.
  const log = (...words: unknown[]): void =>
    console.error(destinations.reduce(redact, format(...words)))
  diag.setLogger(
    { error: log, warn: log, info: log, debug: log, verbose: log },
    { logLevel: diagLogLevelFromString(level) ?? DiagLogLevel.INFO, suppressOverrideMessage: true },
  )
}
