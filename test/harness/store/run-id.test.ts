import assert from 'node:assert/strict'
import { test } from 'node:test'
import { newRunId } from '../../../harness/store/run-id.ts'

test('a run is named by when it began, what was run, and a suffix', (t) => {
  const startedAt = new Date('2026-11-22T19:33:01.250Z')
  const random = t.mock.method(Math, 'random', () => 0)
  assert.equal(newRunId('steady', 4, startedAt), '20261122-193301-steady-4x-0000')
  random.mock.mockImplementation(() => 0.999999)
  assert.match(newRunId('steady', 4, startedAt), /^20261122-193301-steady-4x-zzz.$/)
})

test('names sort by time', (t) => {
  const random = t.mock.method(Math, 'random', () => 0.9)
  const earlier = newRunId('crash', 8, new Date('2026-01-09T23:59:59Z'))
  random.mock.mockImplementation(() => 0.1)
  const later = newRunId('crash', 8, new Date('2026-01-10T00:00:00Z'))
  assert.ok(earlier < later)
})
