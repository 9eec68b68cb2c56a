/** The error rates of the stopping rule and the judgement together, for the most blocks that the default budget plans. */
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { withDecision } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { METRICS } from '../../../../analysis/metrics/catalogue.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { planWithin } from '../../../../harness/compare/blocks/stopping.ts'
import { calibrate, shareOf } from '../../../support/calibration.ts'
import { figuresOf, noisy } from '../../../support/compared-texts.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { afterRound } from '../../../support/stopping.ts'

const TRIALS = 100
const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const CRITERIA = { margin: 0.05, normalizeBy: 'none' }
const SET = {
  ...planWithin(undefined, 1000, 'growing', 8),
  options: { isSized: true, scenario: 'steady' },
  criteria: CRITERIA,
}

// The other metrics are equal on both sides, and testing them would take most of the time.
const CATALOGUE = [...METRICS]
before(() =>
  METRICS.splice(0, Infinity, ...CATALOGUE.filter(({ id }) => /^rtt\.p(50|99)$/.test(id))),
)
after(() => METRICS.splice(0, Infinity, ...CATALOGUE))

/** The p99 has a noise of 30 %, and three tenths of the slowdown. */
async function simulate(slowdown: number, noise: number, random: () => number) {
  const run = (p50: number, p99: number) => ({
    ...SAMPLE,
    warnings: [],
    rtt: { ...SAMPLE.rtt, count: 800, tail: undefined, p50: 3e-4 * p50, p99: 1e-3 * p99 },
  })
  const p99s = noisy(1 + 0.3 * slowdown, SET.planned, 0.3, random)
  const all = noisy(1 + slowdown, SET.planned, noise, random).map((p50, at) => ({
    block: at + 1,
    first: at % 2 ? 'base' : 'candidate',
    problems: [],
    base: run(1, 1),
    candidate: run(p50, p99s[at]),
  }))
  for (const look of [4, ...SET.sequential.looks]) {
    const blocks = all.slice(0, look)
    const none = countFailures(blocks.map(() => null))
    const failures = { base: none, candidate: none }
    const { answer, stopped } = await afterRound(SET, { blocks, failures })
    if (stopped) return withDecision(answer)
  }
  assert.fail('the last look did not end the comparison')
}

function trialsOf(slowdown: number, noise: number) {
  const random = seededRandom(1)
  return {
    trials: TRIALS,
    trial: async () => figuresOf(await simulate(slowdown, noise, random)),
  }
}

for (const [noise, slowdownPin, noOpPin] of [
  [0.03, '1f1a4cf7', 'ba657802'],
  [0.07, 'af099b2f', '01f31965'],
  [0.12, 'f2669845', '375b0373'],
] as const) {
  test(`at a noise of ${noise}, the gate and the verdict catch 97 % of slowdowns of 8 %`, () =>
    calibrate({
      ...trialsOf(0.08, noise),
      judge(results) {
        const failed = shareOf('fail the gate', results, ({ exitCode }) => exitCode === 99)
        const caught = shareOf(
          'are regressions',
          results,
          ({ verdict }) => verdict === 'regression',
        )
        assert.ok(Math.min(failed, caught) >= 0.97, `${failed} and ${caught}`)
      },
      pin: slowdownPin,
    }))

  test(`at a noise of ${noise}, at most 5 % of no-ops claim a change, and most are equivalent`, () =>
    calibrate({
      ...trialsOf(0, noise),
      judge(results) {
        const claims = shareOf('claim a change', results, ({ verdict }) =>
          /regression|improvement/.test(verdict),
        )
        const equivalent = shareOf(
          'are equivalent',
          results,
          ({ verdict }) => verdict === 'equivalent',
        )
        assert.ok(claims <= 0.05 && equivalent >= 0.8, `${claims} and ${equivalent}`)
      },
      pin: noOpPin,
    }))
}
