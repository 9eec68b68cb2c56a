import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { designOptions, planWithin } from '../../../../harness/compare/blocks/stopping.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { reasonAfter } from '../../../support/stopping.ts'
import { threshold, times } from '../../../support/thresholds.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const NO_FAILURES = { runs: 0, failed: 0 }
const noisy = (block: number) => (block % 2 ? 2 : 0.5)

/** `p50` gives the candidate's median RTT in a block, where that of the base is 1. */
function reason(count: number, p50: (block: number) => number | null, set = {}, elapsedMs = 0) {
  const run = (p50: number | null) => ({ ...SAMPLE, rtt: { ...SAMPLE.rtt, p50 } })
  const blocks = times(count, (block) => ({
    block,
    first: 'base',
    problems: [],
    base: run(1),
    candidate: run(p50(block)),
  }))
  const plan = {
    seed: 1,
    planned: 20,
    sequential: { looks: [8, 10, 20] },
    criteria: { primary: ['rtt.p50'] },
  }
  const failures = { base: NO_FAILURES, candidate: NO_FAILURES }
  return reasonAfter(
    { ...plan, ...set } as never,
    { blocks, failures, elapsedMs, blockMs: 1000 } as never,
  )
}

describe('a sequential comparison', () => {
  threshold('is decided only at a planned look', (count) => reason(count, () => 2), {
    0: undefined,
    7: undefined,
    8: 'decided',
    9: undefined,
  })
  threshold('ends with its last planned block', (count) => reason(count, noisy), {
    19: undefined,
    20: 'budget',
  })
  threshold(
    'ends when the next block would exceed the budget that the user set',
    (elapsedMs) => reason(1, noisy, { sequential: { looks: [8], budgetMs: 9000 } }, elapsedMs),
    { 8000: undefined, 8001: 'budget' },
  )

  test('of a slow subject ends at its first look, if the blocks beyond the budget could not decide', async () => {
    const slow = { planned: 10, sequential: { looks: [8, 10] } }
    const nearlyEqual = (block: number) => (block % 2 ? 1.06 : 1 / 1.06)
    assert.deepEqual(await Promise.all([reason(8, noisy, slow), reason(8, nearlyEqual, slow)]), [
      'budget',
      undefined,
    ])
  })

  test('ends at its first look if the changed code was not built', async () => {
    const files = [{ path: 'member', origin: 'prebuilt', digest: 'same' }]
    const executed = { base: { code: 'old', files }, candidate: { code: 'new', files } }
    assert.deepEqual(await Promise.all([reason(8, noisy), reason(8, noisy, { executed })]), [
      undefined,
      'decided',
    ])
  })

  test('exceeds the default budget of four minutes until it has ten blocks', async () => {
    assert.deepEqual(
      await Promise.all([
        reason(9, noisy, {}, 1e6),
        reason(10, noisy, {}, 239_000),
        reason(10, noisy, {}, 239_001),
      ]),
      [undefined, undefined, 'budget'],
    )
  })

  test('uses the level of its looks and the margin of its criteria', async () => {
    const reasonAt = (alpha) =>
      reason(8, (block) => (block % 2 ? 1.1 : 1.4), { sequential: { looks: [8], alpha } })
    assert.deepEqual(await Promise.all([0.05, 0.001].map(reasonAt)), ['decided', undefined])
    assert.equal(
      await reason(8, noisy, { criteria: { primary: ['rtt.p50'], margin: 5 } }),
      'decided',
    )
  })

  test('is unmeasurable only if no block has any primary metric on both sides', async () => {
    assert.equal(await reason(3, () => null), 'unmeasurable')
    assert.equal(await reason(2, () => null), undefined)
    assert.equal(await reason(3, (block) => (block === 0 ? null : 1)), undefined)
    assert.equal(
      await reason(3, () => null, { criteria: { primary: ['rtt.p50', 'rtt.mean'] } }),
      undefined,
    )
  })

  test('with a fixed number of blocks never stops at a verdict', async () => {
    assert.equal(await reason(8, () => 2, { sequential: undefined }), undefined)
  })
})

threshold(
  'a budget allows an even number of blocks, from 2 to 1,000',
  (budgetMs) => planWithin(budgetMs, 10, 'atTheEnd').planned,
  {
    1: 2,
    79: 6,
    80: 8,
    1000000: 1000,
  },
)

