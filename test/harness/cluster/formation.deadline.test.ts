import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { convergenceDeadlineMs } from '../../../harness/cluster/formation.ts'

test("only a comparison of a built-in library waits for its members' first state sync", () => {
  const deadlineMs = (program, phasePosition) =>
    convergenceDeadlineMs({ protocol: PRESETS.lan, nodes: 4, program, phasePosition })
  assert.deepEqual(
    [deadlineMs({ isBuiltIn: true }, 0), deadlineMs({ isBuiltIn: true }), deadlineMs({}, 0)],
    [75_800, 30_800, 30_800],
  )
})
