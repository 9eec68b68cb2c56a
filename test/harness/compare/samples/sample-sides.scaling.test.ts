import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decisionOf } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { UserError } from '../../../../harness/machine/errors.ts'
import { compareTexts } from '../../../support/compared-texts.ts'

const NAMES = ['join', 'sync', 'leave']
const RUNS = 12
/** Most of these make a measurement look like a setting or a counter. */
const SHAPES: Record<string, (benchmark: number, run: number) => number> = {
  constant: () => 400,
  round: (benchmark) => 100 * 4 ** benchmark,
  odd: (benchmark) => 407 + 131 * benchmark,
  noisy: (benchmark, run) => 407 + 131 * benchmark + ((run * 5) % 7) * 0.37,
  alternating: (_, run) => 100 * 4 ** (run % 2),
  doubling: (_, run) => 64 * 2 ** run,
  counting: (_, run) => run + 1,
}

const tables = fc.record({
  heading: fc.constantFrom(
    'allocs',
    'bytes',
    'rss_kb',
    'delay_ms',
    'batch_ms',
    'p99_us',
    'retries',
    'ops/s',
  ),
  shape: fc.constantFrom(...Object.keys(SHAPES)),
  key: fc.constantFrom('scenario', 'impl', 'threads'),
  order: fc.shuffledSubarray([0, 1, 2], { minLength: 3 }),
  benchmarks: fc.integer({ min: 1, max: 3 }),
  scalesAll: fc.boolean(),
  factor: fc.constantFrom(1.5, 2, 2.03, 4, 10),
})

test('a named measurement that is made much worse in one file never gets a ✓', async () => {
  let regressions = 0
  const property = fc.property(
    tables,
    async ({ heading, shape, key, order, benchmarks, scalesAll, factor }) => {
      const textOf = (scale: number): string => {
        const rows = Array.from({ length: benchmarks * RUNS }, (_, at) => {
          const [benchmark, run] = [at % benchmarks, Math.floor(at / benchmarks)]
          const value = SHAPES[shape](benchmark, run) * (scalesAll || benchmark === 0 ? scale : 1)
          const name = key === 'threads' ? 2 ** benchmark : NAMES[benchmark]
          return [name, value, `41.${13 + ((run * 7) % 11)}1`]
        })
        return [[key, heading, 'mean_ms'], ...rows]
          .map((row) => order.map((at) => row[at]))
          .join('\n')
      }
      try {
        const comparison = await compareTexts(
          textOf(1),
          textOf(heading === 'ops/s' ? 1 / factor : factor),
        )
        assert.notEqual(decisionOf(comparison).mark, 'good')
        if (comparison.verdict === 'regression') regressions += 1
      } catch (error) {
        if (!(error instanceof UserError)) throw error
      }
    },
  )
  const numRuns = 60
  await fc.assert(property, { numRuns })
  assert.ok(regressions > numRuns / 2)
})

async function markOf(
  heading: string,
  cell: (run: number, side: number) => number,
): Promise<string> {
  const [base, candidate] = [1, 2].map((side) => {
    const rows = Array.from(
      { length: RUNS },
      (_, run) => `${cell(run, side)},41.${13 + ((run * 7) % 11)}1`,
    )
    return [`${heading},mean_ms`, ...rows].join('\n')
  })
  return decisionOf(await compareTexts(base, candidate)).mark
}

for (const heading of ['build', 'release', 'parse_date_ms', 'converged_at'])
  test(`times below ${heading} get a ✓ only if they have not doubled`, async () => {
    assert.notEqual(await markOf(heading, (run, side) => side * SHAPES.noisy(0, run)), 'good')
    assert.equal(await markOf(heading, (run, side) => SHAPES.noisy(0, run + side)), 'good')
  })

test('later build numbers, versions and clock readings keep the ✓', async () => {
  assert.equal(await markOf('build', (run, side) => 100 * side + run), 'good')
  assert.equal(await markOf('release', (_, side) => side + 0.13), 'good')
  assert.equal(await markOf('timestamp', (run, side) => side * SHAPES.noisy(0, run)), 'good')
})
