import assert from 'node:assert/strict'
import { test } from 'node:test'
import { formingInTurn } from '../../../harness/measurements/experiment/forming.ts'
import { rendezvous } from '../../../harness/run/rendezvous.ts'
import { dskit } from '../../../harness/subjects/dskit/dskit.ts'
import { fitSideBySide, roundsSideBySide } from '../../../harness/sweep/side-by-side.ts'

test('only a few light runs among peers share the machine', () => {
  const light = {
    peers: 100,
    nodes: 1,
    program: { name: 'serf' },
    protocol: { probeIntervalMs: 1000 },
  }
  const fits = (other) => fitSideBySide([light, light, { ...light, ...other }], 2)
  const others = [
    {},
    { peers: undefined },
    { nodes: 3 },
    { updates: {} },
    { program: { facts: dskit.facts } },
  ]
  assert.deepEqual(others.map(fits), [true, false, false, false, false])
})

test('two rounds share the machine if it has a core for every three members', () => {
  const rounds = (sizes, cores) => roundsSideBySide(Array(sizes).fill({ nodes: 1 }), cores)
  assert.deepEqual([rounds(3, 2), rounds(4, 2), rounds(2, 1), rounds(3, 64)], [2, 1, 1, 2])
})

test('clusters form one after the other, even after a failure, and are measured together', async () => {
  const events = []
  const executor = formingInTurn({
    async run({ name, partner }) {
      events.push(`${name} starts`)
      await Promise.resolve()
      if (name === 'b') throw new Error('b did not form')
      events.push(`${name} formed`)
      await partner.meet('formed')
      events.push(`${name} measures`)
    },
  })
  const runs = rendezvous(3).map(async (one, index) => {
    using partner = one
    await executor.run({ name: 'abc'[index], partner })
  })
  await Promise.allSettled(runs)
  assert.deepEqual(events.slice(0, 5), ['a starts', 'a formed', 'b starts', 'c starts', 'c formed'])
  assert.deepEqual(events.slice(5).sort(), ['a measures', 'c measures'])
})
