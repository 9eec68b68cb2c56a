import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SimulatedMember } from '../../../../../harness/cluster/simulation/agent/simulated-member.ts'
import { SimulatedNetwork } from '../../../../../harness/cluster/simulation/agent/simulated-network.ts'

test('packets that are sent at the same time get independent random outcomes', () => {
  const network = new SimulatedNetwork(1, new Map())
  network.begin({ loss: 0.5 }, 0)
  const [from, to] = ['a', 'b'].map((address, number) => {
    return { address, number } as SimulatedMember
  }) as [SimulatedMember, SimulatedMember]
  const packet = { to, input: { kind: 'wake' }, sizeBytes: 100 } as const
  for (let count = 0; count < 1000; count++) network.send(from, packet, 5)
  let arrived = 0
  while (network.takeDue(10) !== undefined) arrived += 1
  assert.ok(arrived > 400 && arrived < 600, `${arrived} of 1000`)
})
