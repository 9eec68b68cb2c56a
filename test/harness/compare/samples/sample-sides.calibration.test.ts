/** The rates of false alarms for suites and for dependent samples. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { sampleHistory } from '../../../../analysis/history/build-history.ts'
import { lastingChanges } from '../../../../analysis/history/overall.ts'
import { plainQuantity } from '../../../../analysis/records/quantity.ts'
import { effectiveCount } from '../../../../analysis/statistics/dependence.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { calibrate, shareOf } from '../../../support/calibration.ts'
import { compareTexts, figuresOf, goLines, noisy } from '../../../support/compared-texts.ts'

const TRIES = 200

/** `draw` returns two texts that differ only by chance. */
function assertRareAlarms(draw: () => [string, string], pin: string): Promise<void> {
  return calibrate({
    trials: TRIES,
    trial: async () => figuresOf(await compareTexts(...draw())),
    judge(results) {
      const alarms = shareOf('show a change', results, ({ changes }) => changes > 0)
      assert.ok(alarms <= 0.05, String(alarms))
    },
    pin,
  })
}

for (const [runs, pin] of [
  [5, '4e1a6ce4'],
  [10, 'd145bf1a'],
] as const) {
  test(`50 unchanged benchmarks of ${runs} noisy runs show a change in at most 5 % of tries`, async () => {
    const random = seededRandom(runs)
    const benchmark = (at: number): string =>
      noisy(1000, runs, 0.01 + (at % 10) / 100, random)
        .map((timeNs) =>
          goLines(`B${at}`, [timeNs], `${noisy(500, 1, 0.03, random)} B/op 4 allocs/op`),
        )
        .join('')
    const suite = (): string => Array.from({ length: 50 }, (_, at) => benchmark(at)).join('')
    await assertRareAlarms(() => [suite(), suite()], pin)
  })
}

test('independent values are called dependent in at most 1 % of tries, even with ties', (t) => {
  const random = seededRandom(1)
  for (const count of [30, 100, 1000]) {
    const series = Array.from({ length: TRIES }, () =>
      noisy(20, count, 0.2, random).map(Math.round),
    )
    const alarms = series.filter((values) => effectiveCount(values) < count).length
    t.diagnostic(`${count} values: ${alarms} of ${TRIES}`)
    assert.ok(alarms <= 0.01 * TRIES, `${alarms} alarms`)
  }
})

test('the halves of a wandering recording differ in at most 5 % of tries', async () => {
  const random = seededRandom(2)
  await assertRareAlarms(() => {
    let level = 1
    const values = noisy(1, 400, 0.03, random).map((step) => {
      level = level ** 0.95 * step
      return level
    })
    return [['ms', ...values.slice(0, 200)].join('\n'), ['ms', ...values.slice(200)].join('\n')]
  }, '71078f8c')
})

test('two recordings with the same rare delays differ in at most 5 % of tries', async () => {
  const random = seededRandom(3)
  const recording = (): string =>
    [
      'ms',
      ...noisy(20, 1000, 0.3, random).map((one) => Math.round(random() < 0.01 ? 5 * one : one)),
    ].join('\n')
  await assertRareAlarms(() => [recording(), recording()], '6d9198a9')
})

test('a table that is too long to hold gives every value, and the line of a fault', () => {
  const lines = Array.from(
    { length: 210_000 },
    (_, at) => `${at},${at % 2 ? '"sync"' : 'join'},${at % 977}`,
  )
  const series = parseSamples(
    ['seq,op,time', ...lines, '# end', '0,sync,timeout'].join('\n'),
    {},
  ).all()
  for (const [index, { lists }] of series.entries())
    assert.deepEqual(
      lists[0],
      Array.from({ length: 105_000 }, (_, at) => (2 * at + index) % 977),
    )
  assert.deepEqual(
    series.map(({ name, problems }) => [name, ...problems.problems]),
    [['join'], ['sync', 'line 210003 is not a number: timeout']],
  )
})

for (const [benchmarks, days] of [
  [1, 12],
  [3, 30],
  [20, 12],
  [20, 30],
] as const) {
  test(`a history of ${benchmarks} unchanged benchmarks over ${days} days shows a change in at most 5 % of tries`, (t) => {
    const random = seededRandom(benchmarks + days)
    const quantities = Array.from({ length: benchmarks }, (_, at) => plainQuantity(`B${at}`))
    let alarms = 0
    for (let each = 0; each < TRIES; each += 1) {
      const runs = Array.from({ length: days }, (_, day) => ({
        id: `#${day}`,
        values: Object.fromEntries(
          quantities.map(({ id }) => [id, noisy(100, 1, 0.08, random)[0]]),
        ),
      }))
      const { series } = sampleHistory({ label: '', runs }, quantities, '', undefined)
      if (series.some((one) => one.departure || lastingChanges(one).length > 0)) alarms += 1
    }
    t.diagnostic(`${alarms} of ${TRIES}`)
    assert.ok(alarms <= 0.05 * TRIES, `${alarms} alarms`)
  })
}
