import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { bareRttText } from '../../../../analysis/run/report/bare-rtt-text.ts'
import { shownRun } from '../../../support/shown-run.ts'

const side = (p50: number | null) => ({ ...shownRun().rtt, p50 })
const bareRtt = { gapS: 0.05, before: side(0.0002), after: side(0.0003) }

describe('the baseline RTT', () => {
  const figuresIn = (baseline) =>
    bareRttText(shownRun({ bareRtt: baseline }))?.match(/[\d.]+ (?:ms|µs|×)/g)

  test('is shown with its interval, and not as a ratio', () => {
    assert.deepEqual(figuresIn(bareRtt), ['50 ms', '200 µs', '300 µs'])
  })

  test('has no value if it was not measured', () => {
    assert.deepEqual(figuresIn({ ...bareRtt, after: null }), ['50 ms', '200 µs'])
    assert.equal(figuresIn(null), undefined)
  })
})
