import assert from 'node:assert/strict'
import { test } from 'node:test'
import { kinship } from '../../../../harness/subjects/kinship/kinship.ts'
import { chooseSettings } from '../../../../harness/subjects/settings.ts'

const gossipMs = (changed) => chooseSettings(kinship, { changed }).protocol.gossipIntervalMs

test("kinship's gossip interval never exceeds its probe interval", () => {
  assert.equal(gossipMs({ probeIntervalMs: 100, suspicionMs: 10_000 }), 100)
  assert.equal(gossipMs({ probeIntervalMs: 500 }), 200)
  for (const gossipIntervalMs of [0, 101]) {
    assert.throws(() => gossipMs({ probeIntervalMs: 100, gossipIntervalMs }), { exitCode: 2 })
  }
})
