import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { readRunData } from '../../../harness/store/read-run.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { writeSample } from '../../support/stored-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('what was written is read back to the nanosecond', async () => {
  await using folder = await temporaryFolder()
  const { record, probes, changes } = sampleRun({ agents: 3, durationS: 60, lossShare: 0.1 })
  await writeSample(folder.path, { record, probes, changes })
  const read = await readRunData(folder.path)
  assert.deepEqual(read.problems, [])
  assert.equal(read.probes?.length, probes.length)
  const wrong = [...probes.answerS].filter((rttS, index) => {
    const again = read.probes?.answerS[index] ?? 0
    return Number.isNaN(rttS) ? !Number.isNaN(again) : Math.abs(again - rttS) > 1e-9
  })
  assert.deepEqual(wrong, [])
  assert.equal(read.views.length, changes.length)
})

test('the histogram beside the record holds every RTT of it', async () => {
  await using folder = await temporaryFolder()
  const { record, probes, changes } = sampleRun({ agents: 3, durationS: 60 })
  await writeSample(folder.path, { record, probes, changes })
  const { decodeFromCompressedBase64 } = await import('hdr-histogram-js')
  const text = await readFile(join(folder.path, 'rtt.hdr'), 'utf8')
  const histogram = decodeFromCompressedBase64(text.trim(), 64)
  assert.equal(histogram.totalCount, record.rtt.count)
  const p50 = (record.rtt.p50 ?? 0) * 1e9
  assert.ok(Math.abs(histogram.getValueAtPercentile(50) - p50) < p50 * 0.002)
})

test('unreadable lines are counted, and the first is named', async () => {
  await using folder = await temporaryFolder()
  const { record, probes, changes } = sampleRun({ agents: 2, durationS: 5 })
  await writeSample(folder.path, { record, probes, changes })
  const path = join(folder.path, 'views.csv')
  await writeFile(path, `${await readFile(path, 'utf8')}nonsense\n`)
  const { problems, views } = await readRunData(folder.path)
  assert.equal(views.length, changes.length)
  assert.match(problems[0] ?? '', /views\.csv has 1 unreadable line/)
})

test('a truncated table is read up to the damage, and reported as incomplete', async () => {
  await using folder = await temporaryFolder()
  const { record, probes, changes } = sampleRun({ agents: 3, durationS: 600 })
  await writeSample(folder.path, { record, probes, changes })
  const path = join(folder.path, 'probes.csv.gz')
  const whole = await readFile(path)
  await writeFile(path, whole.subarray(0, whole.length / 2))
  const read = await readRunData(folder.path)
  const rows = read.probes?.length ?? 0
  assert.ok(rows > probes.length / 4 && rows < probes.length, `${rows} of ${probes.length}`)
  assert.match(read.problems.join(), /damaged or truncated/)
  await writeFile(path, 'no archive')
  assert.equal((await readRunData(folder.path)).probes, undefined)
})
