import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { headlineNumbers } from '../../../../analysis/run/report/headline-numbers.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { shownRun } from '../../../support/shown-run.ts'
import { untold } from '../../../support/untold-record.ts'

describe('the headline of a run', () => {
  const { record } = sampleRun({ agents: 5, durationS: 60, crashes: 4 })

  test('has detection times with their predictions, and false positives', () => {
    const numbers = headlineNumbers(record)
    assert.deepEqual(
      numbers.map(({ label }) => label),
      [
        'First suspicion time',
        'First detection time',
        'Full detection time',
        'False suspicions',
        'False deaths',
      ],
    )
    for (const { value, note } of numbers.slice(0, 2)) {
      assert.match(value, /^\d[\d.]* s$/)
      assert.match(note, /^95 % CI .* … .*; expected \d[\d.]* s$/)
    }
  })

  test('has RTT if no member crashed', () => {
    assert.equal(headlineNumbers(shownRun())[0]?.label, 'Samples (n)')
  })

  test('says how many crashes were missed', () => {
    const [first, ...others] = record.detection
    assert.ok(first !== undefined)
    const missed = { ...first, allDeadS: null }
    const [, dead, all] = headlineNumbers({ ...record, detection: [missed, ...others] })
    assert.equal(dead?.alarming, false)
    assert.equal(all?.alarming, true)
    assert.match(all?.note ?? '', /^1 of 4 crashes missed; 95 % CI /)
    const none = headlineNumbers({ ...record, detection: [missed] })[2]
    assert.deepEqual([none?.value, none?.alarming], ['never', true])
  })

  test('has no theory for a member whose settings are not known', () => {
    const [suspected] = headlineNumbers(untold(record))
    assert.doesNotMatch(suspected?.note ?? '', /expected/)
  })
})

test('detection times are unknown when members report no membership', () => {
  const { record } = sampleRun({ agents: 4, durationS: 60, crashes: 2 })
  const unseen = { firstSuspectS: null, firstDeadS: null, allDeadS: null, detectedBy: 0 }
  const numbers = headlineNumbers({
    ...record,
    falsePositives: { suspicions: null, deaths: null },
    detection: record.detection.map((crash) => ({ ...crash, ...unseen })),
  })
  assert.deepEqual(
    numbers.map(({ value }) => value),
    Array(5).fill('unknown'),
  )
})
