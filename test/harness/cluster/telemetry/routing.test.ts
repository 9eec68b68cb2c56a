import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SIGNALS } from '../../../../agent/telemetry/environment.ts'
import { destinationOf } from '../../../../agent/telemetry/otlp/destination.ts'
import { receiverEnvironment, usesReceiver } from '../../../../harness/cluster/telemetry/routing.ts'

test('a run stores its telemetry unless traces have a collector or everything is off', () => {
  assert.equal(usesReceiver({ OTEL_EXPORTER_OTLP_ENDPOINT: '' }), true)
  assert.equal(usesReceiver({ OTEL_METRICS_EXPORTER: 'none' }), true)
  assert.equal(usesReceiver({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'http://c' }), false)
  assert.equal(usesReceiver({ OTEL_SDK_DISABLED: 'true' }), false)
})

test("the receiver and the user's collector each get their own protocol and only their own headers", () => {
  const user = {
    OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: 'http://c',
    OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'grpc',
    OTEL_EXPORTER_OTLP_HEADERS: 'key=1',
    OTEL_EXPORTER_OTLP_TRACES_HEADERS: 'other=2',
  }
  const environment = { ...user, ...receiverEnvironment(user, 'http://r', 'token=3') }
  const destinations = SIGNALS.flatMap(
    (signal) => destinationOf(environment, signal, assert.fail) ?? [],
  )
  assert.deepEqual(
    destinations.map(({ label, protocol, headers }) => [label, protocol, headers]),
    [
      ['http://r', 'http/json', { token: '3' }],
      ['http://c', 'grpc', { key: '1' }],
    ],
  )
})
