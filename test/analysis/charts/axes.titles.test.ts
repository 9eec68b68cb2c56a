import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import type { Chart, ChartOption } from '../../../analysis/charts/chart.ts'
import { comparisonDocument } from '../../../analysis/compare/report/comparison-document.ts'
import { allCharts } from '../../../analysis/documents/document.ts'
import { historyDocument } from '../../../analysis/history/history-document.ts'
import { chartsTogether } from '../../../analysis/report/overlay.ts'
import { decidedSurvey } from '../../../analysis/sweep/report/sweep-document.ts'
import { syscallDocument } from '../../../analysis/syscalls/report/syscall-document.ts'
import { sampleCapture } from '../../support/sample-capture.ts'
import { sampleView } from '../../support/sample-comparison.ts'
import { steppedHistory } from '../../support/sample-history.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { samplePoint } from '../../support/sample-survey.ts'
import { runDocument } from '../../support/whole-run-document.ts'

const run = sampleRun({ agents: 8, durationS: 60, crashes: 4 })
const points = ['2s', '4s'].map((suspicion) =>
  samplePoint({ side: 'a', knownAfterS: [4, 4.1, 4.2], seen: 7, settings: { suspicion } }),
)

const CHARTS: Readonly<Record<string, () => readonly Chart[]>> = {
  run: () => allCharts(runDocument(run.record, run).blocks),
  comparison: () => allCharts(comparisonDocument(sampleView({ change: 0.12 })).blocks),
  history: () => allCharts(historyDocument(steppedHistory()).blocks),
  sweep: () =>
    allCharts(decidedSurvey({ command: 'compare', id: 'sweep', points }).document.blocks),
  trace: () => allCharts(syscallDocument(sampleCapture()).blocks),
  overlay: () =>
    chartsTogether(['a', 'b'].map((name) => ({ name, probes: run.probes, durationS: 60 }))),
}

function axesOf(option: ChartOption): ChartOption[] {
  return [option['xAxis'], option['yAxis']].flat() as ChartOption[]
}

describe('axis titles', () => {
  test('are assigned to panels in order', () => {
    const [resources] = CHARTS['run']().filter(({ id }) => id === 'resources')
    assert.deepEqual(
      axesOf(resources.option).map((axis) => axis['name']),
      ['', 'Process', 'CPU (of a core)', 'Memory (RSS)'],
    )
  })

  for (const [report, chartsOf] of Object.entries(CHARTS)) {
    test(`are on every numeric axis of the ${report} charts`, () => {
      const charts = chartsOf()
      assert.notEqual(charts.length, 0)
      const untitled = charts.filter(({ option }) =>
        axesOf(option).some((axis) => axis['type'] !== 'category' && !axis['name']),
      )
      assert.deepEqual(
        untitled.map(({ id }) => id),
        [],
      )
    })
  }
})
