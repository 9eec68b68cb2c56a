import assert from 'node:assert/strict'
import { test } from 'node:test'
import { roundRow } from '../../../../harness/compare/blocks/round-row.ts'

const timed = (p50: number | null) => ({ detection: [], rtt: { p50, p99: 0.004 } })
const crashed = { detection: [{ firstDeadS: 2, allDeadS: 3 }], parallel: {} }

function cells(base, candidate, { columns = 103, leftMs = 0, mayStopEarly = false } = {}): string {
  const block = { block: 3, first: 'base', base, candidate }
  const { line } = roundRow([block] as never, { finished: 3, planned: 8, leftMs }, mayStopEarly)
  return (line as (columns: number) => { row: string })(columns)
    .row.split(/ {2,}/)
    .slice(1)
    .join('|')
}

test('a row shows both values and their change, and a second metric on a wide terminal', () => {
  assert.equal(cells(timed(0.002), timed(0.003)), '2.00 ms|3.00 ms|+50.0 %')
  assert.equal(
    cells(timed(0.002), timed(0.001), { columns: 104 }),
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

test('a round has one row, with the geometric means of its complete blocks', () => {
  const blocks = [
    { block: 9, base: timed(0.001), candidate: timed(0.002) },
    { block: 10, base: timed(0.004), candidate: timed(0.008) },
    { block: 11, base: timed(1), candidate: undefined },
  ]
  const { line } = roundRow(blocks as never, { finished: 11, planned: 16, leftMs: 0 })
  assert.deepEqual(line(80).row.split(/ {2,}/), ['9–11/16', '2.00 ms', '4.00 ms', '+100.0 %'])
})

test('the change of the median is adjusted for the gaps between probes, as in the verdict', () => {
  const gapFactors = { base: 0.8, candidate: 1.2 }
  const blocks = [{ block: 1, base: timed(0.002), candidate: timed(0.003), gapFactors }]
  const { line } = roundRow(blocks as never, { finished: 1, planned: 8, leftMs: 0 })
  assert.match(line(80).row, /2\.00 ms +3\.00 ms +[+−]0\.0 %$/)
})

test('a row of members without an RTT shows their CPU use', () => {
  const untimed = (perAgent) => ({ detection: [], rtt: null, rttWithheld: 'x', cpu: { perAgent } })
  assert.equal(cells(untimed(0.02), untimed(0.01)), '2.00 %|1.00 %|−50.0 %')
})
