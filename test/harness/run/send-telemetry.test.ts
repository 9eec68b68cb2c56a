/** `report --otlp` sends a run's stored telemetry. */
import assert from 'node:assert/strict'
import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { UserError } from '../../../harness/machine/errors.ts'
import { sendTelemetry } from '../../../harness/run/send-telemetry.ts'
import { OtlpReceiver } from '../../support/otlp-receiver.ts'
import { scriptedCollector } from '../../support/scripted-collector.ts'

const FOLDER = 'traces/reference-crash'
const SPANS = (await readFile(`${FOLDER}/spans.jsonl`, 'utf8')).trim().split('\n')
const METRICS = (await readFile(`${FOLDER}/metrics.jsonl`, 'utf8')).trim().split('\n')

test('each stored line is sent unchanged, with the configured headers', async (t) => {
  const { url, requests } = await scriptedCollector(t, 'http/json')
  const sent = await sendTelemetry(FOLDER, `${url}/v1/traces?key=k`, {
    OTEL_EXPORTER_OTLP_HEADERS: 'a=1',
    OTEL_EXPORTER_OTLP_METRICS_HEADERS: 'a=2',
  })
  assert.deepEqual(sent, {
    requests: SPANS.length + METRICS.length,
    collector: url,
    isTracesOnly: false,
    warnings: [],
  })
  assert.deepEqual(
    requests.map(({ path, headers, body }) => [path, headers['a'], String(body)]),
    [
      ...SPANS.map((line) => ['/v1/traces?key=k', '1', line]),
      ...METRICS.map((line) => ['/v1/metrics?key=k', '2', line]),
    ],
  )
})

test('a traces-only collector gets every span and is offered metrics once', async (t) => {
  const { url, requests } = await scriptedCollector(t, 'grpc', ({ path }) => ({
    status: path.includes('MetricsService') ? 12 : 0,
  }))
  const sent = await sendTelemetry(FOLDER, url, { OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' })
  assert.deepEqual(
    [sent.requests, sent.isTracesOnly, sent.warnings, requests.length],
    [SPANS.length, true, [], SPANS.length + 1],
  )
  assert.ok(requests.at(-1)?.body.includes('swim.probe.duration'))
})

test('the environment overrides the stored resource', async (t) => {
  await using receiver = await OtlpReceiver.start()
  const variables = { OTEL_SERVICE_NAME: 'mine', OTEL_RESOURCE_ATTRIBUTES: 'team=a%20b' }
  Object.assign(process.env, variables)
  t.after(() => {
    for (const name of Object.keys(variables)) delete process.env[name]
  })
  await sendTelemetry(FOLDER, receiver.endpoint, {})
  assert.partialDeepStrictEqual(receiver.resources[0], {
    'service.name': 'mine',
    team: 'a b',
    'telemetry.sdk.language': 'nodejs',
  })
})

test('damaged lines and rejected spans are counted, and the rest is sent', async (t) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'otlp-'))
  await writeFile(join(folder.path, 'spans.jsonl'), `\ufeff${SPANS[0]}\r\nnull\n${SPANS[1]}\n{"res`)
  const { url } = await scriptedCollector(t, 'http/json', () => ({
    body: '{"partialSuccess":{"rejectedSpans":7}}',
  }))
  const { requests, warnings } = await sendTelemetry(folder.path, url, {})
  assert.equal(requests, 2)
  assert.match(warnings.join(), / 2 .*\(14 /)
})

test('nothing is sent when the SDK is disabled or the run has no telemetry', async (t) => {
  const { url, requests } = await scriptedCollector(t, 'http/json')
  assert.equal((await sendTelemetry(FOLDER, url, { OTEL_SDK_DISABLED: 'true' })).warnings.length, 1)
  await assert.rejects(sendTelemetry('results', url, {}), UserError)
  assert.equal(requests.length, 0)
})

test('a collector that refuses spans is an error with its status', async (t) => {
  for (const status of [404, 503]) {
    const { url } = await scriptedCollector(t, 'http/json', () => ({ status }))
    await assert.rejects(sendTelemetry(FOLDER, url, {}), new RegExp(`${url}: HTTP ${status}`))
  }
})

test('a web server that answers everything with its page is an error after one request', async (t) => {
  for (const protocol of ['http/json', 'http/protobuf']) {
    const { url, requests } = await scriptedCollector(t, protocol, () => ({
      body: '<!doctype html>',
    }))
    const sending = sendTelemetry(FOLDER, url, { OTEL_EXPORTER_OTLP_PROTOCOL: protocol })
    await assert.rejects(sending, /not an OTLP endpoint/)
    assert.equal(requests.length, 1)
  }
})
