import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ChartOption } from '../../../analysis/charts/chart.ts'
import { gridFor } from '../../../analysis/charts/fit-width.ts'

const legend = {
  data: ['one probe', 'p50', 'timed out', 'slowest (listed below)'].map((name) => ({ name })),
}

test('a legend that needs more lines moves the plot down, and no other does', () => {
  const topAt = (widthPx: number, shown: ChartOption = legend) => {
    return (gridFor({ legend: shown, grid: { top: 40, left: 4 } }, widthPx) as { top: number }).top
  }
  assert.equal(topAt(1000), 40)
  assert.ok(topAt(300) > 40)
  assert.ok(topAt(120) > topAt(300))
  assert.equal(topAt(120, { ...legend, show: false }), 40)
  assert.deepEqual(gridFor({ legend, grid: [{ top: 1 }, { top: 2 }] }, 120), [
    { top: 1 },
    { top: 2 },
  ])
})
