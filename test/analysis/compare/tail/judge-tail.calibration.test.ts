/** The error rates of the tail's verdict, over all looks of a comparison. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sequentialDesign } from '../../../../analysis/compare/metrics/sequential.ts'
import { judgeTail, mayHideRise } from '../../../../analysis/compare/tail/judge-tail.ts'
import { modelPairs } from '../../../support/tail-runs.ts'

const { looks, alpha } = sequentialDesign(32, 8)
const MACHINES = {
  idle: {},
  busy: { noise: 0.03, spread: 1.3 },
  bursty: { noise: 0.01, spread: 4 },
}

/** The tail at each look, up to the one at which `goesOn` ends the comparison. */
function comparisons(base, candidate, count, goesOn) {
  return Array.from({ length: count }, (_, seed) => {
    const pairs = modelPairs(base, candidate, 32, seed + 1)
    const tails = []
    for (const seen of looks.map((blocks) => pairs.slice(0, blocks))) {
      tails.push(judgeTail(seen, alpha))
      if (!goesOn(tails.at(-1), seen)) break
    }
    return tails
  })
}

const isOpen = (tail, pairs) =>
  tail.verdict !== 'regression' && (tail.looksWorse || mayHideRise(pairs))

for (const [name, machine] of Object.entries(MACHINES)) {
  test(`${name}: at most 1.5 % of no-ops claim a change, and 8 % look worse at first`, (t) => {
    const all = comparisons(machine, machine, 400, () => true)
    const claims = all.filter((tails) =>
      tails.some(({ verdict }) => /regression|improvement/.test(verdict)),
    )
    const hints = all.filter(([first]) => first.looksWorse)
    t.diagnostic(`${claims.length} claims and ${hints.length} hints in 400`)
    assert.ok(claims.length <= 6 && hints.length <= 32, `${claims.length}, ${hints.length}`)
  })
}

for (const [name, machine, foundMin] of [
  ['idle', MACHINES.idle, 98],
  ['busy', MACHINES.busy, 95],
  ['collecting garbage', { noise: 0.06, spread: 1.2 }, 80],
]) {
  test(`${name}: 1 ms in 2 % of the probes is found, if only a hint prolongs the measurement`, (t) => {
    const all = comparisons(machine, { ...machine, share: 0.02 }, 100, isOpen)
    const found = all.filter((tails) => tails.at(-1).verdict === 'regression')
    t.diagnostic(`${found.length} of 100`)
    assert.ok(found.length >= foundMin, `${found.length}`)
  })
}
