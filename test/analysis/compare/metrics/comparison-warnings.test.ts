import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { compareSides } from '../../../../analysis/compare/metrics/compare-sides.ts'
import type { CompareOptions, RunValues, Side } from '../../../../analysis/records/comparison.ts'

const OPTIONS: CompareOptions = {
  margin: 0.05,
  primary: ['rtt.p50'],
  normalizeBy: 'none',
  design: 'interleaved',
  seed: 1,
}
const NOISE = [0.01, -0.02, 0.005, 0.015, -0.01, 0, 0.02, -0.005, 0.008, -0.012]

/** Ten blocks from a quiet machine. `of` customizes each run. */
function side(label: string, of: (block: number) => Partial<RunValues> = () => ({})): Side {
  const runs = NOISE.map((_, block): RunValues => {
    const noise = NOISE[(block + label.length) % NOISE.length] ?? 0
    return {
      id: `${label}-${block}`,
      values: { 'rtt.p50': 1e-4 * (1 + noise) },
      block,
      order: (block % 2 === 0) === (label === 'base') ? 'first' : 'second',
      startedAt: `2026-01-01T00:00:0${block}.000Z`,
      bareRttP50S: 1e-5,
      ...of(block),
    }
  })
  return { label, runs }
}

function warningsOf(
  base: Side,
  candidate: Side,
  options: Partial<CompareOptions> = {},
): Map<string, string> {
  const { warnings } = compareSides(base, candidate, { ...OPTIONS, ...options })
  for (const { advice } of warnings) assert.ok(advice !== null && advice.length > 0)
  return new Map(warnings.map(({ code, message }) => [code, message]))
}

describe('a comparison warns', () => {
  test('about nothing if it is clean', () => {
    assert.deepEqual([...warningsOf(side('base'), side('candidate'))], [])
  })

  test('when it was looked at before all planned blocks were measured', () => {
    const warnings = warningsOf(side('base'), side('candidate'), { plannedBlocks: 20 })
    assert.match(warnings.get('before-the-end') ?? '', /^10 of 20 planned blocks/)
  })

  test('when runs have no partner, which are named', () => {
    const candidate = side('candidate')
    const short = { ...candidate, runs: candidate.runs.slice(1) }
    const message = warningsOf(side('base'), short).get('unpaired-runs') ?? ''
    assert.match(message, /^1 run .*\(base-0\)$/)
  })

  test('when one side always ran first', () => {
    const base = side('base', () => ({ order: 'first' }))
    const candidate = side('candidate', () => ({ order: 'second' }))
    assert.match(warningsOf(base, candidate).get('unbalanced-order') ?? '', /first in 10 blocks/)
  })

  test('when runs lack a primary metric', () => {
    const candidate = side('candidate', (block) => (block < 3 ? { values: {} } : {}))
    const message = warningsOf(side('base'), candidate).get('missing-values')
    assert.match(message ?? '', /^3 runs of 20 had no RTT p50/)
  })

  test('about an outlier, which is named and kept', () => {
    const candidate = side('candidate', (block) =>
      block === 4 ? { values: { 'rtt.p50': 3e-4 } } : {},
    )
    const result = compareSides(side('base'), candidate, OPTIONS)
    const outliers = result.warnings.find(({ code }) => code === 'outliers')
    assert.match(outliers?.message ?? '', /1 run .*\(candidate-4\); no run was excluded/)
    assert.equal(result.metrics[0]?.candidate.runs, 10)
  })

  test('when the sides were not measured on one machine, in one way, or from commits', () => {
    const on = (host: string, transport: string) => () => ({ circumstances: { host, transport } })
    const base = side('base', on('vm', 'linux'))
    const candidate = side('candidate', (block) => ({
      ...on('other', block < 5 ? 'linux' : 'dgram')(),
      dirty: block > 6,
    }))
    const warnings = warningsOf(base, candidate)
    assert.equal(
      warnings.get('different-host'),
      'machine differs: base has vm, candidate has other',
    )
    assert.equal(
      warnings.get('different-transport'),
      'transport differs: base has linux, candidate has linux and dgram',
    )
    assert.equal(warnings.get('dirty-tree'), undefined)
    const [old, fast] = ['old', 'fast'].map((cpuModel) =>
      side(cpuModel, () => ({ circumstances: { cpuModel } })),
    )
    assert.ok(warningsOf(old, fast).has('different-machines'))
    const recorded = warningsOf(base, candidate, { design: 'recorded' })
    assert.match(recorded.get('dirty-tree') ?? '', /^3 runs of candidate .*candidate-7/)
  })

  test('but not when a build that was started like the other chose another transport', () => {
    const over = (transport: string) => () => ({ circumstances: { transport } })
    const sides = [side('base', over('dgram')), side('candidate', over('ffi'))] as const
    assert.equal(warningsOf(...sides).get('different-transport'), undefined)
    const recorded = compareSides(...sides, { ...OPTIONS, design: 'recorded' })
    assert.ok(recorded.warnings.some(({ code }) => code === 'different-transport'))
  })

  test('when the machine drifted under all blocks', () => {
    const drifting = (label: string) =>
      side(label, (block) => ({ values: { 'rtt.p50': 1e-4 * (1 + 0.03 * block) } }))
    const message = warningsOf(drifting('base'), drifting('candidate')).get('drift') ?? ''
    assert.match(message, /RTT p50 drifted by about \+2\d\.\d %/)
    const recorded = warningsOf(drifting('base'), drifting('candidate'), { design: 'recorded' })
    assert.ok(recorded.has('drift') && recorded.has('drift-not-excluded'))
  })

  test('when the change itself grew', () => {
    const growing = side('candidate', (block) => ({
      values: { 'rtt.p50': 1e-4 * (1 + 0.03 * block) },
    }))
    const message = warningsOf(side('base'), growing).get('change-drifts') ?? ''
    assert.match(message, /RTT p50 grew/)
  })

  test('when the baseline RTT varied between runs', () => {
    const moved = side('candidate', (block) => ({ bareRttP50S: block === 9 ? 1.4e-5 : 1e-5 }))
    const message = warningsOf(side('base'), moved).get('bare-rtt-moved') ?? ''
    assert.match(message, /between 10\.0 µs and 14\.0 µs/)
  })

  test('when the baseline RTT differs between the sides', () => {
    const withBareRtt = (label: string, level: number) =>
      side(label, (block) => ({
        values: { 'rtt.p50': 1e-4, 'bareRtt.p50': level * (1 + (NOISE[block] ?? 0)) },
      }))
    const message = warningsOf(withBareRtt('base', 1e-5), withBareRtt('candidate', 1.1e-5)).get(
      'bare-rtt-differs',
    )
    assert.match(message ?? '', /by \+10\.0 %/)
    assert.equal(
      warningsOf(withBareRtt('base', 1e-5), withBareRtt('candidate', 1e-5)).has('bare-rtt-differs'),
      false,
    )
  })

  test('when runs lack the baseline RTT needed for normalization', () => {
    const withoutBareRtt = side('candidate', (block) => ({
      bareRttP50S: block === 1 ? null : 1e-5,
    }))
    const warnings = warningsOf(side('base'), withoutBareRtt, { normalizeBy: 'bare-rtt' })
    assert.match(warnings.get('no-bare-rtt') ?? '', /^1 of 20 runs/)
  })
})
