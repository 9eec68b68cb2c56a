/** How a file is written must not change what is concluded from its numbers. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Verdict } from '../../../../analysis/records/comparison.ts'
import { seededRandom } from '../../../../analysis/statistics/seeded-random.ts'
import { compareTexts, goLines, noisy } from '../../../support/compared-texts.ts'

type Named = readonly [name: string, values: readonly number[]]
type Side = Parameters<typeof compareTexts>[2]

const OPPOSITES: Partial<Record<Verdict, Verdict>> = {
  regression: 'improvement',
  improvement: 'regression',
}

const sides = fc
  .record({
    seed: fc.integer(),
    count: fc.integer({ min: 6, max: 12 }),
    factor: fc.constantFrom(0.3, 0.9, 1, 1.07, 3),
    noise: fc.constantFrom(0.005, 0.05),
  })
  .map(({ seed, count, factor, noise }) => {
    const random = seededRandom(seed)
    const draw = (level: number): number[] => noisy(level, count, noise, random)
    const truth: Verdict | undefined =
      factor === 3 ? 'regression' : factor === 0.3 ? 'improvement' : undefined
    return { base: draw(20), candidate: draw(20 * factor), other: draw(700), truth }
  })

/** Each writes values with their unit, in the file or else in the argument. */
const SINGLE: Record<string, (values: readonly number[], unit: string) => [string, Side?]> = {
  'lines with units': (values, unit) => [values.map((one) => `${one} ${unit}`).join('\n')],
  'a list with a header': (values, unit) => [[`join (${unit})`, ...values].join('\n')],
  CSV: (values, unit) => [
    `run,join [${unit}]\n${values.map((one, at) => `"run #${at}",${one}`).join('\n')}`,
  ],
  'a column of units': (values, unit) => [
    `value;unit\n${values.map((one) => `${one};${unit}`).join('\n')}`,
  ],
  'a row of units': (values, unit) => [
    `run\tjoin\n\t${unit}\n${values.map((one, at) => `${at}\t${one}`).join('\n')}`,
  ],
  'bare lines': (values, unit) => [values.join('\n'), { unit }],
  'a JSON list': (values, unit) => [JSON.stringify(values), { unit }],
  'JSON lists': (values, unit) => [JSON.stringify(values.map((one) => [one])), { unit }],
}

for (const [format, write] of Object.entries(SINGLE)) {
  test(`${format}: swapping reverses a verdict, and neither µs nor the reciprocal rate changes it`, async () => {
    const verdictOf = async (
      [base, ofBase]: [string, Side?],
      [candidate, ofCandidate]: [string, Side?],
    ) => (await compareTexts(base, candidate, ofBase, ofCandidate)).verdict
    const rate = (timesMs: number[]) =>
      write(
        timesMs.map((one) => 1000 / one),
        '/s',
      )
    const property = fc.property(sides, async ({ base, candidate, truth }) => {
      const verdict = await verdictOf(write(base, 'ms'), write(candidate, 'ms'))
      if (truth) assert.equal(verdict, truth)
      assert.equal(
        await verdictOf(write(candidate, 'ms'), write(base, 'ms')),
        OPPOSITES[verdict] ?? verdict,
      )
      assert.equal(
        await verdictOf(
          write(base, 'ms'),
          write(
            candidate.map((one) => 1000 * one),
            'µs',
          ),
        ),
        verdict,
      )
      assert.equal(await verdictOf(rate(base), rate(candidate)), verdict)
    })
    await fc.assert(property, { numRuns: 10 })
  })
}

const SEVERAL: Record<string, (series: readonly Named[]) => string> = {
  Go: (series) => series.map(([name, values]) => goLines(name, values)).join(''),
  hyperfine: (series) =>
    JSON.stringify({ results: series.map(([command, times]) => ({ command, times })) }),
  CSV: (series) => {
    const rows = series[0]?.[1].map((_, run) => series.map(([, values]) => values[run])) ?? []
    return [series.map(([name]) => `${name}_ms`), ...rows].join('\n')
  },
}

for (const [format, write] of Object.entries(SEVERAL)) {
  test(`${format}: swapping reverses a suite's verdict, and neither order nor an unrelated series does`, async () => {
    const verdictOf = async (base: Named[], candidate: Named[]) =>
      (await compareTexts(write(base), write(candidate))).verdict
    const property = fc.property(sides, async ({ base, candidate, other, truth }) => {
      const [steady, added]: [Named, Named] = [
        ['Steady', other.map(() => 700)],
        ['New', other],
      ]
      const before: Named[] = [['Join', base], steady]
      const after: Named[] = [['Join', candidate], steady]
      const verdict = await verdictOf(before, after)
      if (truth) assert.equal(verdict, truth)
      assert.equal(await verdictOf(after, before), OPPOSITES[verdict] ?? verdict)
      assert.equal(await verdictOf(before, after.toReversed()), verdict)
      assert.equal(await verdictOf(before, [added, ...after]), verdict)
      assert.ok(
        [verdict, 'inconclusive'].includes(await verdictOf([...before, added], [added, ...after])),
      )
    })
    await fc.assert(property, { numRuns: 10 })
  })
}
