import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configProblems } from '../../../../agent/protocol/validate-config.ts'
import { chitchat } from '../../../../harness/subjects/chitchat/chitchat.ts'
import { detectionRange, phiThreshold } from '../../../../harness/subjects/chitchat/phi-accrual.ts'
import { protocolFrom } from '../../../support/protocol-from.ts'

test('the phi threshold stays 8 at any gossip interval, unless --suspicion sets it', () => {
  for (const [flags, threshold] of [
    [{}, 8],
    [{ 'gossip-interval': 50 }, 8],
    [{ 'gossip-interval': 500, suspicion: 6000 }, 12],
    [{ reap: 20_000 }, 8],
  ] as const) {
    const { protocol } = protocolFrom(flags, chitchat)
    assert.equal(phiThreshold(protocol), threshold)
    assert.deepEqual(configProblems(protocol), [])
  }
})

test('chitchat refuses gossip intervals that its detector cannot work with', () => {
  for (const intervalMs of [0, 10_000]) {
    assert.throws(() => protocolFrom({ 'gossip-interval': intervalMs }, chitchat), { exitCode: 2 })
  }
})

test('predicted detection falls with uptime until the heartbeat window is full', () => {
  const { protocol } = protocolFrom({}, chitchat)
  const uptimesMs = [0, 60_000, 600_000, Infinity]
  const fastestMs = uptimesMs.map((ms) => Math.round(detectionRange(protocol, 8, ms).minMs))
  // 8 × (measured gaps + 25 s) / (their number + 5), with gaps of 400 ms.
  assert.deepEqual(fastestMs, [40_000, 4387, 3383, 3383])
})

test('in the random case, deadlines follow the gossip interval, and a short grace period may leave a split', () => {
  const { protocol } = protocolFrom({ 'gossip-interval': 50, suspicion: 800 }, chitchat)
  const usual = chitchat.guarantees?.(protocol, {})
  const forgetful = chitchat.guarantees?.(protocol, { dead_node_grace_period: 3000 })
  // A threshold of 32 times the longest gap that counts, 200 ms, and ten rounds.
  assert.equal(usual?.detectionMs, 6900)
  assert.equal(usual?.notGuaranteed?.['long-partition'], undefined)
  assert.notEqual(forgetful?.notGuaranteed?.['long-partition'], undefined)
})
