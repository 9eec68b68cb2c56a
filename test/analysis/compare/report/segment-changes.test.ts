import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  segmentChangeBlocks,
  segmentChanges,
} from '../../../../analysis/compare/report/segment-changes.ts'
import { rowsIn, saidIn } from '../../../support/in-document.ts'
import { shownRun } from '../../../support/shown-run.ts'

test('the segments of both sides show which one changed', () => {
  const run = shownRun()
  const { segments } = run.rtt
  assert.ok(segments !== null)
  const { peerHandling } = segments.parts
  const slow = { ...segments.parts, peerHandling: { ...peerHandling, p50: 0.0002 } }
  const slower = { ...run, rtt: { ...run.rtt, segments: { ...segments, parts: slow } } }
  const blocks = segmentChangeBlocks(segmentChanges([run], [slower, slower]))
  const shown = { blocks: blocks.filter((block) => block !== undefined) }
  assert.match(saidIn(shown), /“peer handling”: \+171 µs /)
  const rows = rowsIn(shown, 'RTT segments')
  assert.deepEqual(rows.find(([label]) => label === 'peer handling')?.slice(1), [
    '29.0 µs',
    '200 µs',
    '+171 µs',
  ])
  const without = { ...run, rtt: { ...run.rtt, segments: null } }
  assert.deepEqual(segmentChangeBlocks(segmentChanges([run], [without])), [])
})
