import assert from 'node:assert/strict'
import { test } from 'node:test'
import { mergeFiles } from '../../../../analysis/compare/samples/merge-files.ts'
import { parseSamples } from '../../../../analysis/compare/samples/parse-samples.ts'

function merged(...texts) {
  return mergeFiles(
    texts.map((text, at) => ({ name: `${at}`, series: parseSamples(text, {}).all() })),
  )
}

test('columns without a header stay apart', () => {
  const series = merged('join,41s,9s\nsync,73s,8s', 'join,43s,7s\nsync,71s,6s')
  assert.deepEqual(
    series.map(({ lists }) => lists[0]),
    [
      [41, 43],
      [9, 7],
      [73, 71],
      [8, 6],
    ],
  )
})

test('a benchmark has failed if it did so in most files', () => {
  const [ok, crash] = ['time,status\n41,ok', 'time,status\n2,crash']
  assert.equal(merged(crash, ok, ok)[0].hasMostlyFailed, undefined)
  assert.equal(merged(ok, crash, crash)[0].hasMostlyFailed, true)
})
