import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  otherRequestFindings,
  unjudgedRequests,
} from '../../../../analysis/compare/judgement/other-requests.ts'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'

/** Each side is given as the RTTs of its other kinds of request. */
function codesFor(base, candidate, primary = 'rtt.p50', { rttAssumptions, tailRatio = 1 } = {}) {
  const sideOf = ([slowest = null]) => ({
    label: 'side',
    runs: Array.from({ length: 8 }, (_, block) => ({
      id: `run-${block}`,
      block,
      bareRttP50S: null,
      values: { [primary]: 1, 'otherRequests.p50': slowest },
    })),
  })
  const comparison = compareSides(sideOf(base), sideOf(candidate), {
    primary: [primary],
    margin: 0.05,
    design: 'interleaved',
    normalizeBy: 'none',
    seed: 1,
  })
  const runsOf = (kinds, ratio) =>
    Array(8).fill({
      rttAssumptions,
      otherRequests: kinds.map((p50) => ({ p50, tail: { p95: ratio * p50 } })),
    })
  const runs = { base: runsOf(base, 1), candidate: runsOf(candidate, tailRatio) }
  return otherRequestFindings(comparison, runs).map(({ code }) => code)
}

test('a kind of request that no metric has judged is a finding', () => {
  assert.deepEqual(codesFor([], [5]), ['requests-unjudged'])
  assert.deepEqual(codesFor([9, 1], [9, 5]), ['requests-unjudged'])
})

test('unpaired messages that could be the probes are a finding', () => {
  assert.deepEqual(codesFor([], [], 'rtt.p50', { rttAssumptions: ['probe', 'gossip'] }), [
    'requests-unjudged',
  ])
})

test('a much longer tail of another kind is a finding, although its median is unchanged', () => {
  const codes = [1.5, 10].map((tailRatio) => codesFor([5], [5], 'rtt.p50', { tailRatio }))
  assert.deepEqual(codes, [[], ['requests-unjudged']])
})

test('there is no finding if every kind was judged, or if the question is not about RTT', () => {
  assert.deepEqual(
    [codesFor([], []), codesFor([5], [5]), codesFor([], [5], 'cpu.perAgent')],
    [[], [], []],
  )
})

test('a single leftover request in any run is a finding', () => {
  const counts = [{}, { leftoverRequests: { count: 1, max: 0.0005 } }].map(
    (run) => unjudgedRequests([...Array(9).fill({}), run]).length,
  )
  assert.deepEqual(counts, [0, 1])
})
