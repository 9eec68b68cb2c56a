/** The error rates of the tail's verdict, over all looks of a comparison. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sequentialDesign } from '../../../../analysis/compare/metrics/sequential.ts'
import { judgeTail } from '../../../../analysis/compare/tail/judge-tail.ts'
import { modelPairs } from '../../../support/tail-runs.ts'

const { looks, alpha } = sequentialDesign(32, 8)
const MACHINES = {
  idle: {},
  busy: { noise: 0.03, spread: 1.3 },
  bursty: { noise: 0.01, spread: 4 },
}

function comparisons(base, candidate, count) {
  return Array.from({ length: count }, (_, seed) => {
    const pairs = modelPairs(base, candidate, 32, seed + 1)
    return looks.map((blocks) => judgeTail(pairs.slice(0, blocks), alpha))
  })
}

for (const [name, machine] of Object.entries(MACHINES)) {
  test(`${name}: at most 1.5 % of no-ops claim a change, and 8 % get more time`, (t) => {
    const all = comparisons(machine, machine, 400)
    const claims = all.filter((tails) =>
      tails.some(({ verdict }) => /regression|improvement/.test(verdict)),
    )
    const hints = all.filter(([first]) => first.looksWorse)
    t.diagnostic(`${claims.length} claims and ${hints.length} hints in 400`)
    assert.ok(claims.length <= 6 && hints.length <= 32, `${claims.length}, ${hints.length}`)
  })
}

for (const [name, foundMin] of [
  ['idle', 98],
  ['busy', 85],
]) {
  test(`${name}: 1 ms in 2 % of the probes is found, if only a hint prolongs the measurement`, (t) => {
    const all = comparisons(MACHINES[name], { ...MACHINES[name], share: 0.02 }, 100)
    const found = all.filter(
      (tails) => tails.find((one) => !one.looksWorse)?.verdict === 'regression',
    )
    t.diagnostic(`${found.length} of 100`)
    assert.ok(found.length >= foundMin, `${found.length}`)
  })
}
