/** Sends requests that already exist as OTLP/JSON, such as the lines of a stored run, over any OTLP protocol. */

import type { Attributes } from '@opentelemetry/api'
import {
  JsonTraceSerializer,
  ProtobufMetricsSerializer,
  ProtobufTraceSerializer,
} from '@opentelemetry/otlp-transformer'
import { detectResources, envDetector } from '@opentelemetry/resources'
import type { Destination } from './destination.ts'
import {
  type JsonResourceMetrics,
  type JsonResourceSpans,
  readableSpans,
  resourceMetrics,
  type WithResource,
} from './from-json.ts'
import { OtlpSender } from './sender.ts'

type JsonRequest = {
  readonly resourceSpans?: readonly JsonResourceSpans[] | undefined
  readonly resourceMetrics?: readonly JsonResourceMetrics[] | undefined
}

/** `OTEL_SERVICE_NAME` and `OTEL_RESOURCE_ATTRIBUTES` of this process override the resources in each request. */
export function requestSender(destination: Destination): OtlpSender<object> {
  const overrides = detectResources({ detectors: [envDetector] }).attributes
  const isJson = destination.protocol === 'http/json'
  const protobuf =
    destination.signal === 'traces' ? ProtobufTraceSerializer : ProtobufMetricsSerializer
  return new OtlpSender<object>(destination, {
    serializeRequest(original: JsonRequest) {
      const request = {
        resourceSpans: original.resourceSpans?.map((group) => override(group, overrides)),
        resourceMetrics: original.resourceMetrics?.map((group) => override(group, overrides)),
      }
      return isJson ? Buffer.from(JSON.stringify(request)) : toProtobuf(request)
    },
    // JSON responses are parsed the same way for both signals.
    deserializeResponse: (isJson ? JsonTraceSerializer : protobuf).deserializeResponse,
  })
}

function override<Group extends WithResource>(group: Group, overrides: Attributes): Group {
  const attributes = [
    ...(group.resource?.attributes ?? []).filter(({ key }) => !Object.hasOwn(overrides, key)),
    ...Object.entries(overrides).map(([key, value]) => ({ key, value: { stringValue: value } })),
  ]
  return { ...group, resource: { ...group.resource, attributes } }
}

function toProtobuf(request: JsonRequest): Uint8Array | undefined {
  if (request.resourceSpans !== undefined) {
    return ProtobufTraceSerializer.serializeRequest(request.resourceSpans.flatMap(readableSpans))
  }
  // The serializer takes one resource at a time. Concatenating protobuf messages joins their repeated fields.
  return Buffer.concat(
    (request.resourceMetrics ?? []).flatMap(
      (group) => ProtobufMetricsSerializer.serializeRequest(resourceMetrics(group)) ?? [],
    ),
  )
}
