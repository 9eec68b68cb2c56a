import assert from 'node:assert/strict'
import { test } from 'node:test'
import { clusterSizes } from '../../../../analysis/metrics/views/cluster-sizes.ts'

const sees = (agent: string, member: string, fromS: number, toS: number) => ({
  agent,
  member,
  fromS,
  toS,
  status: 'alive' as const,
  incarnation: 0,
})

test('a member counts itself and those that it sees alive, for as long as it runs', () => {
  const sizes = clusterSizes(
    [sees('a', 'b', 0, 10), sees('b', 'a', 0, 5), sees('c', 'a', 0, 10), sees('c', 'b', 0, 10)],
    ['a', 'b', 'c'],
    [{ kind: 'crash', member: 'c', fromS: 8, toS: Number.POSITIVE_INFINITY }],
    { endS: 10, steps: 10 },
  )
  const at = (atS: number) => sizes.find((size) => size.atS === atS)
  assert.deepEqual(at(2), { atS: 2, least: 2, median: 2, most: 3 })
  assert.deepEqual(at(6), { atS: 6, least: 1, median: 2, most: 3 })
  assert.deepEqual(at(9), { atS: 9, least: 1, median: 2, most: 2 })
})

test('a restarted member counts again once it sees a peer', () => {
  const sizes = clusterSizes(
    [sees('a', 'b', 0, 10), sees('b', 'a', 0, 2), sees('b', 'a', 7, 10)],
    ['a', 'b'],
    [{ kind: 'crash', member: 'b', fromS: 2, toS: 4 }],
    { endS: 10, steps: 10 },
  )
  assert.deepEqual(
    sizes.map(({ least }) => least),
    Array.from({ length: 11 }, () => 2),
  )
})
