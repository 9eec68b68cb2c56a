import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { ATTRIBUTES, SPAN_NAMES } from '../../../../agent/telemetry/attributes.ts'
import type { SlowCycle } from '../../../../analysis/records/run-record.ts'
import type { OtlpSpan } from '../../../../harness/cluster/telemetry/otlp.ts'
import { withSpans } from '../../../../harness/run/record/cycle-spans.ts'
import { newMeasurement } from '../../../support/measured-agents.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const A = '127.0.0.1:9000'
const BEGAN_NS = 6_123_456_789_012
/** The ids of the spans and traces in these tests. */
const [ROOT, PING] = ['a'.repeat(16), 'b'.repeat(16)]
const [FIRST, SECOND, THIRD] = ['1', '2', '3'].map((digit) => digit.repeat(32)) as [
  string,
  string,
  string,
]
const WALL_NS = 1_700_000_000_000_000_000n

/** The root span of a cycle and its ping, as the agent exports them: numbers in `intValue`. */
function spansOf(agent: string, traceId: string, startNs: number): OtlpSpan[] {
  const span = (name: string, spanId: string, atNs: number, durationNs: number): OtlpSpan => ({
    traceId,
    spanId,
    ...(name !== SPAN_NAMES.probe && { parentSpanId: ROOT }),
    name,
    startTimeUnixNano: String(WALL_NS + BigInt(atNs)),
    endTimeUnixNano: String(WALL_NS + BigInt(atNs + durationNs)),
    attributes: [
      { key: ATTRIBUTES.agent, value: { stringValue: agent } },
      { key: ATTRIBUTES.monotonicNs, value: { intValue: atNs } },
    ],
  })
  return [
    span(SPAN_NAMES.ping, PING, startNs + 1e6, 4e7),
    span(SPAN_NAMES.probe, ROOT, startNs, 5e7),
  ]
}

const cycle = (agent: string, atS: number): SlowCycle => ({
  agent,
  target: 'b',
  atS,
  answerS: 0.04,
  outcome: 'acked',
  traceId: null,
  spans: [],
  blame: null,
})

async function joined(spans: readonly OtlpSpan[][], cycles: readonly SlowCycle[]) {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'spans.jsonl')
  const lines = spans.map((some) =>
    JSON.stringify({ resourceSpans: [{ scopeSpans: [{ spans: some }] }] }),
  )
  await writeFile(path, `${lines.join('\n')}\n`)
  return await withSpans(cycles, path, (atS) => Math.round(atS * 1e9) + BEGAN_NS)
}

test('cycles get the spans that match their agent and timestamp, in time order', async () => {
  const atNs = 1_234_567_891
  const [found, other] = await joined(
    [
      spansOf(A, FIRST, BEGAN_NS + atNs - 1),
      spansOf('127.0.0.1:9001', SECOND, BEGAN_NS + atNs),
      spansOf(A, THIRD, BEGAN_NS + atNs),
    ],
    [cycle(A, atNs / 1e9), cycle(A, 7)],
  )
  assert.equal(found?.traceId, THIRD)
  assert.deepEqual(
    found?.spans.map(({ name, startS, durationS, parentSpanId, ok }) => {
      return [name, startS, durationS, parentSpanId, ok]
    }),
    [
      [SPAN_NAMES.probe, 0, 0.05, null, true],
      [SPAN_NAMES.ping, 0.001, 0.04, ROOT, true],
    ],
  )
  assert.deepEqual([other?.traceId, other?.spans], [null, []])
})

test('without cycles no capture is read', async () => {
  assert.deepEqual(await withSpans([], '/there/is/no/such/file', () => 0), [])
})

test('a time in the record converts back to the exact nanosecond', async () => {
  const measurement = newMeasurement()
  measurement.begin(BEGAN_NS)
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 50 }), (ns) => {
      assert.equal(measurement.nanosecondAt(measurement.secondsAt(BEGAN_NS + ns)), BEGAN_NS + ns)
    }),
  )
})
