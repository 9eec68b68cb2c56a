import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get } from 'node:http'
import { hostname } from 'node:os'
import { test } from 'node:test'
import { startWatchMetrics } from '../../../agent/telemetry/watch-metrics.ts'
import { takePorts } from '../../../harness/machine/ports.ts'

/** The status of a request to our own server with each Host header. */
async function statuses(host: string, names: string[], path = '/metrics', viaVariables = false) {
  const [port = 0] = await takePorts('127.0.0.1', 0, 1)
  const metrics = await startWatchMetrics({
    prometheus: viaVariables ? undefined : { host, port },
    isExported: viaVariables,
    environment: {
      OTEL_METRICS_EXPORTER: 'prometheus',
      OTEL_EXPORTER_PROMETHEUS_HOST: host,
      OTEL_EXPORTER_PROMETHEUS_PORT: String(port),
    },
    version: '0',
    standing: () => ({ byState: { alive: 3 }, understood: 0, unread: 0 }),
  })
  const status = async (name: string) => {
    const headers = { host: name.replace('PORT', String(port)) }
    const [response] = await once(
      get({ host: '127.0.0.1', port, path, headers, agent: false }),
      'response',
    )
    const body = (await response.toArray()).join('')
    assert.equal(/^swim_members.* 3$/m.test(body), response.statusCode === 200)
    return response.statusCode
  }
  return await Promise.all(names.map(status)).finally(() => metrics.shutdown())
}

const FOREIGN = ['other.example:PORT', 'localhost.other.example', '127.0.0.1.other.example:PORT']

test('on loopback, addresses and local names are answered', async () => {
  const names = [
    '127.0.0.1:PORT',
    '[::1]:PORT',
    'LOCALHOST.:80',
    'host.docker.internal',
    hostname(),
  ]
  assert.deepEqual(await statuses('127.0.0.1', names), [200, 200, 200, 200, 200])
  assert.deepEqual(await statuses('127.0.0.1', ['localhost'], '/'), [404])
})

test('on loopback, other names are refused, also by the exporter that OTEL variables start', async () => {
  assert.deepEqual(await statuses('127.0.0.1', FOREIGN), [403, 403, 403])
  assert.deepEqual(await statuses('127.0.0.1', FOREIGN, '/metrics', true), [403, 403, 403])
})

test('an exposed address is answered under any name', async () => {
  assert.deepEqual(await statuses('0.0.0.0', FOREIGN), [200, 200, 200])
})
