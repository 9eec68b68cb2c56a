import assert from 'node:assert/strict'
import { test } from 'node:test'
import { blockRow } from '../../../../harness/compare/blocks/block-row.ts'

const timed = (p50: number | null) => ({ detection: [], rtt: { p50, p99: 0.004 } })
const crashed = { detection: [{ firstDeadS: 2, allDeadS: 3 }], parallel: {} }

function cells(base, candidate, { columns = 111, leftMs = 0, mayStopEarly = false } = {}): string {
  const block = { block: 3, first: 'base', base, candidate }
  const { line } = blockRow(block as never, { finished: 3, planned: 8, leftMs }, mayStopEarly)
  return (line as (columns: number) => { row: string })(columns)
    .row.split(/ {2,}/)
    .slice(2)
    .join('|')
}

test('a row shows both values and their change, and a second metric on a wide terminal', () => {
  assert.equal(cells(timed(0.002), timed(0.003)), '2.00 ms|3.00 ms|+50.0 %')
  assert.equal(
    cells(timed(0.002), timed(0.001), { columns: 112 }),
    '2.00 ms|1.00 ms|−50.0 %|4.00 ms|4.00 ms|+0.0 %',
  )
  assert.doesNotMatch(cells(timed(0.002), timed(null)), /%/)
})

test('a row shows detection times after crashes, and no RTT of parallel runs', () => {
  assert.equal(cells(crashed, crashed), '2.00 s|2.00 s|+0.0 %')
  const parallel = { ...timed(0.002), parallel: {} }
  assert.doesNotMatch(cells(parallel, parallel), /ms/)
})

test('a row says if its block is incomplete, and how long the rest takes at most', () => {
  assert.equal(cells(timed(1), undefined, { leftMs: 9000 }), 'incomplete|9 s')
  assert.equal(cells(undefined, timed(1), { leftMs: 9000, mayStopEarly: true }), 'incomplete|≤ 9 s')
})
