import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configFrom } from '../../../../agent/protocol/presets.ts'
import { startSimulation } from '../../../../harness/cluster/simulation/start-simulation.ts'
import { NEVER } from '../../../../harness/machine/wait.ts'
import { untunedHeap, useMocks } from '../../../support/mocks.ts'

useMocks(untunedHeap)

test('a simulated agent that reaches its join timeout exits unexpectedly, unlike one that leaves', async () => {
  const exits = []
  const protocol = configFrom('default')
  await using cluster = await startSimulation(
    { nodes: 3, seed: 1, protocol, signal: NEVER },
    { event() {}, ended: (process) => exits.push(process.unexpectedExit) },
  )
  const [seed] = cluster.addresses
  await cluster.leave(seed)
  const member = await cluster.join({ seeds: [seed] })
  await cluster.wait(2 * protocol.joinTimeoutMs, NEVER)
  assert.deepEqual(
    exits.map(({ members, code, afterS }) => [members, code, Math.round(afterS)]),
    [[[member], 1, protocol.joinTimeoutMs / 1000]],
  )
})
