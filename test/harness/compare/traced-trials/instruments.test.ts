import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TrialMember } from '../../../../harness/compare/traced-trials/held-cluster.ts'
import {
  chooseProfilers,
  StackTable,
} from '../../../../harness/compare/traced-trials/instruments.ts'

test('Node members share a profiler that samples all of their processes', async () => {
  const members = [{ pid: process.pid }, { pid: process.pid }] as TrialMember[]
  const chosen = [...(await chooseProfilers(members, () => {}))]
  assert.deepEqual(
    chosen.map(([group, { name, members: pidsOf }]) => [group.length, name, typeof pidsOf]),
    [[2, 'perf', 'function']],
  )
})

test("a deferred call in Go counts for its function, and not for the compiler's wrapper", () => {
  const table = new StackTable([])
  const names = ['net.(*conn).Close', 'main.send.deferwrap1', 'main.send']
  const frames = names.map((name) => ({ name, file: 'member', layer: 'own' }))
  table.entryOf(frames, 1, 1)
  assert.deepEqual(
    table.frames.map(({ name }) => name),
    ['net.(*conn).Close', 'main.send'],
  )
})
