import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { RunRecord } from '../../../../analysis/records/run-record.ts'
import { segmentBlocks } from '../../../../analysis/run/report/rtt-blocks.ts'
import { columnsByRank, rowsIn, saidIn, tableIn } from '../../../support/in-document.ts'
import { sampleRun } from '../../../support/sample-run.ts'

const wordsOf = (record: RunRecord) => ({
  blocks: segmentBlocks(record).filter((block) => block !== undefined),
})

describe('the RTT breakdown as text', () => {
  const { record } = sampleRun({ agents: 4, durationS: 600 })

  test('has a row for each segment, and explains the slowest cycle', () => {
    const words = wordsOf(record)
    const rows = rowsIn(words, 'RTT segments')
    assert.deepEqual(
      rows.map(([segment]) => segment),
      [
        'send call',
        'peer wake-up',
        'peer handling',
        'reply call',
        'prober wake-up',
        'prober handling',
      ],
    )
    for (const figures of rows) assert.match(figures.join(' '), /(?: \d[\d.]+ [µm]s){4}$/)
    assert.match(saidIn(words), /^2,\d+ cycles .*, \d+ others .* \d\.\d+ ms: delayed by \d\.\d+ ms/)
  })

  test('keeps the median and then the tail where there is little room', () => {
    const table = tableIn(wordsOf(record), 'RTT segments')
    assert.deepEqual(columnsByRank(table), ['segment', 'p50', 'p99', 'p90', 'max'])
  })

  test('is omitted if no cycle could be split', () => {
    assert.deepEqual(segmentBlocks({ ...record, rtt: { ...record.rtt, segments: null } }), [])
  })
})
