/** The error rates of the tail's verdict, over all looks of a comparison. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sequentialDesign } from '../../../../analysis/compare/metrics/sequential.ts'
import { judgeTail, mayHideRise } from '../../../../analysis/compare/tail/judge-tail.ts'
import { calibrate, shareOf } from '../../../support/calibration.ts'
import { modelPairs } from '../../../support/tail-runs.ts'

const { looks, alpha } = sequentialDesign(32, 8)
const MACHINES = {
  idle: {},
  busy: { noise: 0.03, spread: 1.3 },
  bursty: { noise: 0.01, spread: 4 },
}

/** The tail at each look, up to the one at which `goesOn` ends the comparison. */
function tailsOf(base, candidate, seed, goesOn) {
  const pairs = modelPairs(base, candidate, 32, seed)
  const tails = []
  for (const seen of looks.map((blocks) => pairs.slice(0, blocks))) {
    const { verdict, looksWorse, interval } = judgeTail(seen, alpha)
    tails.push({ verdict, looksWorse, interval })
    if (!goesOn(tails.at(-1), seen)) break
  }
  return tails
}

const isOpen = (tail, pairs) =>
  tail.verdict !== 'regression' && (tail.looksWorse || mayHideRise(pairs))

for (const [name, pin] of [
  ['idle', 'e1d253e9'],
  ['busy', 'd2889695'],
  ['bursty', '85e97a71'],
]) {
  test(`${name}: at most 1.5 % of no-ops claim a change, and 8 % look worse at first`, () =>
    calibrate({
      trials: 400,
      trial: (at) => tailsOf(MACHINES[name], MACHINES[name], at + 1, () => true),
      judge(all) {
        const claims = shareOf('claim a change', all, (tails) =>
          tails.some(({ verdict }) => /regression|improvement/.test(verdict)),
        )
        const hints = shareOf('look worse at first', all, ([first]) => first.looksWorse)
        assert.ok(claims <= 0.015 && hints <= 0.08, `${claims} and ${hints}`)
      },
      pin,
    }))
}

for (const [name, machine, foundMin, pin] of [
  ['idle', MACHINES.idle, 0.98, '5e261ab2'],
  ['busy', MACHINES.busy, 0.95, 'a25f45ce'],
  ['collecting garbage', { noise: 0.06, spread: 1.2 }, 0.8, '266533ae'],
]) {
  test(`${name}: 1 ms in 2 % of the probes is found, if only a hint prolongs the measurement`, () =>
    calibrate({
      trials: 100,
      trial: (at) => tailsOf(machine, { ...machine, share: 0.02 }, at + 1, isOpen),
      judge(all) {
        const found = shareOf(
          'find the delay',
          all,
          (tails) => tails.at(-1).verdict === 'regression',
        )
        assert.ok(found >= foundMin, String(found))
      },
      pin,
    }))
}
