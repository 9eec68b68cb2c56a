import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RunPhases } from '../../../harness/run/run-phases.ts'

test('the first phase goes on when the run enters it, and any other begins again', () => {
  let nowMs = 0
  const reports: string[] = []
  const observer = { progress: ({ phase, elapsedMs }) => reports.push(`${phase} ${elapsedMs}`) }
  using phases = new RunPhases(
    observer,
    () => ({}),
    'starting',
    () => nowMs,
  )
  for (const phase of ['starting', 'measuring', 'measuring'] as const) {
    nowMs += 100
    phases.enter(phase)
  }
  assert.deepEqual(reports, ['starting 0', 'starting 100', 'measuring 0', 'measuring 0'])
})
