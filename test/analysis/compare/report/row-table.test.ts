import assert from 'node:assert/strict'
import { test } from 'node:test'
import { runValues } from '../../../../analysis/compare/judgement/run-values.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import { rowTable } from '../../../../analysis/compare/report/row-table.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'

/** The number of rows for a candidate whose median and p90 are these multiples of the base's. */
function rowCount(median: number, p90: number): number | undefined {
  const sideOf = (label: string, factors: readonly [number, number], noise: number) => ({
    label,
    runs: Array.from({ length: 16 }, (_, block) => {
      const level = 1e-4 * (1 + noise * Math.sin(block))
      return {
        ...runValues(FLAWLESS, { block, order: 'first' }),
        values: { 'rtt.p50': level * factors[0], 'rtt.p90': 2 * level * factors[1] },
      }
    }),
  })
  const comparison = compareSides(
    sideOf('base', [1, 1], 0),
    sideOf('candidate', [median, p90], 0.01),
    {
      margin: 0.05,
      primary: ['rtt.p50'],
      normalizeBy: 'none',
      design: 'interleaved',
      seed: 1,
    },
  )
  return rowTable(comparison)?.rows.length
}

test('a percentile has a row only if the median does not show its change', () => {
  assert.deepEqual([rowCount(2, 2), rowCount(1, 2), rowCount(0.5, 2)], [1, 2, 2])
})

test('CPU use is shown as a percentage of a core', () => {
  const sideOf = (label: string, cores: number) => ({
    label,
    runs: Array.from({ length: 8 }, (_, block) => ({
      ...runValues(FLAWLESS, { block, order: 'first' }),
      values: { 'cpu.perAgent': cores },
    })),
  })
  const comparison = compareSides(sideOf('base', 0.0012), sideOf('candidate', 0.0036), {
    margin: 0.05,
    primary: ['cpu.perAgent'],
    normalizeBy: 'none',
    design: 'interleaved',
    seed: 1,
  })
  assert.match(JSON.stringify(rowTable(comparison)?.rows), /0\.12\s%.*0\.36\s%/)
})
