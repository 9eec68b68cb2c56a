import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { CycleFigures } from '../../../../analysis/metrics/latency/cycle-figures.ts'
import { SEGMENT_NAMES } from '../../../../analysis/metrics/latency/segments.ts'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'
import { blameOf } from '../../../../analysis/metrics/latency/why-slow.ts'

const US = 1e-6
const seconds = (us: readonly number[]) => us.map((one) => one * US)
/** In the order of the segments; they sum to 100 µs. */
const USUAL = seconds([10, 30, 5, 10, 40, 5])
const SLOW = seconds([10, 1530, 5, 8, 60, 7])
const SLOW_LAG_S = 0.002

const figures = new CycleFigures()
for (let cycle = 0; cycle < 20; cycle += 1) {
  const isSlow = cycle === 19
  const durationsS = isSlow ? SLOW : USUAL
  const number = figures.take({
    agent: 'a',
    target: 'b',
    intendedAtS: cycle,
    sentAtS: cycle + (isSlow ? SLOW_LAG_S : 50 * US),
    answerS: durationsS.reduce((sum, one) => sum + one, 0),
    outcome: 'acked',
  })
  figures.takeSplit(number, 'a', durationsS)
}
const usual = { segments: figures.segments, lag: figures.lag }
const inUs = (durationS: number | undefined) => Math.round((durationS ?? Number.NaN) / US)

describe('a slow cycle', () => {
  const slow = blameOf(SLOW_LAG_S, SLOW, usual)

  test('has the excess of each segment over its median', () => {
    const { segments } = slow ?? {}
    assert.deepEqual(
      SEGMENT_NAMES.map((name) => inUs(segments?.[name])),
      [0, 1500, 0, -2, 20, 2],
    )
  })

  test('divides its excess among the prober, the peer and the network', () => {
    const { oursS = 0, peerS = 0, wireS = 0, excessS } = slow ?? {}
    assert.deepEqual([oursS, peerS, wireS].map(inUs), [22, 1500, -2])
    assert.equal(excessS, oursS + peerS + wireS)
    assert.equal(inUs(excessS), 1520)
  })

  test('reports how much later than usual it was sent', () => {
    assert.equal(inUs(slow?.lagS), 1950)
  })

  test('comes first among the slowest, with its breakdown', () => {
    const [first] = figures.slowest
    assert.deepEqual([first?.atS, inUs(first?.blame?.excessS)], [19, 1520])
  })

  test('has no breakdown if it could not be split or the medians are unknown', () => {
    assert.equal(blameOf(SLOW_LAG_S, undefined, usual), null)
    assert.equal(blameOf(SLOW_LAG_S, SLOW, { ...usual, segments: null }), null)
    assert.equal(blameOf(SLOW_LAG_S, SLOW, { ...usual, lag: summarizeLatency([]) }), null)
  })

  test('has no excess if it was as fast as the others', () => {
    assert.equal(inUs(blameOf(0, USUAL, usual)?.excessS), 0)
  })
})
