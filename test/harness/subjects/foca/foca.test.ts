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

test('foca promises to heal a split only under features that can', () => {
  const { protocol } = protocolFrom({ 'probe-interval': 200 }, foca)
  const healing = {
    'periodic_announce.frequency': 500,
    'periodic_announce_to_down_members.frequency': 1000,
  }
  for (const [changed, heals] of [
    [{}, true],
    [{ renew: false, max_packet_size: 128 }, true],
    [{ 'periodic_announce.frequency': 0 }, false],
    [{ 'periodic_announce_to_down_members.frequency': 0 }, false],
    [{ notify_down_members: false }, false],
    [{ remove_down_after: 500 }, false],
  ] as const) {
    const promised = foca.guarantees?.(protocol, { ...healing, ...changed })
    assert.equal(promised?.notGuaranteed?.['long-partition'] === undefined, heals)
    assert.ok((promised?.repairMs ?? Infinity) < 20_000)
  }
})

test("an update fits into foca's packets at every size that is drawn", () => {
  const { protocol } = protocolFrom({}, foca)
  const bytesMax = foca.updates?.bytesMax
  assert.ok(typeof bytesMax === 'function')
  const drawn = [undefined, {}, { max_packet_size: 128 }, { max_packet_size: 65_000 }]
  assert.deepEqual(
    drawn.map((features) => bytesMax({ protocol, features })),
    [1364, 1360, 88, 1360],
  )
})
