import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PROBE_OUTCOMES as TOLD } from '../../../agent/protocol/event.ts'
import { PROBE_OUTCOMES as RECORDED } from '../../../analysis/records/probe-table.ts'

test('the agent and the record format list the same probe outcomes', () => {
  assert.deepEqual(TOLD, RECORDED)
})
