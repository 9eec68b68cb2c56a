import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { allCharts } from '../../../analysis/documents/document.ts'
import { formatDuration } from '../../../analysis/formatting/format.ts'
import { visualizationDocument, visualize } from '../../../analysis/report/visualization.ts'
import { partIds, partIn, rowsIn, saidIn } from '../../support/in-document.ts'
import { sampleRun } from '../../support/sample-run.ts'

function measurements(name: string, agents: number) {
  const { probes, changes } = sampleRun({ agents, durationS: 30 })
  const notes = ['from a log']
  return { name, probes, changes, durationS: 30, probeTimeoutS: 0.5, faults: [], notes }
}

describe('a visualization', () => {
  test('has percentiles and charts of what was measured', () => {
    const { rtt, charts } = visualize(measurements('one', 4))
    assert.equal(rtt.count, 120)
    assert.notEqual(rtt.p95, null)
    assert.deepEqual(
      charts.map(({ id }) => id),
      [
        'rtt-over-time',
        'rtt-distribution',
        'rtt-cumulative',
        'rtt-tail',
        'rolling-jitter',
        'member-views',
      ],
    )
  })

  test('of several measurements is one document in which no two parts share a name', () => {
    const both = [measurements('<one>', 4), measurements('two', 5)].map(visualize)
    const document = visualizationDocument(both)
    assert.equal(document.title, '2 inputs')
    const charts = allCharts(document.blocks).map(({ id }) => id)
    assert.equal(charts.length, 14)
    assert.equal(new Set([...charts, ...partIds(document)]).size, 17)
    const [together, first = ''] = partIds(document)
    assert.equal(together, 'together')
    assert.equal(partIn(document, first).title, '<one>')
    assert.equal(saidIn(partIn(document, first)), 'from a log')
    assert.equal(rowsIn(document, 'RTT and scheduling lag')[0]?.[1], '120')
  })

  test('shows a percentile without an interval as rough, in the chart as in the table', () => {
    const inputs = [measurements('one', 4), measurements('two', 5)]
    // Of 120 samples, the p99 is the second largest.
    const [, p99S] = Array.from(inputs[0].probes.answerS).sort((a, b) => b - a)
    const document = visualizationDocument(inputs.map(visualize))
    const inTable = rowsIn(document, 'RTT and scheduling lag').find(([name]) => name === 'p99')
    const inChart = rowsIn(document, 'Statistics by input')[0]
    assert.deepEqual([inTable?.[1], inChart?.[4]], Array(2).fill(`~${formatDuration(p99S)}`))
  })

  test('of one measurement has its name, and a column for the lag only if that is known', () => {
    const one = measurements('one', 4)
    const logged = { ...one, probes: { ...one.probes, intendedAtS: one.probes.sentAtS } }
    const documents = [one, logged].map((each) => visualizationDocument([visualize(each)]))
    assert.equal(documents[0].title, 'one')
    assert.deepEqual(
      documents.map((each) => rowsIn(each, 'RTT and scheduling lag')[0].length),
      [4, 3],
    )
  })

  test('says when there is no data', () => {
    const { probes } = sampleRun({ agents: 2, durationS: 0 })
    const empty = { ...measurements('empty', 2), probes, changes: [], durationS: 0 }
    assert.match(saidIn(visualizationDocument([visualize(empty)])), /No answered probe was found/)
  })
})
