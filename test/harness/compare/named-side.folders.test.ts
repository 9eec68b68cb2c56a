import assert from 'node:assert/strict'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { refuseSame, sideNamed } from '../../../harness/compare/named-side.ts'
import { writeRecord } from '../../../harness/store/write-run.ts'
import { sampleRun } from '../../support/sample-run.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

test('a side keeps its unreadable records, and a pattern skips files that are not records', async () => {
  await using folder = await temporaryFolder()
  const [side, places] = [join(folder.path, 'side'), { resultsDir: folder.path, repository: '.' }]
  await writeRecord(join(side, 'good'), sampleRun({ agents: 2, durationS: 1 }).record)
  for (const name of ['broken', 'empty']) mkdirSync(join(side, name))
  for (const name of ['side/broken/record.json', 'side.txt'])
    writeFileSync(join(folder.path, name), '{')
  const { runs, broken } = (await sideNamed(`${side}*`, places)) as never
  assert.deepEqual(
    [runs, broken].map((list) => list.map(({ folder }) => folder)),
    [[join(side, 'good')], [join(side, 'broken')]],
  )
  assert.equal((await sideNamed(`${side}.txt`, places)).kind, 'samples')
  await assert.rejects(sideNamed(join(side, 'empty'), places), /no run record found/)
})

test('the same runs are refused in any order, but two sides without runs are not', () => {
  const side = (...folders: string[]) => ({ runs: folders.map((folder) => ({ folder })) }) as never
  assert.throws(() => refuseSame(side('a', 'b'), side('b', 'a')), /both the same runs/)
  assert.doesNotThrow(() => refuseSame(side(), side()))
})
