import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { bareRttMove } from '../../../../analysis/metrics/latency/bare-rtt.ts'
import { summarizeLatency } from '../../../../analysis/metrics/latency/summarize-latency.ts'

/** Round trips around a median, spread by a share of it to either side. */
function around(medianS: number, spread = 0.01, count = 31) {
  const samples = Array.from({ length: count }, (_, n) => {
    return medianS * (1 + spread * ((2 * n) / (count - 1) - 1))
  })
  return summarizeLatency([Float64Array.from(samples)])
}

const before = around(0.00008)
const bareRtt = { gapS: 0.05, before, after: around(0.00009) }

describe('the baseline RTT moved', () => {
  test('when its median did by more than a quarter, up or down', () => {
    const up = bareRttMove({ gapS: 1, before, after: around(0.00011) })
    assert.ok(Math.abs((up ?? 0) - 1.375) < 1e-9)
    assert.ok((bareRttMove({ gapS: 1, before: around(0.00011), after: before }) ?? 1) < 0.75)
  })

  test('not when it is a little slower, or was not measured twice', () => {
    assert.equal(bareRttMove(bareRtt), undefined)
    assert.equal(bareRttMove({ gapS: 1, before, after: null }), undefined)
    assert.equal(bareRttMove({ gapS: 1, before: null, after: before }), undefined)
  })

  test('not when the intervals of the medians overlap', () => {
    const vague = around(0.00011, 2)
    assert.equal(bareRttMove({ gapS: 1, before: around(0.00008, 2), after: vague }), undefined)
  })
})
