import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decisionOf } from '../../../../analysis/compare/report/comparison-verdict.ts'
import { seriesBlocks } from '../../../../analysis/compare/report/series-table.ts'
import type { ComparisonDecision } from '../../../../analysis/records/comparison.ts'
import { compareTexts } from '../../../support/compared-texts.ts'

async function decide(
  heading: string,
  base: string,
  candidate: string,
): Promise<ComparisonDecision> {
  const csv = (rows: string): string => `benchmark,${heading}\n${rows.replaceAll(' ', '\n')}`
  return decisionOf(await compareTexts(csv(base), csv(candidate)))
}

test('single values lead with the largest worsening by ratio, and count the others', async () => {
  const { sentence, details } = await decide('time_ms', 'a,0 b,10 c,90 d,7', 'a,1 b,15 c,9 d,7')
  assert.equal(
    sentence,
    'b looks 50.0 % slower (10.0 ms → 15.0 ms), but there is only one value a side, and a verdict needs 5 runs; give a row or a file for each run',
  )
  assert.deepEqual(details, ['Of 4 series, 2 look worse and 1 looks better by more than 5 %'])
})

for (const [heading, base, candidate, expected] of [
  ['time_ms', 'a,0 b,10', 'a,1 b,5', 'a looks 1.00 ms slower (0 s → 1.00 ms)'],
  ['time_ms', 'a,100 b,10', 'a,101 b,5', 'b looks 50.0 % faster (10.0 ms → 5.00 ms)'],
  [
    'widgets',
    'a,3 b,0.00000002',
    'a,4 b,0.00000006',
    'b looks 3.0 times higher (2.00e-8 → 6.00e-8)',
  ],
  ['time_ms', 'a,3 b,10', 'a,3 b,10', 'all 2 series have equal values on both sides'],
] as const) {
  test(`without a worsening by ratio: ${expected}`, async () => {
    const { sentence } = await decide(heading, base, candidate)
    assert.equal(sentence.split(', but')[0], expected)
  })
}

test('a name keeps its case at the start of a sentence', async () => {
  const { details } = await decide('time_ms', 'join,10 sync,4 sync,timeout', 'join,15 sync,4')
  assert.match(details?.[1] ?? '', /^join looks 50.0 % slower/)
})

test('a regression of recordings names a series whose direction is known', async () => {
  const csv = (time: number, idle: number): string => {
    const noise = Array.from({ length: 200 }, (_, at) => ((at * 37) % 101) / 100)
    return `total_time,idle\n${noise.map((one) => `${time + one},${idle + one}`).join('\n')}`
  }
  const { sentence } = decisionOf(await compareTexts(csv(50, 10), csv(100, 90)))
  assert.match(sentence, /^total_time p\d+ is/)
})

test('columns with equal values share one line', async () => {
  const csv = (time: number): string =>
    `benchmark,time_ms,heap_kb,rss_kb\n${[...'abcde'].map((name, at) => `${name},${time + at},${31 + at * at},${77 + at * at}`).join('\n')}`
  const blocks = seriesBlocks(await compareTexts(csv(11), csv(23)))
  assert.deepEqual(
    blocks?.filter(({ kind }) => kind === 'text'),
    [{ kind: 'text', text: 'Equal in every compared row: heap_kb, rss_kb' }],
  )
})
