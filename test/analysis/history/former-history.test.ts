/** Release 0.1.0 wrote these names and values, and programs still read them. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { formerCircumstances, withFormerHistory } from '../../../analysis/history/former-history.ts'

test('circumstances have the names and texts of release 0.1.0', () => {
  const circumstances = {
    world: 'local',
    nodes: 4,
    requestedDurationS: 30,
    scenarioOptions: 'crashes 12, gap 3',
    realtime: true,
    cores: 2,
    cpuModel: 'Xeon',
    platform: 'linux',
    arch: 'x64',
  }
  assert.deepEqual(Object.fromEntries(formerCircumstances(circumstances)), {
    world: 'local',
    agents: '4',
    'duration asked for': '30 s',
    crashes: '12',
    priority: 'real-time',
    CPU: '2 × Xeon',
    system: 'linux x64',
  })
  assert.deepEqual(
    Object.fromEntries(formerCircumstances({ scenarioOptions: 'none', realtime: false })),
    { crashes: 'as many as fit', priority: 'ordinary' },
  )
})

test('a history gains the former keys, and keeps the value of a key that is also current', () => {
  const difference = { key: 'realtime', here: true, there: false }
  const history = {
    order: 'time',
    circumstances: { nodes: 4, spans: true },
    samples: null,
    others: [{ runs: 3, differences: [difference] }],
  }
  assert.deepEqual(withFormerHistory(history), {
    ...history,
    circumstances: { nodes: 4, spans: true, agents: '4' },
    others: [{ runs: 3, differences: [{ ...difference, name: 'priority' }] }],
  })
  assert.equal(withFormerHistory({ ...history, samples: 'a: b' }).circumstances.samples, 'a: b')
})
