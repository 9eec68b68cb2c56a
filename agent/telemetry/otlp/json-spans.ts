/** Converts OTLP/JSON spans into the SDK's type, which is what the official protobuf serializer takes. */
import { createTraceState, type SpanContext, TraceFlags } from '@opentelemetry/api'
import type { ReadableSpan } from '@opentelemetry/sdk-trace'
import {
  attributesOf,
  type Int64,
  resourceOf,
  scopeOf,
  timeOf,
  type WithAttributes,
  type WithResource,
  type WithScope,
} from './json-values.ts'

type JsonLink = WithAttributes & {
  readonly traceId: string
  readonly spanId: string
  readonly traceState?: string
  readonly flags?: number
}

type JsonSpan = JsonLink & {
  readonly parentSpanId?: string
  readonly name: string
  readonly kind?: number
  readonly startTimeUnixNano: Int64
  readonly endTimeUnixNano: Int64
  readonly status?: Partial<ReadableSpan['status']>
  readonly events?: readonly (WithAttributes & {
    readonly name: string
    readonly timeUnixNano: Int64
  })[]
  readonly links?: readonly JsonLink[]
  readonly droppedEventsCount?: number
  readonly droppedLinksCount?: number
}

export type JsonResourceSpans = WithResource & {
  readonly scopeSpans?: readonly (WithScope & { readonly spans?: readonly JsonSpan[] })[]
}

const TRACE_FLAGS_MASK = 0xff
/** Set when a span's parent, or a link's target, is in another process. */
const IS_REMOTE_MASK = 0x200

export function readableSpans(group: JsonResourceSpans): ReadableSpan[] {
  const resource = resourceOf(group)
  return (group.scopeSpans ?? []).flatMap((scopeGroup) => {
    const instrumentationScope = scopeOf(scopeGroup)
    return (scopeGroup.spans ?? []).map((span) => ({
      ...fieldsOf(span),
      resource,
      instrumentationScope,
    }))
  })
}

function fieldsOf(span: JsonSpan): Omit<ReadableSpan, 'resource' | 'instrumentationScope'> {
  const context = contextOf(span)
  return {
    name: span.name,
    // OTLP numbers span kinds from 1, the SDK from 0.
    kind: (span.kind || 1) - 1,
    spanContext: () => context,
    ...(span.parentSpanId && { parentSpanContext: { ...context, spanId: span.parentSpanId } }),
    startTime: timeOf(span.startTimeUnixNano),
    endTime: timeOf(span.endTimeUnixNano),
    duration: timeOf(BigInt(span.endTimeUnixNano) - BigInt(span.startTimeUnixNano)),
    ended: true,
    status: { code: 0, ...span.status },
    attributes: attributesOf(span),
    events: (span.events ?? []).map((event) => ({
      name: event.name,
      time: timeOf(event.timeUnixNano),
      attributes: attributesOf(event),
    })),
    links: (span.links ?? []).map((link) => ({
      context: contextOf(link),
      attributes: attributesOf(link),
    })),
    droppedAttributesCount: span.droppedAttributesCount ?? 0,
    droppedEventsCount: span.droppedEventsCount ?? 0,
    droppedLinksCount: span.droppedLinksCount ?? 0,
  }
}

function contextOf({
  traceId,
  spanId,
  traceState,
  flags = TraceFlags.SAMPLED,
}: JsonLink): SpanContext {
  return {
    traceId,
    spanId,
    traceFlags: flags & TRACE_FLAGS_MASK,
    isRemote: (flags & IS_REMOTE_MASK) !== 0,
    ...(traceState && { traceState: createTraceState(traceState) }),
  }
}
