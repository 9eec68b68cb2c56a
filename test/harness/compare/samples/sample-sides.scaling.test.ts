import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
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
  const property = fc.asyncProperty(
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
