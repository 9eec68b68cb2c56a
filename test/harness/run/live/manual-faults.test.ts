/** Faults that the user injects from the live page, on simulated members. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { SimulatedCluster } from '../../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import { openLiveStage } from '../../../../harness/run/live/live-stage.ts'
import { ManualFaults } from '../../../../harness/run/live/manual-faults.ts'
import { FaultLog } from '../../../../harness/run/record/fault-log.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'

useMocks(untunedHeap)

async function handsOn(signal: AbortSignal) {
  const options = { nodes: 4, seed: 1, protocol: configFrom('default') }
  const cluster = new SimulatedCluster(options, () => {})
  const faults = new FaultLog()
  const parts = { cluster, faults, signal, protocol: options.protocol, endsAtNs: Infinity }
  const { stage, settle } = openLiveStage({ ...parts, random: Math.random, warn() {}, note() {} })
  return { cluster, faults, settle, hands: new ManualFaults(stage, () => cluster.nowNs() / 1e6) }
}

test('actions become faults of the run, cannot be duplicated, and are recorded as a scenario', async () => {
  const over = new AbortController()
  const { signal } = over
  const { cluster, faults, settle, hands } = await handsOn(signal)
  const [, second = '', third = ''] = cluster.addresses

  // Two requests at once, as from a double click.
  const twice = [1, 2].map(() => hands.do({ kind: 'crash', member: second }))
  assert.deepEqual(await Promise.all(twice), [undefined, `${second} is not running`])
  await cluster.wait(1500, signal)
  assert.equal(await hands.do({ kind: 'cut', member: third }), undefined)
  await hands.do({ kind: 'loss', amount: 0.1 })
  await hands.do({ kind: 'loss', amount: 0.5 })
  assert.equal(hands.underWay.length, 3)
  const [crash] = hands.underWay
  assert.equal(await hands.do({ kind: 'undo', id: crash?.id }), undefined)
  assert.match((await hands.do({ kind: 'undo', id: crash?.id })) ?? '', /already ended/)
  assert.match((await hands.do({ kind: 'explode' })) ?? '', /unknown action/)
  assert.equal(cluster.running.length, 4)
  assert.equal(await hands.do({ kind: 'split' }), undefined)
  assert.match((await hands.do({ kind: 'split' })) ?? '', /already/)
  over.abort()
  await settle()
  assert.match((await hands.do({ kind: 'pause', member: third })) ?? '', /has ended/)

  const kinds = faults.placed((atNs) => atNs / 1e9).map(({ kind }) => kind)
  assert.deepEqual(kinds, ['crash', 'cut', 'cut', 'loss', 'loss', 'cut', 'cut'])
  const steps = hands.module.split('\n').filter((line) => /^ {4}(?:await|const end)/.test(line))
  assert.deepEqual(
    steps.map((line) => line.trim()),
    [
      'const end1_0 = await stage.crash(members[1] as string)',
      'await stage.wait(1500)',
      'const end2_0 = await stage.disturb({ to: members[2] as string, cut: true })',
      'const end2_1 = await stage.disturb({ from: members[2] as string, cut: true })',
      'const end3_0 = await stage.disturb({ loss: 0.1 })',
      'await end3_0()',
      'const end4_0 = await stage.disturb({ loss: 0.5 })',
      'await end1_0()',
      'const end5_0 = await stage.disturb({ from: [members[0] as string, members[1] as string], to: [members[2] as string, members[3] as string], cut: true })',
      'const end5_1 = await stage.disturb({ from: [members[2] as string, members[3] as string], to: [members[0] as string, members[1] as string], cut: true })',
      'await stage.agreed()',
    ],
  )
})

test('a fault whose undo failed stays active, and the undo can be retried', async () => {
  const { cluster, faults, hands } = await handsOn(new AbortController().signal)
  const [, second = ''] = cluster.addresses
  assert.equal(await hands.do({ kind: 'crash', member: '' }), 'choose a member first')
  await hands.do({ kind: 'crash', member: second })
  const [crash] = hands.underWay
  const restart = cluster.restart.bind(cluster)
  cluster.restart = () => Promise.reject(new Error('no port is free'))
  assert.equal(await hands.do({ kind: 'undo', id: crash?.id }), 'no port is free')
  const endedAtS = () => faults.placed((atNs) => atNs / 1e9)[0]?.endedAtS
  assert.deepEqual([hands.underWay, endedAtS()], [[crash], null])
  cluster.restart = restart
  assert.equal(await hands.do({ kind: 'undo', id: crash?.id }), undefined)
  assert.deepEqual([hands.underWay, cluster.running.length], [[], 4])
  assert.equal(typeof endedAtS(), 'number')
})
