/** Converts OTLP/JSON spans and metrics into the SDK's types, which are what the official protobuf serializers take. */
import {
  type Attributes,
  createTraceState,
  type HrTime,
  type SpanContext,
  TraceFlags,
  ValueType,
} from '@opentelemetry/api'
import type { InstrumentationScope } from '@opentelemetry/core'
import { type Resource, resourceFromAttributes } from '@opentelemetry/resources'
import {
  AggregationTemporality,
  type DataPoint,
  DataPointType,
  type ExponentialHistogram,
  type Histogram,
  type MetricData,
  type ResourceMetrics,
} from '@opentelemetry/sdk-metrics'
import type { ReadableSpan } from '@opentelemetry/sdk-trace'

/** OTLP/JSON allows a 64-bit integer as a number or as a string. */
type Int64 = number | string

type AnyValue = {
  readonly stringValue?: string
  readonly boolValue?: boolean
  readonly intValue?: Int64
  readonly doubleValue?: number
  readonly bytesValue?: string
  readonly arrayValue?: { readonly values?: readonly AnyValue[] }
  readonly kvlistValue?: { readonly values?: readonly KeyValue[] }
}
type KeyValue = { readonly key: string; readonly value?: AnyValue }

type WithAttributes = {
  readonly attributes?: readonly KeyValue[] | undefined
  readonly droppedAttributesCount?: number
}
export type WithResource = { readonly resource?: WithAttributes; readonly schemaUrl?: string }
type WithScope = {
  readonly scope?: { readonly name?: string; readonly version?: string }
  readonly schemaUrl?: string
}

function attributesOf({ attributes }: WithAttributes): Attributes {
  const entries = (attributes ?? []).map(({ key, value }) => [key, plainValue(value ?? {})])
  return Object.fromEntries(entries)
}

function plainValue(value: AnyValue): unknown {
  if (value.arrayValue) return (value.arrayValue.values ?? []).map(plainValue)
  if (value.kvlistValue) return attributesOf({ attributes: value.kvlistValue.values })
  if (value.bytesValue) return Buffer.from(value.bytesValue, 'base64')
  const number = value.intValue ?? value.doubleValue ?? undefined
  return number === undefined ? (value.stringValue ?? value.boolValue) : Number(number)
}

function timeOf(unixNano: Int64 | bigint | undefined): HrTime {
  const ns = BigInt(unixNano ?? 0)
  return [Number(ns / 1_000_000_000n), Number(ns % 1_000_000_000n)]
}

function resourceOf({ resource, schemaUrl }: WithResource): Resource {
  return resourceFromAttributes(attributesOf(resource ?? {}), schemaUrl ? { schemaUrl } : {})
}

function scopeOf({ scope, schemaUrl }: WithScope): InstrumentationScope {
  return {
    name: scope?.name ?? '',
    ...(scope?.version && { version: scope.version }),
    ...(schemaUrl && { schemaUrl }),
  }
}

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

type JsonBuckets = { readonly offset?: number; readonly bucketCounts?: readonly Int64[] }

/** The fields of all kinds of data point. */
type JsonPoint = WithAttributes & {
  readonly startTimeUnixNano?: Int64
  readonly timeUnixNano?: Int64
  readonly asInt?: Int64
  readonly asDouble?: number
  readonly count?: Int64
  readonly sum?: number
  readonly min?: number
  readonly max?: number
  readonly bucketCounts?: readonly Int64[]
  readonly explicitBounds?: number[]
  readonly scale?: number
  readonly zeroCount?: Int64
  readonly positive?: JsonBuckets
  readonly negative?: JsonBuckets
}

type JsonSeries = {
  readonly dataPoints?: readonly JsonPoint[]
  readonly aggregationTemporality?: number
  readonly isMonotonic?: boolean
}

type JsonMetric = {
  readonly name: string
  readonly description?: string
  readonly unit?: string
  readonly sum?: JsonSeries
  readonly gauge?: JsonSeries
  readonly histogram?: JsonSeries
  readonly exponentialHistogram?: JsonSeries
}

export type JsonResourceMetrics = WithResource & {
  readonly scopeMetrics?: readonly (WithScope & { readonly metrics?: readonly JsonMetric[] })[]
}

const OTLP_DELTA = 1

export function resourceMetrics(group: JsonResourceMetrics): ResourceMetrics {
  return {
    resource: resourceOf(group),
    scopeMetrics: (group.scopeMetrics ?? []).map((scopeGroup) => ({
      scope: scopeOf(scopeGroup),
      metrics: (scopeGroup.metrics ?? []).map(metricOf),
    })),
  }
}

function metricOf(metric: JsonMetric): MetricData {
  const { name, description = '', unit = '', sum, gauge, histogram, exponentialHistogram } = metric
  const series = sum ?? gauge ?? histogram ?? exponentialHistogram
  if (series === undefined) throw new Error(`metric ${name} can only be sent as http/json`)
  const isInteger = series.dataPoints?.every(({ asInt }) => asInt !== undefined)
  const common = {
    descriptor: {
      name,
      description,
      unit,
      valueType: isInteger ? ValueType.INT : ValueType.DOUBLE,
    },
    aggregationTemporality:
      series.aggregationTemporality === OTLP_DELTA
        ? AggregationTemporality.DELTA
        : AggregationTemporality.CUMULATIVE,
  }
  if (exponentialHistogram) {
    const dataPoints = pointsOf(series, exponentialHistogramOf)
    return { ...common, dataPointType: DataPointType.EXPONENTIAL_HISTOGRAM, dataPoints }
  }
  if (histogram) {
    const dataPoints = pointsOf(series, histogramOf)
    return { ...common, dataPointType: DataPointType.HISTOGRAM, dataPoints }
  }
  const dataPoints = pointsOf(series, ({ asInt, asDouble }) => Number(asInt ?? asDouble ?? 0))
  if (gauge) return { ...common, dataPointType: DataPointType.GAUGE, dataPoints }
  const isMonotonic = series.isMonotonic ?? false
  return { ...common, dataPointType: DataPointType.SUM, dataPoints, isMonotonic }
}

function pointsOf<Value>(
  series: JsonSeries,
  read: (point: JsonPoint) => Value,
): DataPoint<Value>[] {
  return (series.dataPoints ?? []).map((point) => ({
    attributes: attributesOf(point),
    startTime: timeOf(point.startTimeUnixNano),
    endTime: timeOf(point.timeUnixNano),
    value: read(point),
  }))
}

function histogramOf(point: JsonPoint): Histogram {
  const buckets = { boundaries: point.explicitBounds ?? [], counts: bucketsOf(point).bucketCounts }
  return { ...point, count: Number(point.count ?? 0), buckets }
}

function exponentialHistogramOf(point: JsonPoint): ExponentialHistogram {
  return {
    ...point,
    count: Number(point.count ?? 0),
    scale: point.scale ?? 0,
    zeroCount: Number(point.zeroCount ?? 0),
    positive: bucketsOf(point.positive),
    negative: bucketsOf(point.negative),
  }
}

function bucketsOf(buckets: JsonBuckets | undefined): ExponentialHistogram['positive'] {
  return { offset: buckets?.offset ?? 0, bucketCounts: (buckets?.bucketCounts ?? []).map(Number) }
}
