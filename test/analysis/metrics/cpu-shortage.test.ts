import assert from 'node:assert/strict'
import { test } from 'node:test'
import { cpuShortage, delayLimits, judgeCpuDelay } from '../../../analysis/metrics/cpu-shortage.ts'

for (const [probeTimeoutS, suspicionS, limits] of [
  [0.1, 0.6, { peakS: 0.3, typicalS: 0.05 }],
  [0.1, 2, { peakS: 0.5, typicalS: 0.05 }],
  [0.1, 4, { peakS: 0.5, typicalS: 0.05, harnessPeakS: 1 }],
  [3, 8, { peakS: 3, typicalS: 1.5 }],
] as const) {
  test(`the delay limits for a ${probeTimeoutS} s probe timeout and a ${suspicionS} s suspicion`, () => {
    assert.deepEqual(delayLimits({ probeTimeoutS, suspicionS }), limits)
  })
}

for (const [source, peakS, typicalS, isShort] of [
  ['members', 1, 0.25, false],
  ['members', 1, null, false],
  ['members', 1.01, null, true],
  ['members', 1, 0.26, true],
  ['harness', 2, null, false],
  ['harness', 2.01, null, true],
] as const) {
  test(`a delay of ${source} with peak ${peakS} s, typically ${typicalS} s, is a shortage: ${isShort}`, () => {
    const limits = { peakS: 1, typicalS: 0.25, harnessPeakS: 2 }
    const cpuDelay = judgeCpuDelay([{ source, peakS, typicalS }], limits)
    assert.deepEqual(
      [cpuDelay.isShort, cpuShortage({ cpuDelay }) !== undefined],
      [isShort, isShort],
    )
  })
}

test('the harness has the common limit unless it has its own', () => {
  const delays = [{ source: 'harness', peakS: 1.5, typicalS: null }] as const
  assert.equal(judgeCpuDelay(delays, { peakS: 1, typicalS: 1 }).isShort, true)
})
