import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'
import { pairSeries, withOneLayout } from '../../../../harness/compare/samples/pair-series.ts'

/** Rows are separated by spaces. */
function pairing(...texts: string[]) {
  const [base, candidate] = texts.map((text, at) => ({
    label: `file${at}`,
    pattern: `file${at}`,
    isPattern: false,
    isWhole: true,
    files: [{ path: `file${at}`, ...parseSamples(text.replaceAll(' ', '\n'), { isWhole: true }) }],
  }))
  const { pairs, losses } = pairSeries(withOneLayout({ base, candidate }))
  return {
    values: pairs.map((pair) => `${pair.base?.lists} → ${pair.candidate?.lists}`),
    problems: losses.candidate.unreadable,
  }
}

test('a version that both files have is compared with itself', () => {
  assert.deepEqual(pairing('version,time v1.0,91 v1.1,41', 'version,time v1.0,93 v1.1,73').values, [
    '91 → 93',
    '41 → 73',
  ])
})

test('the versions of two periods are the runs of each', () => {
  assert.deepEqual(pairing('version,time v1.0,41 v1.1,43', 'version,time v1.2,71 v1.3,73').values, [
    '41,43 → 71,73',
  ])
})

test('a benchmark without a value is a problem only if the other file has one', () => {
  const candidate = 'name,time join,43 sync,71 leave,'
  assert.deepEqual(pairing('name,time join,41 sync,73 leave,', candidate), {
    values: ['41 → 43', '73 → 71'],
    problems: 0,
  })
  assert.equal(pairing('name,time join,41 sync,73 leave,9', candidate).problems, 1)
})

test('a file that was appended to is judged by its new commit', () => {
  const base = 'commit,time a1,41 a1,43'
  assert.deepEqual(pairing(base, `${base} b2,83 b2,87`).values, ['41,43 → 83,87'])
})

test('a version is new for each benchmark that the base did not measure with it', () => {
  const base = 'version,name,time v1.0,join,41 v1.1,sync,73'
  const { values } = pairing(base, `${base} v1.1,join,83 v1.2,sync,71`)
  assert.deepEqual(values, ['41 → 83', '73 → 71'])
})

test('a benchmark that failed needs no unit', () => {
  assert.deepEqual(pairing('name,time join,500ms sync,2s', 'name,time join,NA sync,3s'), {
    values: ['0.5 → ', '2 → 3'],
    problems: 1,
  })
})

test('a benchmark that an appended file did not measure again is not compared with itself', () => {
  const base = 'commit,name,time a1,join,41 a1,sync,73'
  assert.deepEqual(pairing(base, `${base} b2,join,43`).values, ['41 → 43', '73 → undefined'])
})

test('if no row of a file can be read, the error names the first', () => {
  assert.throws(
    () => pairing('name,time,rss join,4,7,1 sync,5,8,2', 'name,time,rss join,4,7 sync,5,8'),
    { suggestion: /line 2 has 4 cells/ },
  )
})
