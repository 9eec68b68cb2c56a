import assert from 'node:assert/strict'
import { test } from 'node:test'
import { changedSettings, foca } from '../../../../harness/subjects/foca/foca.ts'
import { protocolFrom } from '../../../support/protocol-from.ts'

test('foca keeps its own defaults unless a flag names the setting', () => {
  const wan = protocolFrom({ preset: 'wan' }, foca)
  assert.deepEqual(changedSettings({ ...wan, changed: [] }), {})
  assert.deepEqual(changedSettings({ ...wan, changed: ['relayCount'] }), { relayCount: 3 })
})

test("foca's timeouts follow the probe interval", () => {
  const chosen = protocolFrom({ 'probe-interval': 200 }, foca)
  assert.deepEqual(changedSettings({ ...chosen, changed: ['probeIntervalMs'] }), {
    probeIntervalMs: 200,
    probeTimeoutMs: 100,
    suspicionMs: 800,
  })
})

test('foca refuses to run without relays', () => {
  assert.throws(() => protocolFrom({ relays: 0 }, foca), { exitCode: 2 })
})

test("foca's repair time covers two announces to down members, at any probe interval", () => {
  for (const [preset, announceMs] of [
    ['lan', 65_000],
    ['wan', 125_000],
  ] as const) {
    const { protocol } = protocolFrom({ preset, 'probe-interval': 200 }, foca)
    assert.ok((foca.guarantees?.(protocol).repairMs ?? 0) > 2 * announceMs, preset)
  }
})
