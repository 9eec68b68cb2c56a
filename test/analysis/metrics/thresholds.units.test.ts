import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseThreshold, type Threshold } from '../../../analysis/metrics/thresholds.ts'
import { findUndecidable, samplesFor } from '../../../analysis/metrics/undecidable.ts'

function threshold(text: string): Threshold {
  const parsed = parseThreshold(text)
  return parsed.ok ? parsed.threshold : assert.fail(parsed.problem)
}

for (const [metric, factors] of Object.entries({
  'rtt.p50': {
    ns: 1e-9,
    us: 1e-6,
    '\u00b5s': 1e-6,
    '\u03bcs': 1e-6,
    ms: 1e-3,
    s: 1,
    m: 60,
    h: 3600,
  },
  'memory.perAgent': { B: 1, kB: 1e3, MB: 1e6, GB: 1e9, KiB: 2 ** 10, MiB: 2 ** 20, GiB: 2 ** 30 },
  'falsePositives.deaths': { '': 1 },
  'messages.perAgent': { '': 1, '/s': 1 },
  'cpu.perAgent': { '': 1, '%': 0.01 },
})) {
  test(`every unit of ${metric} has its factor`, () => {
    for (const [unit, factor] of Object.entries(factors)) {
      assert.equal(threshold(`${metric}<1${unit}`).limit, factor, unit)
    }
  })
}

test('a threshold is refused in advance only if no luck could give it enough samples', () => {
  const isRefused = (text: string, plan: object) =>
    findUndecidable([threshold(text)], {
      members: 4,
      probeIntervalS: 1,
      answeredMin: 4,
      bareRtt: true,
      ...plan,
    } as never) !== undefined
  // A 99th percentile needs 368 samples, and each member sends at most one more probe than there are intervals.
  assert.equal(isRefused('rtt.p99<1s', { durationS: 91 }), false)
  assert.equal(isRefused('rtt.p99<1s', { durationS: 90.9 }), true)
  assert.equal(isRefused('rtt.p99<1s', { durationS: 1, isRateUnknown: true }), false)
  assert.equal(isRefused('rtt.p99<1s', { durationS: 91, bareRtt: false }), false)
})

test('a mean or a loss rate needs one answered probe, and other metrics need none', () => {
  assert.deepEqual(
    ['rtt.mean', 'probes.lost', 'lag.p99', 'convergence'].map(samplesFor),
    [1, 1, 368, 0],
  )
})
