import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeSides } from '../../../harness/compare/judge-sides.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

/** Judges two sides of identical plain samples that have these metrics. */
async function judged(ids: string[], runs = 1, more = {}, judging = {}) {
  await using folder = await temporaryFolder()
  const values = (at: number) => Object.fromEntries(ids.map((id) => [id, 1000 + at]))
  const samples = Array.from({ length: runs }, (_, at) => ({
    values: values(at),
    circumstances: {},
    bareRttP50S: null,
  }))
  const side = { side: { label: 'a', runs: samples }, about: '', stored: [] }
  const metrics = ids.map((id) => ({ id, title: id, better: 'lower', marginAbsolute: null }))
  const sides = { base: side, candidate: side, design: 'recorded', facts: [], warnings: [] }
  return await judgeSides({ ...sides, metrics, ...more } as never, folder.path, {
    margin: 0.05,
    primary: undefined,
    normalizeBy: 'none',
    seed: 1,
    resultsDir: folder.path,
    tracesDir: folder.path,
    ...judging,
  } as never)
}

test('plain samples are judged by p50 and p99, or else by their first metric', async () => {
  const primary = async (...ids: string[]) => (await judged(ids)).comparison.options.primary
  assert.deepEqual(
    [await primary('a', 'p99', 'p50'), await primary('a', 'p99'), await primary('a', 'b')],
    [['p50', 'p99'], ['p99'], ['a']],
  )
  await assert.rejects(judged(['a', 'b'], 1, {}, { primary: ['c'] }), { suggestion: /: a, b\.$/ })
})

test('a lack of valid runs is the reason only for an inconclusive verdict, and replaces its symptoms', async () => {
  const outcome = async (runs: number, shortfall?: string) => {
    const { verdict, reason, warnings } = (await judged(['a'], runs, { shortfall })).comparison
    return [verdict, reason, warnings.some(({ code }) => code === 'too-few-runs')]
  }
  assert.deepEqual(await outcome(1), ['inconclusive', undefined, true])
  assert.deepEqual(await outcome(1, 'busy'), ['inconclusive', 'busy', false])
  assert.deepEqual(await outcome(10, 'busy'), ['equivalent', undefined, false])
})

test('the facts state the margin, and normalization only if it is used', async () => {
  const [plain, normalized] = [
    await judged(['a'], 1, {}, { margin: 0.12345 }),
    await judged(['a'], 1, {}, { normalizeBy: 'bare-rtt' }),
  ]
  assert.deepEqual([plain.facts, plain.rtts], [['margin ±12.3 %'], undefined])
  assert.match(normalized.facts.join(), /normalized/)
})
