import assert from 'node:assert/strict'
import { test } from 'node:test'
import { clinicBlocks } from '../../../analysis/clinic/clinic-document.ts'
import { saidIn } from '../../support/in-document.ts'

const firstLine = (category: string, ...flagged: string[]) =>
  saidIn({ blocks: clinicBlocks({ category, flagged }) }).split('\n')[0] ?? ''

test('low CPU usage alone is not reported as an issue, and hides no other', () => {
  assert.equal(firstLine('io', 'cpu'), firstLine('none'))
  assert.match(firstLine('io', 'cpu', 'handles'), /I\/O issue\. Flagged: active handles\./)
  assert.match(
    firstLine('event-loop', 'cpu', 'delay'),
    /event loop issue\. Flagged: event loop delay\./,
  )
})
