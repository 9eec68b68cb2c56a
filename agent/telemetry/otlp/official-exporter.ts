/**
 * Builds OpenTelemetry's OTLP exporter for a destination. The `OTLPTraceExporter` and `OTLPMetricExporter` classes
 * are these same factory calls with a fixed serializer. We pass the serializer ourselves because it is the only
 * place where a response, and so a partial success, can be read.
 *
 * The library reads the compression and TLS certificate variables from the process environment.
 */
import type { IOtlpExportDelegate } from '@opentelemetry/otlp-exporter-base'
import {
  convertLegacyHttpOptions,
  createOtlpHttpExportDelegate,
} from '@opentelemetry/otlp-exporter-base/node-http'
import {
  convertLegacyOtlpGrpcOptions,
  createEmptyMetadata,
  createOtlpGrpcExportDelegate,
} from '@opentelemetry/otlp-grpc-exporter-base'
import type { ISerializer } from '@opentelemetry/otlp-transformer'
import type { Destination } from './destination.ts'

const GRPC_METHODS = {
  traces: '/opentelemetry.proto.collector.trace.v1.TraceService/Export',
  metrics: '/opentelemetry.proto.collector.metrics.v1.MetricsService/Export',
} as const
/** The factories require these for the exporter's metrics about itself, which stay off. */
const NO_SELF_METRICS = ['otlp_exporter', { name: 'span', countItems: () => 0 }, undefined] as const

export function officialExporter<Batch>(
  { signal, protocol, url, headers, timeoutMs }: Destination,
  serializer: ISerializer<Batch, unknown>,
): IOtlpExportDelegate<Batch> {
  const options = { url, timeoutMillis: timeoutMs }
  if (protocol === 'grpc') {
    const metadata = createEmptyMetadata()
    for (const [name, value] of Object.entries(headers)) metadata.set(name, value)
    return createOtlpGrpcExportDelegate(
      { ...convertLegacyOtlpGrpcOptions(options, signal.toUpperCase()), metadata: () => metadata },
      serializer,
      ...NO_SELF_METRICS,
      signal,
      GRPC_METHODS[signal],
    )
  }
  const contentType = protocol === 'http/json' ? 'application/json' : 'application/x-protobuf'
  return createOtlpHttpExportDelegate(
    {
      ...convertLegacyHttpOptions(options, signal.toUpperCase(), `v1/${signal}`, {}),
      headers: async () => ({ ...headers, 'content-type': contentType }),
    },
    serializer,
    ...NO_SELF_METRICS,
  )
}
