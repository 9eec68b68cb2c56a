/** A Go benchmark's measures beside its time, in one file and in a file for each run. */
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import type { History } from '../../../analysis/history/history.ts'
import { decideHistory } from '../../../analysis/history/history-document.ts'
import { readSampleHistory } from '../../../harness/history/read-samples.ts'
import { goLines } from '../../support/compared-texts.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

async function historyOf(
  measuresAt: (run: number) => string,
  isFilePerRun: boolean,
): Promise<History> {
  await using folder = await temporaryFolder()
  const lines = Array.from({ length: 40 }, (_, run) =>
    goLines('Merge', [1000 + (run % 3)], measuresAt(run)),
  )
  for (const [index, text] of (isFilePerRun ? lines : [lines.join('')]).entries())
    await writeFile(join(folder.path, `${10 + index}.txt`), text)
  const { history } = await readSampleHistory(
    `merge=${folder.path}/${isFilePerRun ? '*' : 10}.txt`,
    {
      metrics: undefined,
      since: undefined,
      scenario: undefined,
      like: undefined,
      resultsDir: folder.path,
      folder: folder.path,
    },
  )
  return history
}

for (const isFilePerRun of [false, true]) {
  const source = isFilePerRun ? 'a file for each run' : 'one file'

  test(`more allocations in ${source} are found at their run, although the first runs lack them`, async () => {
    for (const before of [0, 4]) {
      const history = await historyOf(
        (run) => (run < 5 ? '' : `${run < 25 ? before : 8} allocs/op`),
        isFilePerRun,
      )
      const steps = history.series.flatMap(({ id, steps }) =>
        steps.map(({ to, direction }) => [id, to, direction]),
      )
      assert.deepEqual(steps, [['allocs/op', 25, 'worse']])
      assert.notEqual(decideHistory(history).mark, 'good')
    }
  })

  test(`steady allocations in ${source} get a ✓, but a fall in an unknown direction does not`, async () => {
    const steady = await historyOf(() => '9 MB/s 64 B/op 0 allocs/op', isFilePerRun)
    assert.deepEqual(
      [decideHistory(steady).mark, ...steady.series.slice(1).map(({ id }) => id)],
      ['good', 'B/op'],
    )
    const fallen = await historyOf((run) => `${run < 25 ? 8 : 4} hits/op`, isFilePerRun)
    assert.equal(decideHistory(fallen).mark, 'attention')
  })
}

test('a gain stays one if the newest row is first, and is none among unknown commits', async () => {
  await using folder = await temporaryFolder()
  const path = join(folder.path, 'rtt.csv')
  const namings = {
    version: (step: number) => `v1.${step}.0`,
    build: (step: number) => `${100 + step}`,
    date: (step: number) => `${(step % 12) + 1}/1/${2024 + Math.floor(step / 12)}`,
    commit: (step: number) => `${step}f`.padEnd(10, 'a'),
  }
  for (const [heading, nameOf] of Object.entries(namings)) {
    const rows = Array.from({ length: 24 }, (_, at) => [
      nameOf(at),
      (at < 12 ? 200 : 100) + (at % 3),
    ])
    await writeFile(path, [`${heading},rtt_us`, ...rows.toReversed()].join('\n'))
    const { history } = await readSampleHistory(path, {
      resultsDir: folder.path,
      folder: folder.path,
    })
    assert.deepEqual(
      [
        decideHistory(history).mark,
        history.series[0]?.isDirectionUnknown,
        history.warnings.some(({ code }) => code === 'order-unknown'),
      ],
      heading === 'commit' ? ['attention', true, true] : ['good', undefined, false],
      heading,
    )
  }
})
