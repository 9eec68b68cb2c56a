import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { MemberSpan } from '../../../../harness/cluster/telemetry/cycle-spans.ts'
import { Receiver } from '../../../../harness/cluster/telemetry/receiver.ts'
import { SpanExporter } from '../../../../harness/cluster/telemetry/span-exporter.ts'
import { scriptedCollector } from '../../../support/scripted-collector.ts'

const SPANS: MemberSpan[] = Array.from({ length: 3 }, (_, index) => ({
  member: `10.0.0.${1 + (index % 2)}:7946`,
  span: {
    traceId: 'ab'.repeat(16),
    spanId: 'cd'.repeat(8),
    name: 'swim.probe',
    startTimeUnixNano: '1',
    endTimeUnixNano: '2',
  },
}))

test('spans reach the collector that the environment names, each member as an instance', async () => {
  const lines: string[] = []
  const store = async (line: string) => void lines.push(line)
  await using receiver = await Receiver.start({ traces: store, metrics: store })
  const exporter = new SpanExporter('serf', receiver.environment())
  for (let round = 0; round < 400; round++) exporter.add(SPANS)
  assert.equal(await exporter.end(), undefined)
  assert.equal(receiver.spansReceived, 1200)
  assert.equal(lines.length, 3)
  const { resourceSpans } = JSON.parse(lines[0] ?? '')
  assert.deepEqual(
    resourceSpans.map(({ resource }: never) =>
      JSON.stringify(resource).match(/serf|10\.0\.0\.\d/g),
    ),
    [
      ['serf', '10.0.0.1'],
      ['serf', '10.0.0.2'],
    ],
  )
})

test('a collector that refuses spans is named without its credentials', async (t) => {
  const { url, requests } = await scriptedCollector(t, 'http/protobuf', () => ({ status: 401 }))
  const exporter = new SpanExporter('serf', {
    OTEL_EXPORTER_OTLP_ENDPOINT: `${url.replace('//', '//ann:s3cret@')}?key=s3cret`,
  })
  for (let round = 0; round < 400; round++) exporter.add(SPANS)
  const problem = (await exporter.end()) ?? ''
  assert.ok(problem.includes(`${url}: HTTP 401`))
  assert.doesNotMatch(problem, /s3cret/)
  assert.deepEqual(
    requests.map(({ headers }) => headers['content-type']),
    ['application/x-protobuf'],
  )
})

test('nothing is sent when traces are turned off', async (t) => {
  const { url, requests } = await scriptedCollector(t, 'http/protobuf')
  for (const off of [
    { OTEL_SDK_DISABLED: 'true' },
    { OTEL_TRACES_EXPORTER: 'none' },
    { OTEL_TRACES_SAMPLER: 'always_off' },
  ]) {
    const exporter = new SpanExporter('serf', { OTEL_EXPORTER_OTLP_ENDPOINT: url, ...off })
    exporter.add(SPANS)
    assert.equal(await exporter.end(), undefined)
  }
  assert.equal(requests.length, 0)
})

test('the cycles of ten seconds at 800 packets a second can arrive at once', async () => {
  const ignore = async () => {}
  await using receiver = await Receiver.start({ traces: ignore, metrics: ignore })
  const exporter = new SpanExporter('serf', receiver.environment())
  for (let cycle = 0; cycle < 4000; cycle++) exporter.add(SPANS)
  assert.deepEqual([await exporter.end(), receiver.spansReceived], [undefined, 4000 * SPANS.length])
})
