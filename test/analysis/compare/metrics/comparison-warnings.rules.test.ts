import assert from 'node:assert/strict'
import { test } from 'node:test'
import { comparisonWarnings } from '../../../../analysis/compare/metrics/comparison-warnings.ts'

const side = (count: number, of: (block: number) => object = () => ({})) => ({
  label: 'side',
  runs: Array.from({ length: count }, (_, block) => ({
    id: `r${block}`,
    block,
    startedAt: `${block}`,
    bareRttP50S: 1,
    values: {},
    ...of(block),
  })),
})
const metric = (more = {}) => ({
  metric: 'a',
  title: 'A',
  role: 'primary',
  scale: 'ratio',
  blocks: [],
  base: { runs: 8 },
  candidate: { runs: 8 },
  ...more,
})

/** The message and advice of one warning, or an empty string. */
function warning(code: string, { base = side(8), metrics = [metric()], ...options } = {}) {
  const found = comparisonWarnings({
    base,
    candidate: base,
    metrics,
    options: { margin: 0.05, primary: [], normalizeBy: 'none', design: 'interleaved', ...options },
  } as never).find((one) => one.code === code)
  return found === undefined ? '' : `${found.message}. ${found.advice}`
}

test('warnings count blocks for interleaved runs, and runs otherwise', () => {
  const rising = side(8, (block) => ({ values: { a: 2 ** block } }))
  assert.match(warning('too-few-runs', { base: side(2) }), /^2 blocks:/)
  assert.match(warning('too-few-runs', { base: side(2), design: 'recorded' }), /^2 runs /)
  assert.match(warning('drift', { base: rising }), /first block .*Interleaving/)
  assert.match(warning('drift', { base: rising, design: 'recorded' }), /first run .*interleave/)
})

test('a block is noisy below a quarter of the full weight', () => {
  const blocks = [0.24, 0.25, undefined].map((weight) => ({ change: 0, weight }))
  assert.match(warning('noisy-blocks', { metrics: [metric({ blocks })] }), /1 of 3 blocks/)
  assert.equal(warning('noisy-blocks', { metrics: [metric({ blocks: blocks.slice(1) })] }), '')
})

test('a change that drifts has a direction, on either scale', () => {
  const drift = (step: number, scale: string) => {
    const blocks = Array.from({ length: 8 }, (_, at) => ({ change: at * step }))
    return warning('change-drifts', { metrics: [metric({ blocks, scale })] })
  }
  assert.match(drift(0.1, 'ratio'), /grew/)
  assert.match(drift(-5, 'difference'), /shrank/)
})

test('a baseline RTT that differs in either direction is pointed out', () => {
  const differs = (verdict: string, normalizeBy = 'none') =>
    warning('bare-rtt-differs', {
      metrics: [metric({ metric: 'bareRtt.p50', verdict, change: 0.5 })],
      normalizeBy,
    })
  assert.match(differs('regression'), /\+50.*--normalize/)
  assert.match(differs('improvement', 'bare-rtt'), /was normalized/)
  assert.equal(differs('equivalent'), '')
})

test('normalization is advised for a moving baseline RTT unless it is in use', () => {
  const base = side(2, (block) => ({ bareRttP50S: 1 + 9 * block }))
  assert.match(warning('bare-rtt-moved', { base }), /1\.00 s and 10\.0 s.*--normalize/)
  assert.match(warning('bare-rtt-moved', { base, normalizeBy: 'bare-rtt' }), /was normalized/)
})

test('runs without a value are counted over both sides', () => {
  const metrics = [metric({ base: { runs: 7 }, candidate: { runs: 6 } })]
  assert.match(warning('missing-values', { metrics }), /^3 runs of 16 /)
})
