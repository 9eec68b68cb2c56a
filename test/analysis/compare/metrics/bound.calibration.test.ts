/** The error rates of a measurement without flags. All blocks of a round share a bias, as they share the machine's state. */
import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { withDecision } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { countFailures } from '../../../../analysis/judgement/failures/run-failures.ts'
import { METRICS } from '../../../../analysis/metrics/catalogue.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { planWithin } from '../../../../harness/compare/blocks/stopping.ts'
import { calibrate, shareOf } from '../../../support/calibration.ts'
import { figuresOf } from '../../../support/compared-texts.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { afterRound } from '../../../support/stopping.ts'

const ROUND_BIAS = 0.015
const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })

// The other metrics are equal on both sides, and testing them would take most of the time.
const CATALOGUE = [...METRICS]
before(() =>
  METRICS.splice(0, Infinity, ...CATALOGUE.filter(({ id }) => /^rtt\.p(50|99)$/.test(id))),
)
after(() => METRICS.splice(0, Infinity, ...CATALOGUE))

function trialsOf(trials: number, slowdown: number, scatter: number, size: number, baseS = 3e-4) {
  const random = seededRandom(1)
  const normal = () => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random())
  const set = {
    ...planWithin(undefined, 13_000 / size, 'everyRound', size),
    options: { isSized: true, scenario: 'steady' },
    criteria: { margin: 0.05, bound: 0.1, normalizeBy: 'none' },
  }
  const run = (ratio: number) => ({
    ...SAMPLE,
    warnings: [],
    rtt: {
      ...SAMPLE.rtt,
      count: 800,
      tail: undefined,
      p50: baseS * ratio,
      p99: 1e-3 * Math.exp(0.2 * normal()),
    },
  })
  const trial = async () => {
    const blocks = []
    for (;;) {
      const level = Math.log1p(slowdown) + ROUND_BIAS * normal()
      for (let at = 0; at < size; at++) {
        const candidate = run(Math.exp(level + scatter * normal()))
        const first = at % 2 ? 'base' : 'candidate'
        blocks.push({ block: blocks.length + 1, first, base: run(1), candidate })
      }
      const none = countFailures(blocks.map(() => null))
      const failures = { base: none, candidate: none }
      const { answer, stopped } = await afterRound(set, { blocks, failures })
      if (stopped) return { ...figuresOf(withDecision(answer)), answer: answer.ruling.answer }
    }
  }
  return { trials, trial }
}

for (const [name, trials, answers, [least, most], pin] of [
  ['harmless edits pass', trialsOf(100, 0, 0.1, 8), ['no-regression'], [0.85, 1], '46a7e065'],
  [
    'harmless edits claim a change',
    trialsOf(200, 0, 0.1, 16),
    ['regression', 'improvement'],
    [0, 0.05],
    'eb2e949c',
  ],
  [
    'slowdowns of the bound pass',
    trialsOf(600, 0.1, 0.15, 8),
    ['no-regression'],
    [0, 0.05],
    '96ef3fab',
  ],
  [
    'noisy slowdowns of the bound pass',
    trialsOf(300, 0.1, 0.25, 16),
    ['no-regression'],
    [0, 0.05],
    '8fd73d53',
  ],
  [
    'slowdowns of 12 % within 20 µs are found',
    trialsOf(100, 0.12, 0.07, 8, 5e-5),
    ['regression'],
    [0.9, 1],
    '9b17f594',
  ],
] as const) {
  test(`${100 * least} to ${100 * most} % of ${name}`, () =>
    calibrate({
      ...trials,
      judge(results) {
        const share = shareOf(name, results, ({ answer }) => answers.includes(answer))
        assert.ok(share >= least && share <= most, String(share))
      },
      pin,
    }))
}
