/** A stored run's traces are sent with their segments, the target's span and the cause. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { parseRunRecord, type RunRecord } from '../../../../analysis/records/run-record.ts'
import { cycleSpans } from '../../../../harness/cluster/telemetry/cycle-spans.ts'
import { sendRun } from '../../../../harness/run/record/send-run.ts'
import { OtlpReceiver, plain } from '../../../support/otlp-receiver.ts'
import { temporaryFolder } from '../../../support/temporary-folder.ts'

const [A, B] = ['127.0.0.1:1', '127.0.0.1:2']
const [INTENDED, SENT, ACK] = [900_000, 1_000_000, 9_000_000]
const SEGMENTS = [10_000, 7_900_000, 30_000, 20_000, 25_000, 15_000]
const COVERED = { event: 'stalls', sinceNs: 0, timeNs: 20e6, gcUntilNs: 20e6, gc: [] }
const EVENTS = [
  [
    2,
    {
      event: 'answers',
      agent: B,
      timeNs: 10e6,
      peers: [A],
      rows: [[0, 7, 1_010_000, 8_910_000, 8_940_000]],
    },
  ],
  [2, { ...COVERED, agent: B, rows: [[1_010_000, 9e6, 90_000, 7_900_000, 0, false]] }],
  [1, { ...COVERED, agent: A, rows: [] }],
  [
    1,
    {
      event: 'probes',
      agent: A,
      timeNs: 10e6,
      targets: [B],
      rows: [[1, 0, INTENDED, SENT, ACK, 'acked']],
      arrivals: [[7, 8_960_000, 8_985_000]],
    },
  ],
] as const
const SPANS = cycleSpans(
  'events',
  {
    prober: A,
    target: B,
    cycle: 1,
    intendedNs: INTENDED,
    transit: { sentNs: SENT, arrivesNs: null },
    ack: { sentNs: ACK, arrivesNs: ACK },
    answer: { atNs: ACK, by: 'target' },
    relays: [],
  },
  ACK,
  10n ** 18n,
).map(({ span }) => span)
const TRACE_ID = SPANS[0]?.traceId ?? ''

const parsed = parseRunRecord(readFileSync('results/reference-steady/record.json', 'utf8'))
assert.ok(parsed.ok)
const RECORD: RunRecord = {
  ...parsed.record,
  measuredUnder: { ...parsed.record.measuredUnder, contextOnWire: false },
  slowest: [
    {
      agent: A,
      target: B,
      atS: 0,
      answerS: 0.008,
      outcome: 'acked',
      traceId: TRACE_ID,
      spans: [],
      blame: null,
    },
  ],
}

async function send(record: RunRecord, events: readonly (readonly [number, object])[] = EVENTS) {
  await using folder = await temporaryFolder()
  await using receiver = await OtlpReceiver.start()
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'mine' } }] }
  const request = { resourceSpans: [{ resource, scopeSpans: [{ spans: SPANS }] }] }
  const lines = events.map(([pid, line]) => JSON.stringify({ process: pid, pid, line }))
  writeFileSync(join(folder.path, 'spans.jsonl'), JSON.stringify(request))
  writeFileSync(
    join(folder.path, 'events.jsonl'),
    [...lines, '{"line":{"event":"probes"'].join('\n'),
  )
  const sent = await sendRun(record, folder.path, receiver.endpoint)
  return { sent, receiver, root: plain(receiver.named('swim.probe')[0]?.attributes ?? []) }
}

test('the ping gets its six segments end to end and the target’s span, and the probe its cause', async () => {
  const { sent, receiver, root } = await send(RECORD)
  const [ping] = receiver.named('swim.ping')
  const children = receiver.spans
    .filter(({ traceId, parentSpanId }) => traceId === TRACE_ID && parentSpanId === ping?.spanId)
    .map(({ name, attributes, startTimeUnixNano: start, endTimeUnixNano: end }) => {
      const offsetNs = Number(BigInt(start) - BigInt(ping?.startTimeUnixNano ?? 0))
      return [
        offsetNs,
        name,
        plain(attributes)['swim.agent.address'],
        Number(BigInt(end) - BigInt(start)),
      ] as const
    })
    .sort(([one], [other]) => one - other)
  assert.deepEqual(children, [
    [0, 'swim.segment.send', A, SEGMENTS[0]],
    [10_000, 'swim.segment.peer_wake_up', B, SEGMENTS[1]],
    [7_910_000, 'swim.ack', B, SEGMENTS[2]],
    [7_910_000, 'swim.segment.peer_handling', B, SEGMENTS[2]],
    [7_940_000, 'swim.segment.reply', B, SEGMENTS[3]],
    [7_960_000, 'swim.segment.wake_up', A, SEGMENTS[4]],
    [7_985_000, 'swim.segment.handling', A, SEGMENTS[5]],
  ])
  assert.equal(new Set(receiver.spans.map(({ spanId }) => spanId)).size, 9)
  assert.deepEqual(receiver.resources.at(-1), { 'service.name': 'mine', 'service.instance.id': B })
  assert.deepEqual([root['swim.probe.cause'], root['swim.probe.cause_member']], ['cpu-wait', B])
  assert.deepEqual([sent.requests, sent.slowestTraceId, sent.warnings], [1, TRACE_ID, []])
  assert.ok(sent.lines.at(-1)?.includes(TRACE_ID))
})

test('a run without stall reports gets segments and no cause, unless its record has one', async () => {
  const events = EVENTS.filter(([, { event }]) => event !== 'stalls')
  const older = await send(RECORD, events)
  assert.deepEqual([older.receiver.spans.length, older.root['swim.probe.cause']], [9, undefined])
  const cause = { kind: 'pause', member: B, evidence: 'seen' } as const
  const { root } = await send(
    { ...RECORD, slowest: RECORD.slowest.map((one) => ({ ...one, cause })) },
    [],
  )
  assert.deepEqual([root['swim.probe.cause'], root['swim.probe.cause_evidence']], ['pause', 'seen'])
})

test('a target that exported its own span gets no second one', async () => {
  const { receiver } = await send({
    ...RECORD,
    measuredUnder: { ...RECORD.measuredUnder, contextOnWire: true },
  })
  assert.deepEqual([receiver.spans.length, receiver.named('swim.ack').length], [8, 0])
})

test('a trace that was not sent is not named', async () => {
  const slowest = RECORD.slowest.map((one) => ({ ...one, traceId: 'f'.repeat(32) }))
  assert.equal((await send({ ...RECORD, slowest })).sent.slowestTraceId, null)
})
