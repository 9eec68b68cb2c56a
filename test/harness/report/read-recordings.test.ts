import assert from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { test } from 'node:test'
import { recordingCharts } from '../../../analysis/report/recording-charts.ts'
import { cliInProcess } from '../../support/cli-in-process.ts'
import { emptyCharts, useMocks } from '../../support/mocks.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

useMocks(emptyCharts)

/** The numbers from 1 to 500 out of order, so that each is its own rank. */
const RANKS = Array.from({ length: 500 }, (_, at) => ((at * 193) % 500) + 1)
const TABLE = `seq,peer,rtt_us\n${RANKS.map((rank, at) => `${at},${rank % 2 ? 'east' : 'west'},${rank}`).join('\n')}`

async function report(words: string, text: string) {
  await using folder = await temporaryFolder()
  for (const name of ['a.csv', 'a.json']) writeFileSync(join(folder.path, name), text)
  const { code, stdout } = await cliInProcess(['report', ...words.split(' '), '--json'], {
    cwd: folder.path,
  })
  const { page, measurements } = JSON.parse(stdout)
  if (code === 0) assert.ok(existsSync(resolve(folder.path, page)))
  return { code, measurements }
}

for (const [words, text, factor] of [
  ['a.csv', RANKS.join('\n'), 1],
  ['rtt:ms=a.json', JSON.stringify(RANKS), 1e-3],
  ['a.csv --by none', TABLE, 1e-6],
] as const)
  test(`report ${words} gives the nearest ranks`, async () => {
    const [{ rtt, unit, problems }] = (await report(words, text)).measurements
    const ranks = [rtt.min, rtt.p50, rtt.p95, rtt.p99, rtt.rough.p999].map((one) =>
      Math.round(one / factor),
    )
    assert.deepEqual(ranks, [1, 250, 475, 495, 500])
    assert.deepEqual([rtt.p999, unit, problems], [null, factor === 1 ? 'number' : 'seconds', []])
  })

test('a sweep that is longer than the table shows both of its ends', async () => {
  await using folder = await temporaryFolder()
  const rows = Array.from({ length: 100 }, (_, at) => `${10 * (at + 1)},${2.5 + at / 2}`)
  writeFileSync(join(folder.path, 'a.csv'), ['members,sync_ms', ...rows].join('\n'))
  const { stdout } = await cliInProcess(['report', 'a.csv'], { cwd: folder.path })
  assert.match(stdout, /from 2\.50 ms \(members=10\) to 52\.0 ms \(members=1000\)/)
  assert.match(stdout, /members=20 +3\.00 ms\n/)
})

test('runs are not pooled', async () => {
  const { measurements } = await report('a.json', '[[1, 2], [7, 8, 9]]')
  assert.deepEqual(
    measurements.map(({ rtt }) => rtt.max),
    [2, 9],
  )
})

test('unreadable and negative entries are reported, and a zero counts', async () => {
  const [{ rtt, problems }] = (await report('a.csv', '4\ntimeout\n0\n-1\n5')).measurements
  assert.deepEqual([rtt.count, rtt.mean, problems.length], [3, 3, 2])
})

test('rates, prose and an empty file are refused', async () => {
  for (const text of ['ops/s\n41\n43', 'Notes\n7\nfirst\nsecond', ''])
    assert.equal((await report('a.csv', text)).code, 1)
})

test('a listing with several unnamed numbers is read only if a column is chosen', async () => {
  const text = 'file 713 ann 17\nlink 29 ann 23\nfile 4211 ann 11\nlink 31 ann 19'
  assert.equal((await report('a.csv', text)).code, 1)
  const { measurements } = await report('a.csv#2', text)
  assert.deepEqual(
    measurements.map(({ rtt }) => rtt.max),
    [17, 23],
  )
})

test('the histogram counts zeros, and a long list keeps its only spike', () => {
  const values = Float64Array.from({ length: 3000 }, (_, at) => (at === 1234 ? 1000 : at % 5))
  const [histogram, inOrder] = recordingCharts(values, 'number')
  assert.equal(
    histogram.option.series[0].data.reduce((sum, [, count]) => sum + count, 0),
    3000,
  )
  assert.deepEqual(
    inOrder.option.series[1].data.filter(([, height]) => height > 1),
    [[1231, 3]],
  )
})
