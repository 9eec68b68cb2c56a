/** Converts OTLP/JSON metrics into the SDK's type, which is what the official protobuf serializer takes. */
import { ValueType } from '@opentelemetry/api'
import {
  AggregationTemporality,
  type DataPoint,
  DataPointType,
  type ExponentialHistogram,
  type Histogram,
  type MetricData,
  type ResourceMetrics,
} from '@opentelemetry/sdk-metrics'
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
