import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { assertTrueRtt, recordingsIn, replay } from '../../../support/replayed-capture.ts'

/** The slow suite replays the others. */
const QUICK = /^(democracy|foca|memberlist)/

const recordings = recordingsIn(join(import.meta.dirname, '../../../fixtures/traffic'))

for (const recording of recordings)
  if (QUICK.test(recording.name))
    test(`the RTT of ${recording.name} is true`, () => assertTrueRtt(recording))

test('an echo counts although the warm-up had too few pings to show it', () => {
  const { inference } = replay(recordings.find(({ name }) => name === 'star.steady'))
  assert.deepEqual(
    [[...inference.assumptions], inference.responseTimes.unpairedShare],
    [['probe'], 0],
  )
})

test('a long poll is not timed from its response to the next request', () => {
  const { inference } = replay(recordings.find(({ name }) => name === 'long-poll.steady'))
  const { requestKinds, unpairedShare } = inference.responseTimes
  assert.deepEqual(
    requestKinds.map(({ transport }) => transport),
    ['udp'],
  )
  assert.ok(unpairedShare > 0.8)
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
