import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../../agent/protocol/presets.ts'
import { SimulatedCluster } from '../../../../../harness/cluster/simulation/agent/simulated-cluster.ts'
import { NEVER } from '../../../../../harness/machine/wait.ts'
import { ownAgent } from '../../../../../harness/subjects/own-agent.ts'
import { untunedHeap, useMocks } from '../../../../support/mocks.ts'

useMocks(untunedHeap)

const OPTIONS = { nodes: 3, protocol: configFrom('resilient'), seed: 1 }

test('damaged messages never reach a simulated agent, and are counted', async () => {
  const cluster = new SimulatedCluster(OPTIONS, () => {})
  const [victim = ''] = cluster.addresses
  const faults = [
    await cluster.disturb({ from: victim, damage: 1, protocol: 'udp' }),
    await cluster.disturb({ from: victim, damage: 1, protocol: 'tcp' }),
  ]
  assert.ok(await cluster.until(() => cluster.views.isGoneForAll(victim), 120_000, NEVER))
  for (const fault of faults) {
    assert.ok(((await fault.counts()).damaged ?? 0) > 0)
    await fault.end()
  }
  assert.ok(await cluster.until(() => cluster.views.agreedSinceNs !== undefined, 120_000, NEVER))
})

for (const conditions of [{ damage: 1 }, { cut: true }]) {
  test(`an agent that cannot join under ${Object.keys(conditions)} reports its exit by design`, async () => {
    const lastLines: string[] = []
    const cluster = new SimulatedCluster(
      OPTIONS,
      () => {},
      ({ unexpectedExit }) => lastLines.push(...(unexpectedExit?.lastLines ?? [])),
    )
    await cluster.disturb(conditions)
    const joiner = await cluster.join()
    await cluster.wait(30_000, NEVER)
    assert.equal(lastLines.length, 1)
    assert.match(lastLines.join(), ownAgent().stopsItself as RegExp)
    assert.ok(!cluster.running.includes(joiner))
    assert.equal(cluster.exercise(joiner, 1), false)
  })
}

test('every exercise seed sets metadata of a permitted size, which spreads', async () => {
  const payloads = new Set<string>()
  const cluster = new SimulatedCluster(OPTIONS, (_, event) => {
    if (event.event === 'update') payloads.add(event.payload.slice(0, 1))
  })
  for (let call = 0; call < 5; call++) {
    for (const sizeBytes of [0, 511, 512, 2 ** 24 - 1]) {
      assert.ok(cluster.exercise(cluster.addresses[0] as string, 256 * sizeBytes + call))
      await cluster.wait(2000, NEVER)
    }
  }
  for (const first of ['', 'm', '5', 'ä', '"']) assert.ok(payloads.has(first), first)
})
