/** The metric readers that `OTEL_METRICS_EXPORTER` selects, with OTLP going through the shared sender. */
import { ExportResultCode } from '@opentelemetry/core'
import { OTLPMetricExporterBase } from '@opentelemetry/exporter-metrics-otlp-http'
import { JsonMetricsSerializer, ProtobufMetricsSerializer } from '@opentelemetry/otlp-transformer'
import {
  ConsoleMetricExporter,
  type MetricReader,
  PeriodicExportingMetricReader,
  type PushMetricExporter,
} from '@opentelemetry/sdk-metrics'
import { type Environment, exportersOf, positiveSetting, setting } from './environment.ts'
import { type Destination, destinationOf } from './otlp/destination.ts'
import { OtlpSender } from './otlp/sender.ts'
import { PrometheusServer } from './prometheus-server.ts'

/** `problem` is called for invalid settings and for each failed export. */
export function metricReaders(
  environment: Environment,
  problem: (message: string) => void,
): MetricReader[] {
  const names = exportersOf(environment, 'metrics')
  const destination = destinationOf(environment, 'metrics', problem)
  const readers: MetricReader[] = []
  if (destination) readers.push(periodicReader(environment, otlpExporter(destination, problem)))
  if (names.includes('console'))
    readers.push(periodicReader(environment, new ConsoleMetricExporter()))
  if (names.includes('prometheus')) {
    const host = setting(environment, 'OTEL_EXPORTER_PROMETHEUS_HOST')
    const port = positiveSetting(environment, 'OTEL_EXPORTER_PROMETHEUS_PORT')
    const server = new PrometheusServer({ ...(host && { host }), ...(port && { port }) })
    server.startServer().catch((error) => problem(`cannot serve Prometheus metrics: ${error}`))
    readers.push(server)
  }
  return readers
}

function periodicReader(environment: Environment, exporter: PushMetricExporter): MetricReader {
  const intervalMs = positiveSetting(environment, 'OTEL_METRIC_EXPORT_INTERVAL') ?? 60_000
  const timeoutMs = positiveSetting(environment, 'OTEL_METRIC_EXPORT_TIMEOUT') ?? 30_000
  return new PeriodicExportingMetricReader({
    exporter,
    exportIntervalMillis: intervalMs,
    exportTimeoutMillis: Math.min(timeoutMs, intervalMs),
  })
}

function otlpExporter(
  destination: Destination,
  problem: (message: string) => void,
): PushMetricExporter {
  const isJson = destination.protocol === 'http/json'
  const sender = new OtlpSender(
    destination,
    isJson ? JsonMetricsSerializer : ProtobufMetricsSerializer,
  )
  let inFlight = Promise.resolve()
  return new OTLPMetricExporterBase({
    export(metrics, done) {
      inFlight = sender.send(metrics).then((delivery) => {
        // A traces-only collector (`unsupported`) is a normal setup, not a problem.
        if (delivery.outcome === 'failed' || delivery.outcome === 'partial')
          problem(delivery.problem)
        done({
          code: delivery.outcome === 'failed' ? ExportResultCode.FAILED : ExportResultCode.SUCCESS,
        })
      })
    },
    forceFlush: () => inFlight,
    shutdown: () => sender.close(),
    setMetrics: () => {},
  })
}
