/** Which histograms each exporter gets. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MeterProvider } from '@opentelemetry/sdk-metrics'
import { metricReaders } from '../../../agent/telemetry/metric-readers.ts'
import { Metrics } from '../../../agent/telemetry/metrics.ts'
import { takePorts } from '../../../harness/machine/ports.ts'
import { OtlpReceiver } from '../../support/otlp-receiver.ts'
import { AGENT, ackedCycle } from '../../support/telemetry-bench.ts'

const VARIABLE = 'OTEL_EXPORTER_OTLP_METRICS_DEFAULT_HISTOGRAM_AGGREGATION'

/** Records one probe of 235 µs, and returns what Prometheus and the collector get. */
async function exported(variables, histograms) {
  await using receiver = await OtlpReceiver.start()
  const [port] = await takePorts('127.0.0.1', 0, 1)
  const environment = {
    OTEL_METRICS_EXPORTER: 'otlp,prometheus',
    OTEL_EXPORTER_OTLP_ENDPOINT: receiver.endpoint,
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
    OTEL_EXPORTER_PROMETHEUS_HOST: '127.0.0.1',
    OTEL_EXPORTER_PROMETHEUS_PORT: String(port),
    ...variables,
  }
  const problems = []
  const readers = metricReaders(environment, (problem) => problems.push(problem), histograms)
  const provider = new MeterProvider({ readers })
  const totals = () => ({ spansDropped: 0, eventsDropped: 0 })
  const metrics = new Metrics(provider.getMeter('test'), totals)
  metrics.probeCycle(AGENT, ackedCycle(1))
  metrics.delayed(1)
  metrics.paused('protocol', ['minor', 1])
  const messages = { sent: { ping: { count: 1, bytes: 9 } }, received: {} }
  metrics.observe(AGENT, { messages, members: { alive: 1 }, localHealth: 0, newsQueued: 0 })
  const page = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text()
  await provider.shutdown()
  const sent = JSON.parse(receiver.metrics.at(-1)).resourceMetrics[0].scopeMetrics[0].metrics
  return { page, problems, duration: sent.find(({ name }) => name === 'swim.probe.duration') }
}

test('Prometheus gets buckets and descriptions, while OTLP gets exponential histograms', async () => {
  const { page, duration, problems } = await exported({}, 'exponential')
  const buckets = [...page.matchAll(/^swim_probe_duration_bucket.*le="(.*)"\} (\d+)$/gm)]
  const first = buckets.findIndex(([, , count]) => count === '1')
  assert.deepEqual([buckets[first - 1][1], buckets[first][1]], ['0.0002', '0.0003'])
  assert.equal(page.match(/^# TYPE \w+ histogram$/gm).length, 4)
  assert.equal(page.match(/^# HELP (?!.*description missing)/gm).length, 11)
  assert.equal(duration.exponentialHistogram.dataPoints.length, 1)
  assert.deepEqual(problems, [])
})

test('the standard variable chooses the histograms of OTLP only', async () => {
  const explicit = await exported({ [VARIABLE]: 'Explicit_Bucket_Histogram' }, 'exponential')
  assert.equal(explicit.duration.histogram.dataPoints[0].explicitBounds[0], 1e-5)
  const exponential = await exported({ [VARIABLE]: 'base2_exponential_bucket_histogram' })
  assert.equal(exponential.duration.exponentialHistogram.dataPoints.length, 1)
  assert.match(exponential.page, /^swim_probe_duration_bucket/m)
})

test('an unknown kind of histogram is reported, and the default stays', async () => {
  const { duration, problems } = await exported({ [VARIABLE]: 'summary' }, 'exponential')
  assert.deepEqual([problems.length, 'exponentialHistogram' in duration], [1, true])
})

test('a timeout of 0 does not cut an export short', async () => {
  const timeouts = { OTEL_EXPORTER_OTLP_TIMEOUT: '0', OTEL_METRIC_EXPORT_TIMEOUT: '0' }
  const { duration, problems } = await exported(timeouts)
  assert.deepEqual([duration.histogram.dataPoints.length, problems], [1, []])
})
