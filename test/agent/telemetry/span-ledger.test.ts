/** No span is lost without being counted, whatever the collector does. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Telemetry } from '../../../agent/telemetry/telemetry.ts'
import { scriptedCollector } from '../../support/scripted-collector.ts'
import { AGENT, ackedCycle, FLUSH_MS, telemetryBench } from '../../support/telemetry-bench.ts'

/** Short, so that requests without an answer do not outlive the test for long. */
const IMPATIENT = { OTEL_EXPORTER_OTLP_TIMEOUT: '200' }

function record(telemetry: Telemetry, cycles: number): void {
  for (let cycle = 0; cycle < cycles; cycle++) telemetry.record(AGENT, ackedCycle(cycle))
}

/** Waits until the SDK has loaded, and has taken the first events. */
async function untilStarted(telemetry: Telemetry): Promise<void> {
  while (telemetry.totals().spansStarted === 0) await sleep(1)
}

function assertBalanced(telemetry: Telemetry): void {
  const { spansStarted, spansExported, spansDropped } = telemetry.totals()
  assert.equal(spansStarted, spansExported + spansDropped)
}

test('a burst many times the size of the queue is exported whole', async (t) => {
  const { telemetry, receiver } = await telemetryBench(t, { OTEL_BSP_MAX_QUEUE_SIZE: '1024' })
  record(telemetry, 20_000)
  await telemetry.shutdown(FLUSH_MS)
  assert.deepEqual(telemetry.totals(), {
    spansStarted: 40_000,
    spansExported: 40_000,
    spansDropped: 0,
    eventsDropped: 0,
  })
  assert.equal(receiver.spans.length, 40_000)
  assert.equal(new Set(receiver.spans.map(({ spanId }) => spanId)).size, 40_000)
})

test('a collector that answers 500 leaves every span counted as dropped, and is named once per signal', async (t) => {
  const { telemetry, receiver, problems } = await telemetryBench(t)
  receiver.status = 500
  record(telemetry, 700)
  await telemetry.shutdown(FLUSH_MS)
  assertBalanced(telemetry)
  assert.equal(telemetry.totals().spansStarted, 1400)
  assert.equal(telemetry.totals().spansDropped, 1400)
  assert.equal(problems.length, 2)
  for (const problem of problems) assert.ok(problem.includes(`${receiver.endpoint}: HTTP 500`))
})

test('spans rejected in a partial success count as dropped; a missing metrics endpoint is no problem', async (t) => {
  const { url } = await scriptedCollector(t, 'http/json', ({ path }) =>
    path === '/v1/traces' ? { body: '{"partialSuccess":{"rejectedSpans":3}}' } : { status: 404 },
  )
  const { telemetry, receiver, problems } = await telemetryBench(t, {
    OTEL_EXPORTER_OTLP_ENDPOINT: url,
  })
  receiver.status = undefined
  record(telemetry, 10)
  await telemetry.shutdown(FLUSH_MS)
  assert.partialDeepStrictEqual(telemetry.totals(), { spansExported: 17, spansDropped: 3 })
  assert.equal(problems.length, 1)
})

test('a collector that does not respond blocks nothing', async (t) => {
  const { telemetry, receiver, problems } = await telemetryBench(t, IMPATIENT)
  receiver.status = undefined
  record(telemetry, 10_000)
  await untilStarted(telemetry)
  // Timers fire in order, however busy the machine is.
  const first = await Promise.race([telemetry.shutdown(100), sleep(200, 'later timer')])
  assert.equal(first, undefined)
  const { spansStarted, spansDropped, eventsDropped } = telemetry.totals()
  assertBalanced(telemetry)
  assert.equal(spansDropped, spansStarted)
  assert.equal(eventsDropped, 10_000 - spansStarted / 2)
  assert.equal(problems.length, 1)
  assert.match(problems[0] ?? '', /traces.*(?:no response in time|.*timed out)$/)
})

test('an unreachable collector is reported before the exporter gives up', async (t) => {
  const { telemetry, receiver, problems } = await telemetryBench(t)
  receiver.status = undefined
  await receiver[Symbol.asyncDispose]()
  record(telemetry, 10)
  await untilStarted(telemetry)
  // The wait is thirty turns of the event loop, and a refused connection needs only a few.
  await telemetry.shutdown(FLUSH_MS, 1500)
  assertBalanced(telemetry)
  assert.match(problems.join(), /traces to http:\S+:\d+: connect ECONNREFUSED \S+$/)
})

test('events that overflow the queue in front of the SDK are counted', async (t) => {
  const { telemetry, receiver } = await telemetryBench(t, IMPATIENT)
  receiver.status = undefined
  record(telemetry, 70_000)
  await telemetry.shutdown(100)
  assertBalanced(telemetry)
  assert.equal(telemetry.totals().eventsDropped + telemetry.totals().spansStarted / 2, 70_000)
})

test('events recorded after shutdown are counted too', async (t) => {
  const { telemetry } = await telemetryBench(t)
  await telemetry.shutdown(FLUSH_MS)
  record(telemetry, 3)
  assert.equal(telemetry.totals().eventsDropped, 3)
})
