import assert from 'node:assert/strict'
import { test } from 'node:test'
import { responseNs } from '../../../../analysis/metrics/inference/inferred-cycle.ts'
import { pairInOrder } from '../../../../analysis/metrics/inference/pair-in-order.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const messagesAt = (timesMs: number[]) =>
  timesMs.toSorted((a, b) => a - b).map((ms) => ({ sentNs: ms * 1e6, arrivesNs: ms * 1e6 }))
const delaysMs = (routes) => pairInOrder(routes).map((pair) => Math.round(responseNs(pair) / 1e6))

/** Twelve links with a heartbeat each second. Each has about one message that looks like a request, and one like a reply. */
function mixedRoutes(seed: number, delayMsAt: (beat: number) => number) {
  const random = seededRandom(seed)
  const oneWay = () => [1, 2, 3].flatMap(() => (random() < 1 / 3 ? 20_000 * random() : []))
  const beatsMs = Array.from({ length: 20 }, (_, beat) => 1000 * beat)
  return Array.from({ length: 12 }, () => ({
    requests: messagesAt([...beatsMs, ...oneWay()]),
    replies: messagesAt([...beatsMs.map((ms, beat) => ms + delayMsAt(beat)), ...oneWay()]),
  }))
}

test('one-way messages that look like requests and replies rarely make even one slow pair', () => {
  const captures = Array.from({ length: 200 }, (_, seed) => delaysMs(mixedRoutes(seed, () => 1)))
  assert.ok(captures.every(({ length }) => length >= 238))
  const { length } = captures.filter((delays) => Math.max(...delays) > 20)
  assert.ok(length <= 4, `${length} of 200`)
})

test('a true tail is kept beside them', () => {
  const delays = delaysMs(mixedRoutes(1, (beat) => (beat === 7 ? 100 : 1)))
  assert.equal(delays.filter((ms) => ms === 100).length, 12)
})

test('the requests that waited through a stall are answered in order', () => {
  const route = {
    requests: messagesAt([0, 1000, 2000, 3000]),
    replies: messagesAt([1, 2400, 2401, 3001]),
  }
  assert.deepEqual(delaysMs([route]), [1, 1400, 401, 1])
})
