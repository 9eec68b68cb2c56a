import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeTail } from '../../../../analysis/compare/tail/judge-tail.ts'
import { outweighsMedian, tailRows } from '../../../../analysis/compare/tail/tail-row.ts'
import { CycleFigures } from '../../../../analysis/metrics/latency/cycle-figures.ts'
import { FLAWLESS } from '../../../support/flawed-runs.ts'
import { modelPairs } from '../../../support/tail-runs.ts'

for (const [share, delayS] of [
  [0.02, 1e-3],
  [0.05, 3e-4],
  [0.005, 0.02],
  [0.2, 3e-3],
]) {
  test(`a delay of ${delayS} s in a share of ${share} is found with its size, in either direction`, () => {
    const worse = judgeTail(modelPairs({}, { share, delayS }, 16))
    const better = judgeTail(modelPairs({ share, delayS }, {}, 16))
    assert.deepEqual([worse.verdict, better.verdict], ['regression', 'improvement'])
    assert.ok(worse.interval[0] < share && share < worse.interval[1])
    for (const tail of [worse, better]) assert.ok(Math.abs(tail.delayS / delayS - 1) < 0.12)
  })
}

test('as many slow probes as before are a regression if they take much longer', () => {
  const pairs = modelPairs({ share: 0.03 }, { share: 0.03, delayS: 5e-3 })
  assert.equal(judgeTail(pairs).verdict, 'regression')
})

test('a better median with the same slow probes is not a regression', () => {
  const faster = { medianS: 1e-4, share: 0.1, delayS: 4e-4 }
  assert.equal(judgeTail(modelPairs({ medianS: 5e-4 }, faster)).delayS, null)
})

test('one disturbed cluster is neither a regression nor a hint of one', () => {
  const tail = judgeTail([...modelPairs({}, {}, 7), ...modelPairs({}, { share: 0.3 }, 1)])
  assert.deepEqual([tail.verdict, tail.looksWorse], ['inconclusive', false])
})

/** A run of 400 probes, of which `slow` spend 1 ms more in the segment at this index. */
function runWith(slow: number, segment = 2) {
  const figures = new CycleFigures()
  for (let probe = 0; probe < 400; probe += 1) {
    const delayS = probe < slow ? 1e-3 : 0
    const cycle = { agent: 'a', target: 'b', intendedAtS: 0, sentAtS: 0, outcome: 'acked' }
    const number = figures.take({ ...cycle, answerS: 120e-6 + delayS })
    figures.takeSplit(
      number,
      'a',
      Array(6)
        .fill(20e-6)
        .with(segment, 20e-6 + delayS),
    )
  }
  return { ...FLAWLESS, rtt: { ...figures.rtt, segments: null, tail: figures.tail } }
}

const rowOf = (base, candidate, count = 8, design = 'interleaved') =>
  tailRows(
    { base: Array(count).fill(base), candidate: Array(count).fill(candidate) },
    { design },
  )[0]

test('the row has both shares, the delay, its segment and the p99', () => {
  const { verdict, base, candidate, clause } = rowOf(runWith(0), runWith(8))
  assert.deepEqual([verdict, base, candidate], ['regression', 0, 0.02])
  assert.match(clause, /^2 % .* 1 ms longer in the peer handling \(p99 120 µs → 1.1 ms\)$/)
  assert.match(rowOf(runWith(0), runWith(3, 4)).clause, /^0.75 % .* prober wake-up$/)
})

test('a handful of slow probes is only a hint, even if every block has as many', () => {
  const { verdict, looksWorse } = rowOf(runWith(1), runWith(3), 6)
  assert.deepEqual([verdict, looksWorse], ['inconclusive', true])
})

test('without any slow probe, the number of probes bounds the change', () => {
  const { verdict, interval } = rowOf(runWith(0), runWith(0))
  assert.equal(verdict, 'equivalent')
  assert.ok(interval[1] > 3 / 3200)
})

test('there is no row for three blocks, unpaired runs, or records without a tail', () => {
  assert.equal(rowOf(runWith(0), runWith(8), 3), undefined)
  assert.equal(rowOf(runWith(0), runWith(8), 8, 'recorded'), undefined)
  assert.equal(rowOf(FLAWLESS, runWith(8)), undefined)
})

test('slow probes outweigh a slower median only if they add more time', () => {
  const median = { metric: 'rtt.p50', verdict: 'regression', unit: 'seconds', baseLevel: 84e-6 }
  const tail = { verdict: 'regression', change: 0.02, delayS: 4e-3 }
  const outweighs = (candidateLevel) =>
    outweighsMedian({ tail, metrics: [{ ...median, candidateLevel }] })
  assert.deepEqual([89e-6, 400e-6].map(outweighs), [true, false])
})
