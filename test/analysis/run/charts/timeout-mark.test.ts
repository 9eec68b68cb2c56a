import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { log } from '../../../../analysis/charts/axes.ts'
import { timeoutMark } from '../../../../analysis/run/charts/timeout-mark.ts'

const mark = (samplesS: number[], timeoutS: number | undefined) =>
  timeoutMark(samplesS, timeoutS, 'xAxis')

type Line = { label: { formatter: string }; data: [{ xAxis: number }] }

describe('the mark of the probe timeout', () => {
  test('is drawn at the timeout when that is among the data', () => {
    const { range, markLine } = mark([1e-3, 0.6], 0.5)
    assert.ok(range.max >= log(0.5))
    assert.deepEqual((markLine as Line).data, [{ xAxis: log(0.5) }])
    assert.equal((markLine as Line).label.formatter, 'probe timeout 500 ms')
  })

  test('points out of the axis when it is beyond the data, and does not stretch it', () => {
    const { range, markLine } = mark([1e-3, 0.1], 0.5)
    assert.ok(range.max < log(0.12))
    assert.deepEqual((markLine as Line).data, [{ xAxis: range.max }])
    assert.equal((markLine as Line).label.formatter, 'probe timeout 500 ms →')
  })

  test('is omitted if the timeout is unknown', () => {
    assert.equal(mark([1e-4], undefined).markLine, undefined)
  })
})
