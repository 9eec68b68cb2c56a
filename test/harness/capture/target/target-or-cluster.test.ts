/** A new agent has peers to probe. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Target } from '../../../../harness/capture/target/target.ts'
import {
  busySettings,
  openTargetOrCluster,
} from '../../../../harness/capture/target/target-or-cluster.ts'
import { takePorts } from '../../../../harness/machine/ports.ts'
import { findImplementation } from '../../../../harness/subjects/registry.ts'
import { untunedAgents, useMocks } from '../../../support/mocks.ts'

useMocks(untunedAgents)

const OPTIONS = {
  request: {},
  join: [],
  nodes: 2,
  probeIntervalMs: 50,
  signal: new AbortController().signal,
}

async function freeAddress(): Promise<string> {
  return `:${(await takePorts('127.0.0.1', 0, 1))[0]}`
}

async function getsAcks({ agent }: Target): Promise<boolean> {
  for (let attempt = 0; attempt < 2000; attempt++) {
    if ((await agent?.report())?.counters.probesAcked) return true
    await sleep(50)
  }
  return false
}

test('a free address gets an agent with peers, and a note that nothing was listening', async () => {
  const address = await freeAddress()
  const notes: string[] = []
  await using target = await openTargetOrCluster({
    ...OPTIONS,
    request: { address },
    probeIntervalMs: undefined,
    load: { probeIntervalMsMin: 50 },
    note: (text) => notes.push(text),
  })
  assert.ok(notes[0]?.startsWith(`Nothing is listening on ${address},`), notes.join())
  assert.equal(target.cluster?.probeIntervalMs, 50)
  assert.deepEqual([target.cluster.world, target.cluster.loopback], ['local', 'uncaptured'])
  assert.equal(target.address, `127.0.0.1${address}`)
  assert.ok(await getsAcks(target))
})

test('updates are published in a new cluster, and refused for a running or joined one', async () => {
  const options = { ...OPTIONS, updates: { rate: 50, bytes: 64 } }
  await using target = await openTargetOrCluster(options)
  target.workload?.begin()
  for (let attempt = 0; attempt < 2000 && !target.workload?.result()?.latency.count; attempt++)
    await sleep(50)
  assert.ok(target.workload?.result()?.latency.count)
  const joining = { request: { address: await freeAddress() }, join: [target.address ?? ''] }
  for (const existing of [{ request: { pid: target.pid } }, joining])
    await assert.rejects(
      openTargetOrCluster({ ...options, ...existing }),
      /--updates needs a cluster/,
    )
})

test('--join finds the generated key of a local cluster', async () => {
  await using seed = await openTargetOrCluster({ ...OPTIONS, nodes: 1 })
  await using target = await openTargetOrCluster({
    ...OPTIONS,
    request: { address: await freeAddress() },
    join: [seed.address ?? ''],
  })
  assert.equal(target.cluster, undefined)
  assert.ok(await getsAcks(target))
})

test('only the interval that drives probe cycles is shortened for tracing', () => {
  const settingsOf = (name: string) => busySettings(findImplementation(name), 30, 'tracing')
  assert.deepEqual(settingsOf('memberlist'), { probeIntervalMs: 30, suspicionMs: 5010 })
  assert.deepEqual(settingsOf('alertmanager'), { probeIntervalMs: 50 })
  assert.deepEqual(settingsOf('chitchat'), { gossipIntervalMs: 50 })
  assert.deepEqual(settingsOf('dskit'), {})
})
