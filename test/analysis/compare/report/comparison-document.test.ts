import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { comparisonDocument } from '../../../../analysis/compare/report/comparison-document.ts'
import { allCharts } from '../../../../analysis/documents/document.ts'
import { diffSummaries } from '../../../../analysis/syscalls/metrics/diff.ts'
import {
  blocksIn,
  outlineOf,
  partIds,
  partIn,
  rowsIn,
  saidIn,
} from '../../../support/in-document.ts'
import { sampleCapture } from '../../../support/sample-capture.ts'
import { sampleView } from '../../../support/sample-comparison.ts'

describe('the document of a comparison', () => {
  const document = comparisonDocument(sampleView({ change: 0.2 }))

  test('says what was compared, and the verdict', () => {
    assert.equal(document.title, 'main (aaaaaaaa) → HEAD (bbbbbbbb) · timed')
    assert.equal(document.verdict?.tone, 'bad')
    assert.equal(document.verdict?.word, 'Regression')
    assert.match(document.verdict?.text ?? '', /^RTT p50 is 18\.7 % slower \(124 µs → 148 µs\)$/)
    assert.deepEqual(document.about, [
      'base: what there was',
      'candidate: what came of it',
      '10 blocks',
      'margin ±5 %',
    ])
  })

  test('has the table first, and then details', () => {
    assert.deepEqual(outlineOf(document), [
      'table',
      'judged',
      'limits',
      'metrics',
      'runs',
      'distributions',
      'segments',
    ])
    assert.match(
      rowsIn(document, 'Primary metrics').join(),
      /^RTT p50,\d+ µs,\d+ µs,\+[\d.]+ %,.*,regression,0\.002/,
    )
    assert.match(rowsIn(partIn(document, 'metrics'), 'Other metrics').join(), /^RTT p99,/)
    assert.match(saidIn(partIn(document, 'segments')), /“peer handling”/)
  })

  test('shows system calls and captures where both sides have some', () => {
    const diff = diffSummaries(sampleCapture().report, sampleCapture({ cycles: 80 }).report)
    assert.ok(diff !== undefined)
    const tools = { a: 'strace', b: 'strace' }
    const whole = comparisonDocument({
      ...sampleView({ change: 0 }),
      syscalls: { diff, tools, names: { a: 'one', b: 'other' } },
      captures: [{ path: '../x/flamegraph.html', label: 'base: flamegraph' }],
    })
    assert.deepEqual(partIds(whole).slice(-2), ['system-calls', 'captures'])
    assert.equal(rowsIn(whole, 'System calls in A and B').length, 3)
    assert.equal(blocksIn(whole, 'links')[0]?.links[0]?.label, 'base: flamegraph')
  })

  test('leaves out what was not recorded', () => {
    const view = sampleView({ change: 0.2 })
    const bare = comparisonDocument({
      ...view,
      rtts: undefined,
      shift: undefined,
      segments: undefined,
    })
    assert.deepEqual(partIds(bare), ['judged', 'limits', 'metrics', 'runs'])
  })

  test('gives each part and chart a unique id', () => {
    const names = [...partIds(document), ...allCharts(document.blocks).map(({ id }) => id)]
    assert.equal(new Set(names).size, names.length)
  })

  test("reports the machine's noise floor", () => {
    const noise = 'Two runs of one build differ by 3 %.'
    assert.match(saidIn(comparisonDocument(sampleView({ change: 0 }), noise)), /differ by 3 %/)
  })
})
