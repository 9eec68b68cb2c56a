import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { responseTimes } from '../../../../analysis/metrics/inference/request-kinds.ts'
import {
  assertTrueRtt,
  assertWithin,
  recordingsIn,
  replay,
} from '../../../support/replayed-capture.ts'

/** The slow suite replays the others. */
const QUICK = /^(democracy|foca|memberlist)/

const recordings = recordingsIn(join(import.meta.dirname, '../../../fixtures/traffic'))

for (const recording of recordings)
  if (QUICK.test(recording.name))
    test(`the RTT of ${recording.name} is true`, () => assertTrueRtt(recording))

test('an echo counts although the warm-up had too few pings to show it', () => {
  const { inference } = replay(recordings.find(({ name }) => name === 'star.steady'))
  assert.deepEqual(
    [[...inference.assumptions], responseTimes(inference.exchanges).unpairedShare],
    [['probe'], 0],
  )
})

function responseTimesOf(name: string) {
  return responseTimes(replay(recordings.find((one) => one.name === name)).inference.exchanges)
}

test('a long poll is timed from its request, and not from its response to the next one', () => {
  const [probes, polls] = responseTimesOf('long-poll.steady').requestKinds
  assert.deepEqual([probes.transport, polls.transport], ['udp', 'tcp'])
  assert.ok(polls.p50 > 0.5 && polls.p50 < 1)
})

test('the wait for a delayed acknowledgement is found only where Nagle’s algorithm holds a write', () => {
  const waits = ['nagle.python', 'pause.python'].map(
    (name) => responseTimesOf(name).requestKinds[0].delayedAck,
  )
  assert.deepEqual([waits[0].heldIn, waits[1]], ['request', undefined])
  assertWithin(0.1, waits[0].p50, 0.042)
})

test('a gRPC method has its own row, and the one that is called Ping gives the RTT', () => {
  const { inference } = replay(recordings.find(({ name }) => name === 'grpc.go-two-methods'))
  const { requestKinds, unpairedShare } = responseTimes(inference.exchanges)
  assert.deepEqual(
    requestKinds.map(({ p50 }) => p50 > 0.005),
    [true, false],
  )
  assert.deepEqual([[...inference.assumptions], inference.doubt], [[], undefined])
  assert.ok(unpairedShare < 0.02)
})

test('an ack of another size is a sample, and not a timeout', () => {
  const recording = recordings.find(({ name }) => name.endsWith('longer-acks'))
  const { rttsUs } = replay(recording)
  assert.equal(rttsUs.length, recording.answered)
})

test("an ack of a ping's size is a sample, and not a probe that timed out", () => {
  const recording = recordings.find(({ name }) => name === 'same-size-acks.steady')
  const { rttsUs, timeouts } = replay(recording)
  assert.deepEqual([rttsUs.length, timeouts], [recording.answered, 0])
})
