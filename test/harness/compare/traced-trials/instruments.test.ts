import assert from 'node:assert/strict'
import { test } from 'node:test'
import { chooseProfilers } from '../../../../harness/compare/traced-trials/instruments.ts'
import type { TrialMember } from '../../../../harness/compare/traced-trials/steady-cluster.ts'

test('Node members share a profiler that samples all of their processes', async () => {
  const members = [{ pid: process.pid }, { pid: process.pid }] as TrialMember[]
  const chosen = [...(await chooseProfilers(members, () => {}))]
  assert.deepEqual(
    chosen.map(([group, { name, members: pidsOf }]) => [group.length, name, typeof pidsOf]),
    [[2, 'perf', 'function']],
  )
})
