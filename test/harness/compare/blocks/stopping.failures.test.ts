import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shouldAbandon } from '../../../../harness/compare/blocks/stopping.ts'
import { sampleRun } from '../../../support/sample-run.ts'
import { reasonAfter } from '../../../support/stopping.ts'
import { times } from '../../../support/thresholds.ts'

const { record: SAMPLE } = sampleRun({ agents: 2, durationS: 2 })
const run = (p50: number | null) => ({ ...SAMPLE, rtt: { ...SAMPLE.rtt, p50 } })

/** `complete` blocks in which the candidate has this median RTT, one lost block, and the failures of 20 runs per side. */
const progress = (complete: number, p50: number | null, base: number, candidate: number) => ({
  blocks: [
    ...times(complete, (block) => ({ block, base: run(1), candidate: run(p50) })),
    { block: 99, base: run(1) },
  ],
  failures: { base: { runs: 20, failed: base }, candidate: { runs: 20, failed: candidate } },
  elapsedMs: 0,
  blockMs: 1,
})

for (const [name, given, reason] of [
  ['an equivalent candidate', progress(8, 1, 0, 0), 'decided'],
  ['an equivalent candidate that failed once', progress(8, 1, 0, 1), undefined],
  ['a slower candidate that failed once', progress(8, 2, 0, 1), 'decided'],
  ['a candidate without RTTs that failed once', progress(1, null, 0, 1), undefined],
  ['a blamed candidate', progress(0, 1, 0, 9), 'decided'],
  ['a blamed base', progress(0, 1, 9, 0), undefined],
] as const) {
  test(`the reason to stop for ${name} is ${reason}`, async () => {
    const set = {
      seed: 1,
      planned: 20,
      sequential: { looks: [8, 20] },
      criteria: { primary: ['rtt.p50'] },
    }
    assert.equal(await reasonAfter(set, given), reason)
  })
}

for (const [name, given, limit] of [
  ['without a complete block', progress(0, 1, 0, 0), 2],
  ['after a complete block', progress(1, 1, 0, 0), 4],
  ['with failures on both sides', progress(0, 1, 3, 3), 2],
  ['with a blamed base', progress(0, 1, 9, 0), 2],
  ['with three failures of one side, which more runs may blame', progress(0, 1, 0, 3), 4],
] as const) {
  test(`a measurement ${name} is abandoned at ${limit} lost blocks in a row`, () => {
    assert.deepEqual(
      [limit - 1, limit].map((lost) => shouldAbandon(given as never, lost)),
      [false, true],
    )
  })
}
