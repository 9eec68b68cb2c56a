import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SimulatorProcess } from '../../../../../harness/cluster/simulation/library/simulator-process.ts'
import { STUCK } from '../../../../../harness/cluster/simulation/library/stuck.ts'
import { NEVER } from '../../../../../harness/machine/wait.ts'

const skip = process.platform !== 'linux' && 'CPU time is read from /proc'

for (const [behaviour, script] of [
  ['spins', 'while :; do :; done'],
  ['blocks', 'read a; read b'],
] as const) {
  test(`a simulator that ${behaviour} is ended as stuck`, { skip }, async () => {
    await using simulator = await SimulatorProcess.start('toy', ['sh', '-c', script])
    simulator.watch(() => 0.1, NEVER)
    await simulator.send({ command: 'advance' })
    assert.deepEqual(simulator.crash?.lastLines, [STUCK])
  })
}
