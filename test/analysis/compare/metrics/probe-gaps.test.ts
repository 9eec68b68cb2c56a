/** Members with one fixed interval and random phases, whose RTT depends on the gap to the probe before in a known way. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mean, median, sampleStandardDeviation } from 'simple-statistics'
import { gapFactors } from '../../../../analysis/compare/metrics/probe-gaps.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'

const SIDES = ['base', 'candidate']
const INTERVAL_S = 0.1
const byGap = (gapS: number) => 1 + 0.08 * Math.log(gapS / 0.001)

/** `ownRttS` gets the side, and the probe's place in its member's burst. */
function round(seed: number, ownRttS, { blocks = 8, burst = 1, coupling = byGap } = {}) {
  const random = seededRandom(seed)
  const runs = Array.from({ length: blocks }, (_, block) =>
    SIDES.map((side) => ({ side, block, probes: [] })),
  ).flat()
  const members = runs.flatMap((run) =>
    [1, 2, 3, 4].map(() => ({ run, phaseS: INTERVAL_S * random() })),
  )
  members.sort((one, other) => one.phaseS - other.phaseS)
  let lastS = -1
  for (let cycle = 0; cycle < 20; cycle++) {
    for (const { run, phaseS } of members) {
      const sentS = cycle * INTERVAL_S + phaseS
      for (let place = 0; place < burst; place++) {
        const noise = Math.exp(0.1 * (random() - 0.5))
        run.probes.push({
          sentS: sentS + place * 1e-7,
          rttS: ownRttS(run.side, place) * coupling(sentS - lastS) * noise,
        })
      }
      lastS = sentS
    }
  }
  return runs
}

/** The log ratio of each block, as measured and as adjusted. */
function ratiosOf(runs) {
  const factors = gapFactors(runs)
  const medianOf = (run) => median(run.probes.map(({ rttS }) => rttS))
  const ratios = (of) =>
    [...Map.groupBy(runs, ({ block }) => block).values()].map(([base, candidate]) =>
      Math.log(of(candidate) / of(base)),
    )
  return { measured: ratios(medianOf), adjusted: ratios((run) => medianOf(run) / factors.get(run)) }
}

function overRounds(ownRttS, options = {}) {
  const rounds = [1, 2, 3, 4].map((seed) => ratiosOf(round(seed, ownRttS, options)))
  return {
    measured: rounds.flatMap((one) => one.measured),
    adjusted: rounds.flatMap((one) => one.adjusted),
  }
}

for (const factor of [1, 1.08, 5]) {
  test(`a change by a factor of ${factor} keeps its size, and the blocks scatter less than half as much`, () => {
    const { measured, adjusted } = overRounds((side) => (side === 'base' ? 1e-4 : factor * 1e-4))
    assert.ok(Math.abs(mean(adjusted) - Math.log(factor)) < 0.01, String(mean(adjusted)))
    assert.ok(sampleStandardDeviation(adjusted) < sampleStandardDeviation(measured) / 2)
  })
}

test('the later probes of a burst stay as slow as they were', () => {
  const ownRttS = (side, place) => (side === 'candidate' && place > 0 ? 2e-4 : 1e-4)
  const { adjusted } = overRounds(ownRttS, { burst: 3 })
  assert.ok(Math.abs(Math.exp(mean(adjusted)) - 2) < 0.1, String(Math.exp(mean(adjusted))))
})

test('a single block, or too few probes, get no factor', () => {
  assert.equal(gapFactors(round(1, () => 1e-4, { blocks: 1 })).size, 0)
  assert.equal(gapFactors(round(1, () => 1e-4, { blocks: 3 })).size, 0)
})

test('gaps that predict nothing get no factor', () => {
  assert.equal(gapFactors(round(1, () => 1e-4, { coupling: () => 1 })).size, 0)
})
