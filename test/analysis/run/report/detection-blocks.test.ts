import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Block } from '../../../../analysis/documents/document.ts'
import {
  detectionTableBlocks,
  falsePositiveBlocks,
} from '../../../../analysis/run/report/detection-blocks.ts'
import { groupNumbers } from '../../../../analysis/run/report/run-numbers.ts'
import { rowsIn, saidIn, tableIn } from '../../../support/in-document.ts'
import { shownRun } from '../../../support/shown-run.ts'
import { untold } from '../../../support/untold-record.ts'

const crash = {
  member: '127.0.0.1:9001',
  goneAtS: 10,
  firstSuspectS: 1.5,
  firstDeadS: 3.5,
  allDeadS: 3.75,
  survivors: 2,
  detectedBy: 2,
  backAtS: 14,
  rejoinedAtS: 14.3,
}
const holding = (blocks: readonly (Block | undefined)[]) => ({
  blocks: blocks.filter((block) => block !== undefined),
})

describe('the detection of crashes', () => {
  test('counts from the crash', () => {
    const words = holding(detectionTableBlocks(shownRun({ detection: [crash] })))
    assert.deepEqual(rowsIn(words, 'Crashes'), [
      ['127.0.0.1:9001', '10 s', '1.50 s', '3.50 s', '3.75 s', '2 of 2'],
    ])
  })

  test('says unknown for suspicions that an implementation does not report', () => {
    const record = untold(shownRun({ detection: [{ ...crash, firstSuspectS: null }] }))
    assert.equal(rowsIn(holding(detectionTableBlocks(record)), 'Crashes')[0]?.[2], 'unknown')
  })

  test('says never if some or all survivors missed the crash', () => {
    const missed = {
      ...crash,
      firstSuspectS: null,
      firstDeadS: null,
      allDeadS: null,
      detectedBy: 0,
    }
    const words = holding(detectionTableBlocks(shownRun({ detection: [missed] })))
    const never = { text: 'never', tone: 'bad' }
    assert.deepEqual(tableIn(words, 'Crashes').rows[0]?.slice(2), [never, never, never, '0 of 2'])
  })
})

describe('false positives', () => {
  const accusation = {
    member: 'b',
    by: 'a',
    startedAtS: 14.5,
    endedAtS: 14.9,
    outcome: 'refuted' as const,
  }

  test('are not reported as absent if a death could not be judged', () => {
    const warnings = [{ code: 'deaths-unjudged', message: '', advice: null }]
    assert.deepEqual(falsePositiveBlocks({ ...shownRun(), warnings }), [])
    const deaths = (record) => groupNumbers(record, ['falsePositives']).at(-1).value
    assert.deepEqual([shownRun(), { ...shownRun(), warnings }].map(deaths), ['0', 'unknown'])
  })

  test('are reported as absent if there were none', () => {
    assert.equal(
      saidIn(holding(falsePositiveBlocks(shownRun()))),
      'No false positives were reported.',
    )
  })

  test('are counted and listed', () => {
    const open = { ...accusation, endedAtS: null, outcome: 'open' as const }
    const falsePositives = { suspicions: 2, deaths: 0 }
    const record = shownRun({ falsePositives, accusations: [accusation, open] })
    const told = holding(falsePositiveBlocks(record))
    assert.equal(saidIn(told), 'Running members were suspected 2 times and declared dead 0 times.')
    assert.deepEqual(rowsIn(told, 'False positives'), [
      ['b', 'a', 'refuted', '14.5 s', '400 ms'],
      ['b', 'a', 'open', '14.5 s', 'open at the end'],
    ])
  })

  test('that are too many for a page are counted', () => {
    const accusations = Array.from({ length: 1500 }, () => accusation)
    const record = shownRun({ falsePositives: { suspicions: 1500, deaths: 0 }, accusations })
    const table = tableIn(holding(falsePositiveBlocks(record)), 'False positives')
    assert.equal(table.rows.length, 200)
    assert.equal(table.more, 'and 1,300 more, in record.json')
  })

  test('that are too many for a record are counted, too', () => {
    const accusations = Array.from({ length: 1000 }, () => accusation)
    const record = shownRun({ falsePositives: { suspicions: 5e6, deaths: 0 }, accusations })
    const table = tableIn(holding(falsePositiveBlocks(record)), 'False positives')
    assert.equal(table.more, 'and 4,999,800 more, the first 1,000 in record.json')
  })
})