test('p99 is only bounded in a sized comparison without named metrics', () => {
  const bounded = (options: object, primary?: string[]) =>
    designOptions({ options } as never, primary).bounded
  assert.deepEqual(
    [bounded({ isSized: true }), bounded({ isSized: true }, ['rtt.p99']), bounded({})],
    [['rtt.p99'], undefined, undefined],
  )
})

test('a small regression must show again in a later round, and a large one need not', async () => {
  const set = { sequential: { looks: [8, 16, 20], alpha: 0.02 } }
  const once = (block) => (block < 8 ? 1.14 : 1)
  assert.deepEqual(
    await Promise.all([
      reason(8, () => 2, set),
      reason(8, once, set),
      reason(16, once, set),
      reason(16, () => 1.14, set),
    ]),
    ['decided', undefined, undefined, 'decided'],
  )
})

test('a small regression that only the latest round has is not yet decided', async () => {
  const set = { sequential: { looks: [8, 16, 20], alpha: 0.02 } }
  assert.equal(await reason(16, (block) => (block < 8 ? 1.001 : 1.14), set), undefined)
})

describe('a first round that is larger than the later ones', () => {
  const planFor = (blocksAtOnce: number) => planWithin(undefined, 2500, 'growing', blocksAtOnce, 16)

  test('does not confirm a small regression by its own two halves', async () => {
    const plan = planFor(8)
    assert.deepEqual(
      await Promise.all(
        plan.sequential.looks
          .slice(0, 2)
          .map(async (count) => [count, await reason(count, () => 1.14, plan)]),
      ),
      [
        [16, undefined],
        [24, 'decided'],
      ],
    )
  })

  test('decides a large regression at once', async () => {
    assert.equal(await reason(16, () => 5, planFor(4)), 'decided')
  })
})

test('without an RTT, timing waits for a gain in CPU use that it has a hint of', async () => {
  const run = (perAgent: number) => ({
    ...SAMPLE,
    rtt: null,
    rttWithheld: 'only gossip',
    cpu: { ...SAMPLE.cpu, perAgent },
  })
  const reasonWith = (ratio: number) => {
    const blocks = times(8, (block) => ({
      block,
      first: 'base',
      problems: [],
      base: run(0.01),
      candidate: run(0.01 * ratio * (block % 2 ? 1.05 : 1 / 1.05)),
    }))
    const set = { seed: 1, planned: 20, sequential: { looks: [8, 20] }, criteria: {} }
    const failures = { base: NO_FAILURES, candidate: NO_FAILURES }
    return reasonAfter(set as never, { blocks, failures, elapsedMs: 0, blockMs: 1000 } as never)
  }
  assert.deepEqual(await Promise.all([0.985, 0.96, 0.8].map(reasonWith)), [
    'decided',
    undefined,
    'decided',
  ])
})

test('a large rise in CPU use ends the timing in the second round, although the RTT is open', async () => {
  const run = (p50: number, perAgent: number) => ({
    ...SAMPLE,
    rtt: { ...SAMPLE.rtt, p50 },
    cpu: { ...SAMPLE.cpu, perAgent },
  })
  const reasonWith = (count: number, ratio: number, criteria = {}) => {
    const blocks = times(count, (block) => ({
      block,
      first: 'base',
      problems: [],
      base: run(1, 0.01),
      candidate: run(noisy(block), 0.01 * ratio * (block % 2 ? 1.01 : 1 / 1.01)),
    }))
    const sequential = { looks: [8, 16, 40], alpha: 0.02 }
    const set = { seed: 1, planned: 40, sequential, criteria, options: { isSized: true } }
    const failures = { base: NO_FAILURES, candidate: NO_FAILURES }
    return reasonAfter(set as never, { blocks, failures, elapsedMs: 0, blockMs: 1000 } as never)
  }
  assert.deepEqual(
    await Promise.all([
      reasonWith(8, 1.5),
      reasonWith(16, 1.5),
      reasonWith(16, 1.1),
      reasonWith(16, 1.5, { primary: ['rtt.p50'] }),
    ]),
    [undefined, 'decided', undefined, undefined],
  )
})
