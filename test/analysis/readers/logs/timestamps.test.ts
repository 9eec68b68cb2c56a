import assert from 'node:assert/strict'
import { test } from 'node:test'
import { leadingTimestamp } from '../../../../analysis/readers/logs/timestamps.ts'

test('every spelling of a log timestamp gives the same time', () => {
  for (const text of [
    '2026-03-09T13:00:01.5Z',
    '2026-03-09T18:30:01,500+05:30',
    '2026-03-09 08:00:01.5 -0500 EST',
    '2026/03/09 13:00:01.500000',
    'Mar 9, 2026 @ 13:00:01.500',
    'Mar 9, 2026, 1:00:01.5 PM',
    '09/Mar/2026:13:00:01.5 +0000',
    '09.03.2026 13:00:01.5',
    '1773061201.5',
    '1773061201500000000',
  ]) {
    const found = leadingTimestamp(`${text} test`)
    assert.deepEqual([found?.time.atS, found?.length], [1773061201.5, text.length], text)
  }
})

test('impossible and unset log timestamps are rejected', () => {
  for (const text of [
    '2026-13-09T10:00:00Z',
    '2026-03-09T25:00:00Z',
    '0001-01-01T00:00:00Z',
    '10.0.0.1',
  ]) {
    assert.equal(leadingTimestamp(text), undefined, text)
  }
})
