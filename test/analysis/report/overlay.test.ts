import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { chartsTogether } from '../../../analysis/report/overlay.ts'
import { sampleRun } from '../../support/sample-run.ts'

const measured = (name: string, seed: number, durationS = 30) => {
  const { probes } = sampleRun({ agents: 4, durationS, seed })
  return { name, probes, durationS }
}

describe('several measurements in one chart', () => {
  test('have a curve each and a table of their statistics', () => {
    const charts = chartsTogether([measured('one', 1), measured('two', 2, 60)])
    assert.deepEqual(
      charts.map(({ id }) => id),
      ['cumulative-together', 'medians-together'],
    )
    for (const { option, table } of charts) {
      const series = option['series'] as readonly { name: string }[]
      assert.deepEqual(
        series.map(({ name }) => name),
        ['one', 'two'],
      )
      assert.deepEqual(
        table.rows.map(([name, count]) => [name, count]),
        [
          ['one', '120'],
          ['two', '240'],
        ],
      )
    }
    assert.match(JSON.stringify(charts[1]?.option['xAxis']), /"max":60,/)
  })

  test('need at least two with RTTs', () => {
    assert.deepEqual(chartsTogether([measured('one', 1)]), [])
    assert.deepEqual(chartsTogether([measured('one', 1), measured('nothing', 1, 0)]), [])
  })

  test('stay distinguishable when they outnumber the colours', () => {
    const many = Array.from({ length: 10 }, (_, index) => measured(`run ${index}`, index + 1))
    const series = chartsTogether(many)[0]?.option['series'] as readonly object[]
    const looks = series.map((one) => {
      const { lineStyle, itemStyle } = one as { lineStyle: object; itemStyle: object }
      return JSON.stringify([lineStyle, itemStyle])
    })
    assert.equal(new Set(looks).size, 10)
  })
})
