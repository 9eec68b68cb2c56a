/** Tests the test runner: its suites, its ordering of files and its summary. */
import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { budgetReport } from '../runner/budget.ts'
import { summary } from '../runner/results.ts'
import { ESTIMATES_MS, longestFirst } from '../runner/schedule.ts'
import { filesOf, LISTED, outgrownFiles } from '../runner/suites.ts'
import { WorkerProcess } from '../runner/worker-process.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('the stages of CI have every test file once', () => {
  const stages = /^STAGES=\(static (.*)\)$/m.exec(readFileSync('.ci/run', 'utf8'))[1].split(' ')
  assert.deepEqual(stages.flatMap(filesOf).sort(), globSync('test/**/*.test.ts').sort())
})

test('the budget is scaled by the build, and names the costliest files', () => {
  const cheap = Array.from({ length: 12 }, (_, index) => `quick 1.5 cheap-${index}`)
  const log = ['static 22 build', 'static 68 checks', 'real 2960.4 a', 'real 30 b', ...cheap]
  const rows = budgetReport(log.join('\n'))
    .split('\n')
    .map((line) => line.split(/ +/).join(' '))
  assert.deepEqual(rows.slice(1, 4), [
    'static 90 s of 100 s',
    'quick 18 s of 320 s',
    'real 2990 s of 2860 s over by 130 s',
  ])
  assert.deepEqual([rows.length, ...rows.slice(6, 8)], [16, 'real 2960 s a', 'real 30 s b'])
})

test('a quick file over two CPU seconds is named, unless it is a real run of a main command', () => {
  const outgrown = outgrownFiles({
    'test/analysis/new.test.ts': 2001,
    'test/analysis/cheap.test.ts': 2000,
    'test/analysis/new.calibration.test.ts': 9000,
    'test/end-to-end/main-commands.test.ts': 40_000,
    'test/end-to-end/run.test.ts': 40_000,
  })
  assert.deepEqual(outgrown, ['test/analysis/new.test.ts'])
  assert.match(summary([], outgrown), /costly-files\.ts:\n {2}test\/analysis\/new\.test\.ts\n/)
})

test('no rule depends on a folder within test/analysis or test/harness', () => {
  const inFolders = LISTED.filter((glob) => /^test\/(analysis|harness)\/[^*]/.test(glob))
  assert.deepEqual(
    inFolders.filter((glob) => /[*{]/.test(glob)),
    [],
  )
})

test('a mock ends with its file, even if none of that file’s tests is selected', async () => {
  await using folder = await temporaryFolder()
  const outcomes: string[] = []
  const worker = new WorkerProcess('process', 'selected', ({ outcome }) => outcomes.push(outcome))
  for (const name of ['other', 'selected']) {
    const file = join(folder.path, `${name}.mjs`)
    await writeFile(
      file,
      `import { test } from 'node:test'
      import { disposeAfterFile } from ${JSON.stringify(import.meta.resolve('../runner/file-scope.ts'))}
      globalThis.mocks = (globalThis.mocks ?? 0) + 1
      disposeAfterFile({ [Symbol.dispose]: () => globalThis.mocks-- })
      test('${name}', (t) => t.assert.equal(globalThis.mocks, 1))`,
    )
    await worker.run(file)
  }
  await worker.end()
  assert.deepEqual(outcomes, ['passed'])
})

test('every listed pattern still matches a file', () => {
  assert.deepEqual(
    [...LISTED, ...Object.keys(ESTIMATES_MS)].filter((glob) => globSync(glob).length === 0),
    [],
  )
})

test('measured times decide the order, and estimates stand in for missing ones', () => {
  const [unit, endToEnd] = ['test/architecture.test.ts', 'test/end-to-end/run.test.ts']
  assert.deepEqual(longestFirst([unit, endToEnd], {}), [endToEnd, unit])
  assert.deepEqual(longestFirst([endToEnd, unit], { [endToEnd]: 1, [unit]: 2 }), [unit, endToEnd])
})

test('the summary has each failure in full, and ends with the counts', () => {
  const outcomes = ['passed', 'passed', 'passed', 'failed', 'skipped', 'skipped'] as const
  const text = summary(
    outcomes.map((outcome) => ({ file: 'a', name: 'b', outcome, detail: 'x\ny', durationMs: 1 })),
  )
  assert.ok(text.endsWith('✖ a > b\n    x\n    y\n\n3 passed, 1 failed, 2 skipped'), text)
})
