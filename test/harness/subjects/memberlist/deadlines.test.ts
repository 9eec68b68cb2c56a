import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../../../agent/protocol/presets.ts'
import { memberlistDeadlines } from '../../../../harness/subjects/memberlist/deadlines.ts'

const protocol = { ...PRESETS.lan, probeIntervalMs: 200, antiEntropyMs: 2000 }

test('without features, memberlist retains the dead for 30 s and two probe rounds', () => {
  const { retentionMs, repairMs } = memberlistDeadlines(protocol)
  assert.deepEqual([retentionMs, repairMs], [32_000, 7000])
})

test('a short GossipToTheDeadTime shortens the retention, but not below the state sync interval', () => {
  assert.equal(memberlistDeadlines(protocol, { GossipToTheDeadTime: 3000 }).retentionMs, 5000)
  assert.equal(memberlistDeadlines(protocol, { GossipToTheDeadTime: 500 }).retentionMs, 4000)
})

test('the repair time allows for a stalled state sync, and for sparse gossip', () => {
  assert.equal(memberlistDeadlines(protocol, { TCPTimeout: 1000 }).repairMs, 9000)
  for (const features of [{ GossipNodes: 1 }, { RetransmitMult: 2 }]) {
    const { repairMs, toleratedOutageMs } = memberlistDeadlines(protocol, features)
    assert.deepEqual([repairMs, toleratedOutageMs], [14_000, 0])
  }
})
