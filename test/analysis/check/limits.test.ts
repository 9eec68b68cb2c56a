import assert from 'node:assert/strict'
import { test } from 'node:test'
import { limitsOf, limits as storedLimits } from '../../../analysis/check/limits.ts'
import { threshold } from '../../support/thresholds.ts'

const STATED = { detectionMs: 12_000, repairMs: 30_000, toleratedOutageMs: undefined }
const limits = (more = {}, probeIntervalMs = 1000) =>
  limitsOf({ ...STATED, ...more }, probeIntervalMs)

test('limits are the guarantees in seconds, and exempt nothing by default', () => {
  assert.deepEqual(limits(), {
    detectionS: 12,
    repairS: 30,
    toleratedOutageS: null,
    retentionS: null,
    settleS: 3,
    trafficWindowS: 3,
    floodPacketsPerS: 1000,
    isCrashExempt: false,
    leavesBySignal: false,
  })
  assert.equal(limits({ toleratedOutageMs: 1500 }).toleratedOutageS, 1.5)
  assert.equal(limits({ notGuaranteed: { churn: 'why' } }).isCrashExempt, false)
  assert.equal(limits({ notGuaranteed: { crash: 'why' } }).isCrashExempt, true)
})

threshold('the settling time is 1 to 5 s', (detectionMs) => limits({ detectionMs }).settleS, {
  100: 1,
  60000: 5,
})
threshold(
  'the traffic window covers a state sync, within 2 to 120 s',
  (syncIntervalMs) => limits({ syncIntervalMs, detectionMs: 100 }).trafficWindowS,
  { 0: 2, 30000: 30, 600000: 120 },
)
threshold(
  'a retention is awaited for up to five minutes',
  (retentionMs) => limits({ retentionMs }).retentionS,
  {
    300000: 300,
    300001: null,
  },
)
threshold(
  'a flood is at least 50 packets per probe',
  (intervalMs) => limits({}, intervalMs).floodPacketsPerS,
  {
    10: 5000,
    100: 1000,
  },
)

test('stored limits of an earlier release exempt nothing', () => {
  const { isCrashExempt: _, leavesBySignal: __, ...stored } = limits()
  assert.deepEqual(storedLimits.parse(stored), limits())
})
