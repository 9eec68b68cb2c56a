import assert from 'node:assert/strict'
import { test } from 'node:test'
import { forPeers } from '../../../../harness/run/scenarios/peer-scenarios.ts'
import { churn } from '../../../../harness/run/scenarios/restarts.ts'

test('a rollout replaces as many peers if the harness stalls between its clock readings', async () => {
  let [clockMs, joins] = [0, 0]
  const nowMs = () => (clockMs += 100)
  const done = async () => {}
  const stage = {
    members: Array.from({ length: 20 }, (_, index) => `peer-${index}`),
    nowMs,
    leftMs: () => 500 - nowMs(),
    plannedMs: () => 500,
    join: async () => `joiner-${++joins}`,
    ...{ wait: done, leave: done, crash: done, agreed: done },
  }
  await forPeers(churn, 20).run(stage, { every: 50, awayFor: 100 })
  assert.equal(joins, 10)
})
