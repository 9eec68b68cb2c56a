import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ViewTable } from '../../../../harness/run/record/view-table.ts'
import { says } from '../../../support/view-script.ts'

test('with too many state changes, fewer observers are kept, each with all its changes', () => {
  const table = new ViewTable()
  const agents = Array.from({ length: 100 }, (_, index) => `a${index}`)
  const each = 10_000
  for (let atS = 0; atS < each; atS += 1) {
    table.take(agents.map((agent) => says(agent, 'b', atS % 2 === 0 ? 'suspect' : 'alive', atS)))
  }
  const { all, sampled, isCutOff } = table.agents
  assert.deepEqual([all, isCutOff], [100, false])
  assert.ok(sampled > 10 && sampled < 50)
  const byAgent = Map.groupBy(table.rows, ({ agent }) => agent)
  assert.equal(byAgent.size, sampled)
  for (const rows of byAgent.values()) assert.equal(rows.length, each)
})

test('if a single observer has too many state changes, the earliest are kept', () => {
  const table = new ViewTable()
  const changes = Array.from({ length: 300_000 }, (_, atS) => says('a', 'b', 'alive', atS))
  table.take(changes)
  table.take(changes)
  assert.equal(table.rows.length, 2 ** 17)
  assert.deepEqual(table.agents, { all: 1, sampled: 1, isCutOff: true })
})
