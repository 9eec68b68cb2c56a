import assert from 'node:assert/strict'
import { test } from 'node:test'
import { detectionStages } from '../../../../analysis/metrics/detection/detection-stages.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const { record } = sampleRun({ agents: 8, durationS: 60, crashes: 3 })
const stagesWith = (settings: Record<string, number>, suspicion = { leastS: 4, mostS: 24 }) => {
  const known = { ...record.implementation.settings, ...settings }
  return detectionStages({
    ...record,
    implementation: { ...record.implementation, settings: known, suspicion },
  })
}

test('first detection is expected one suspicion timeout after the first suspicion', () => {
  const { firstSuspectS, firstDeadS } = stagesWith({ probeIntervalS: 1 })
  const [from = 0, to = 0] = firstSuspectS.expected ?? []
  assert.ok(from > 1 && from === to)
  assert.deepEqual(firstDeadS.expected, [from + 4, from + 24])
})

test('full detection is expected a few gossip rounds later', () => {
  const { firstDeadS, allDeadS } = stagesWith({ gossipIntervalS: 0.2, gossipFanout: 3 })
  const [least = 0, most = 0] = firstDeadS.expected ?? []
  // Of 8 members, 4 know after one round and all after two.
  assert.deepEqual(allDeadS.expected, [least, most + 0.4])
  assert.equal(stagesWith({ gossipIntervalS: 0 }).allDeadS.expected, undefined)
})
