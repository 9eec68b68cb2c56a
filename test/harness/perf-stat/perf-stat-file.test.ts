import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { renderMarkdown } from '../../../analysis/documents/render/markdown.ts'
import { perfStatFileDocument } from '../../../analysis/perf-stat/perf-stat-document.ts'
import { readPerfStatFile } from '../../../harness/perf-stat/perf-stat-file.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

const STARTED = '# started on Mon Mar  9 10:00:00 2026\n\n'
const table = (command: string, count: number, event = 'instructions') =>
  `${STARTED} Performance counter stats for ${command}:\n\n  100  cycles\n  ${count}  ${event}\n\n  1.0 seconds time elapsed\n`
const CSV = `${STARTED}100,,cycles,1,100.00,,\n`

async function read(...runs: string[]) {
  await using folder = await temporaryFolder()
  await writeFile(join(folder.path, 'stat'), runs.join(''))
  return await readPerfStatFile(join(folder.path, 'stat'))
}

test('appended runs keep their own commands, counters and ratios', async () => {
  const { name, perfStat, warnings, runs } = await read(table("'a'", 519), table("'b'", 214))
  const values = ({ counters }) => counters.map(({ value }) => value)
  assert.deepEqual(values(perfStat), [200, 733])
  assert.deepEqual(
    runs.map((run) => [run.command, run.wallS, ...values(run)]),
    [
      ["'a'", 1, 100, 519],
      ["'b'", 1, 100, 214],
    ],
  )
  const report = renderMarkdown(perfStatFileDocument(name, perfStat, warnings, runs))
  assert.match(report, /'a'.*5\.19.*\n.*'b'.*2\.14/)
})

for (const [name, runs, isMixed] of [
  ['one run', [CSV], false],
  ['repetitions of one command', [table("'a'", 1), table("'a' (5 runs)", 2)], false],
  ['different commands', [table("'a'", 1), table("'a -x'", 2)], true],
  ['different processes', [table("process id '1'", 1), table("process id '2'", 1)], true],
  ['different events', [table("'a'", 1), table("'a'", 2, 'branches')], true],
  ['runs without a command', [CSV, CSV], true],
] as const) {
  test(`the sum of ${name} has ${isMixed ? 'a' : 'no'} warning`, async () => {
    const { warnings } = await read(...runs)
    assert.equal(
      warnings.some(({ code }) => code === 'mixed-runs'),
      isMixed,
    )
  })
}

test('the means of perf stat -r are not called single runs', async () => {
  const titleOf = async (...tables) => {
    const { perfStat, runs } = await read(...tables)
    return perfStatFileDocument('f', { ...perfStat, wallS: null }, [], runs).title
  }
  const [plain, mean] = [table("'a'", 1), table("'a' (50 runs)", 1)]
  assert.equal(await titleOf(plain), 'Counters in f')
  assert.equal(await titleOf(mean), 'Counters in f, mean of 50 runs')
  assert.equal(await titleOf(plain, plain), 'Counters in f, sum of 2 runs')
  assert.match(await titleOf(mean, mean), /sum of 2 results, with means/)
})

test('the CPU time below the tables is added up, unless a run lacks it', async () => {
  const timed = `${table("'a'", 1)}\n  0.1 seconds user\n  0.3 seconds sys\n`
  const reportOf = async (...texts) => {
    const { name, perfStat, warnings, runs } = await read(...texts)
    return renderMarkdown(perfStatFileDocument(name, perfStat, warnings, runs))
  }
  assert.match(await reportOf(timed, timed), /800\sms.*40\.0\s%.*25\.0\s%.*75\.0\s%/)
  assert.doesNotMatch(await reportOf(timed, table("'a'", 1)), /CPU time/)
})
