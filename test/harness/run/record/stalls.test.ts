import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NO_RHYTHM, withBatch } from '../../../../analysis/metrics/detection/rhythm.ts'
import { stallWarnings } from '../../../../harness/run/record/stalls.ts'
import {
  A,
  B,
  measuredProcess,
  newMeasurement,
  ns,
  probes,
  ready,
  row,
  stats,
} from '../../../support/measured-agents.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const RECORD = { ...SAMPLE, implementation: { ...SAMPLE.implementation, settings: {} } }
const every = (stepS: number, untilS: number) =>
  Array.from({ length: Math.round(untilS / stepS) }, (_, index) => index * stepS)
const batched = (timesS: number[], size: number) =>
  [...Map.groupBy(timesS, (_, index) => Math.floor(index / size)).values()].map((batch) =>
    probes(A, batch.at(-1), B, ...batch.map((atS) => row(1, atS, 0.001))),
  )

const hangs = (events, more) => codeFor(events, more) === 'members-stalled'

/** The finding about the only member of a ten-second run. */
function codeFor(events, { record = {}, packetsS } = {}) {
  const [measurement, process] = [newMeasurement(), measuredProcess()]
  measurement.begin(ns(0))
  for (const event of events) measurement.take(process, event)
  measurement.end(ns(10))
  if (packetsS) {
    const rhythm = packetsS.reduce((before, atS) => withBatch(before, [ns(atS)]), NO_RHYTHM)
    measurement.sendRhythms = new Map([['127.0.0.1', rhythm]])
  }
  return stallWarnings({ ...RECORD, ...record }, measurement)[0]?.code
}

test('a member hung if its final silence is far beyond its rhythm', () => {
  const until = (stepS: number, untilS: number) =>
    hangs([...batched(every(stepS, untilS), 1), stats(A, 10.1, {})])
  assert.deepEqual([until(0.05, 10), until(0.05, 8.7), until(0.05, 8.3)], [false, false, true])
  assert.deepEqual([until(0.5, 6), until(0.5, 5), until(0.05, 0.2)], [false, true, false])
})

test('a last batch that was never reported is no hang, unless the member gave its final report', () => {
  const events = batched(every(0.05, 5), 100)
  assert.deepEqual([hangs(events), hangs([...events, stats(A, 10.1, {})])], [false, true])
})

test('missing probe reports are a hang only if the packets have stopped too', () => {
  const events = batched(every(0.3, 3), 1)
  const sends = (untilS: number) => hangs(events, { packetsS: every(0.3, untilS) })
  assert.deepEqual([sends(10), sends(3)], [false, true])
})

test('faults, an early end and a long probe interval excuse a silence', () => {
  const events = [...batched(every(0.05, 2), 1), stats(A, 10.1, {})]
  const implementation = { ...SAMPLE.implementation, settings: { probeIntervalS: 1 } }
  assert.equal(hangs(events), true)
  for (const record of [
    { faults: [{ kind: 'pause' }] },
    { outcome: 'interrupted' },
    { implementation },
  ])
    assert.equal(hangs(events, { record }), false)
})

test('our agent hung if it gave no final report', () => {
  const started = [ready(A, 0), stats(A, 0, {})]
  assert.deepEqual([hangs(started), hangs([...started, stats(A, 10.1, {})])], [true, false])
})

test('without probes, packets show a hang, and a flurry while joining does not', () => {
  const sends = (packetsS: number[]) => hangs([stats(A, 0, {})], { packetsS })
  assert.deepEqual([every(0.1, 10), every(0.1, 3), every(0.1, 1), every(0.0001, 0.01)].map(sends), [
    false,
    true,
    false,
    false,
  ])
})

test('a member that keeps gossiping has stopped probing if its reports end, whatever their batches', () => {
  const codeWith = (untilS, size) =>
    codeFor(batched(every(0.05, untilS), size), { packetsS: every(0.05, 10) })
  assert.deepEqual(
    [codeWith(5, 1), codeWith(5, 4), codeWith(10, 1), codeWith(7.5, 30)],
    ['members-not-probing', 'members-not-probing', undefined, undefined],
  )
})
