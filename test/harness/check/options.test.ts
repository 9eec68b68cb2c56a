/** The limits that `check` derives from defaults, an adapter and flags. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { limitsOf } from '../../../analysis/check/limits.ts'
import { statedGuarantees } from '../../../harness/check/options.ts'

test('a quoted command gets the documented defaults', () => {
  const guarantees = statedGuarantees({}, { protocol: PRESETS.lan, guarantees: undefined })
  assert.deepEqual(Object.keys(guarantees.notGuaranteed ?? {}), ['udp-blocked', 'long-partition'])
  assert.deepEqual(limitsOf(guarantees, 1000), {
    detectionS: 80,
    repairS: 75,
    toleratedOutageS: null,
    retentionS: 60,
    settleS: 5,
    trafficWindowS: 10,
    floodPacketsPerS: 1000,
    isCrashExempt: false,
    leavesBySignal: false,
  })
})

test("flags override an adapter's guarantees one by one", () => {
  const declared = {
    detectionMs: 1,
    repairMs: 2,
    toleratedOutageMs: 3,
    notGuaranteed: { churn: 'leaks', restart: 'bans' },
  }
  const stated = statedGuarantees(
    { repairTime: 9, guaranteed: ['churn'], notGuaranteed: ['cut-link'] },
    { protocol: PRESETS.lan, guarantees: declared },
  )
  assert.deepEqual([stated.detectionMs, stated.repairMs, stated.toleratedOutageMs], [1, 9, 3])
  assert.deepEqual(Object.keys(stated.notGuaranteed ?? {}), ['restart', 'cut-link'])
})

test('an adapter without a graceful leave is exempt from that case, unless the user requires it', () => {
  const subject = { protocol: PRESETS.lan, guarantees: undefined }
  const isExempt = (adapter, given = {}) =>
    'graceful-leave' in statedGuarantees(given, subject, adapter).notGuaranteed
  const logs = { patterns: {} }
  assert.deepEqual(
    [{ leave: 'none' }, logs, { ...logs, leave: 'SIGINT' }, {}].map((one) => isExempt(one)),
    [true, true, false, false],
  )
  assert.equal(isExempt(logs, { guaranteed: ['graceful-leave'] }), false)
})
