/** The ends and the order of the series in another tool's suite. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sampleHistory, withOrigins } from '../../../analysis/history/build-history.ts'
import type { History } from '../../../analysis/history/history.ts'
import { inOrder } from '../../../analysis/history/history-headline.ts'
import { plainQuantity } from '../../../analysis/records/quantity.ts'

const level = (value: number, length: number): number[] =>
  Array.from({ length }, (_, at) => value + (at % 3) - 1)

function suiteOf(series: Record<string, (number | null)[]>): History {
  const runs = Array.from({ length: 24 }, (_, at) => ({
    id: `#${at}`,
    values: Object.fromEntries(
      Object.entries(series).map(([id, values]) => [id, values[at] ?? null]),
    ),
  }))
  return withOrigins(
    sampleHistory(
      { label: '', runs },
      Object.keys(series).map((id) => plainQuantity(id)),
      '',
      undefined,
    ),
    runs.map((_, at) => ({ position: at + 1, run: `v${at}` })),
  )
}

test('two first values that agree are a level, and two that differ are outliers', () => {
  const { series } = suiteOf({ a: [400, 404, ...level(100, 22)], b: [900, 200, ...level(100, 22)] })
  assert.deepEqual(
    series.map(({ overall }) => Math.round(overall?.before ?? 0)),
    [402, 100],
  )
})

test('the latest level is not averaged with the one before it', () => {
  const {
    series: [a],
  } = suiteOf({ a: [...level(200, 14), ...level(100, 5), ...level(97, 5)], b: level(100, 24) })
  assert.equal(Math.round(a?.overall?.after ?? 0), 97)
})

test('a changed series that missed the last run comes before unchanged and new ones', () => {
  const history = suiteOf({
    added: [...new Array(23).fill(null), 5],
    same: level(100, 24),
    missed: [...level(100, 12), ...level(200, 11)],
  })
  assert.deepEqual(
    inOrder(history).map(({ id }) => id),
    ['missed', 'same', 'added'],
  )
})
