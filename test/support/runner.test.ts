/** Tests the test runner: its suites, its ordering of files and its summary. */
import assert from 'node:assert/strict'
import { randomInt } from 'node:crypto'
import { globSync } from 'node:fs'
import { test } from 'node:test'
import { fixDefaultSeeds } from '../runner/default-seeds.ts'
import { summary } from '../runner/results.ts'
import { longestFirst } from '../runner/schedule.ts'
import { filesOf, filesToRepeat, hasStandIns, LISTED, outgrownFiles } from '../runner/suites.ts'
import { repeatOnce } from './repeat-once.ts'

test('every test file is in exactly one of the quick and slow suites', () => {
  assert.deepEqual(
    [...filesOf('quick'), ...filesOf('slow')].sort(),
    globSync('test/**/*.test.ts').sort(),
  )
})

test('the two parts that CI runs are the whole slow suite', () => {
  assert.deepEqual(
    [...filesOf('slow-real'), ...filesOf('slow-virtual')].sort(),
    filesOf('slow').sort(),
  )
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

test('a file that is slow only for its cost keeps its stand-ins', () => {
  const files = ['experiment/storage', 'network/lan'].map((name) => `test/harness/${name}.test.ts`)
  assert.deepEqual(files.map(hasStandIns), [true, false])
})

test('the longest file of the slow suite starts first on a new machine', () => {
  assert.equal(longestFirst(filesOf('slow-virtual'), {})[0], 'test/end-to-end/misconduct.test.ts')
})

test('every listed pattern still matches a file', () => {
  assert.deepEqual(
    LISTED.filter((glob) => globSync(glob).length === 0),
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

test('only a few files with real time are repeated, and only if nothing else failed', () => {
  const real = ['run', 'jobs', 'peers', 'hosts'].map((name) => `test/end-to-end/${name}.test.ts`)
  assert.deepEqual(filesToRepeat([real[0], real[0], real[1]]), real.slice(0, 2))
  assert.deepEqual(filesToRepeat(real), [])
  for (const other of ['test/analysis/a.test.ts', 'test/end-to-end/misconduct.test.ts', 'a worker'])
    assert.deepEqual(filesToRepeat([real[0], other]), [], other)
})

test('the summary shows a first failure although its repetition passed', () => {
  const test = { file: 'a', name: 'b', detail: 'x', durationMs: 1 }
  const text = summary([{ ...test, outcome: 'passed' }], [], [{ ...test, outcome: 'failed' }])
  assert.ok(text.endsWith('✖ a > b\n    x\n\n1 passed, 0 failed, 0 skipped, 1 repeated'), text)
})

test('a smoke test gets two attempts, and its first failure is printed', async () => {
  const printed: string[] = []
  const failing = (failures: number) => {
    let attempts = 0
    const attempt = async () => (++attempts > failures ? attempts : assert.fail(`no ${attempts}`))
    return repeatOnce('a', attempt, (text) => printed.push(text))
  }
  assert.deepEqual([await failing(0), await failing(1)], [1, 2])
  await assert.rejects(failing(2), /no 2/)
  assert.deepEqual(printed, ['repeating a: no 1', 'repeating a: no 1'])
})

test('default seeds differ within a file, and are the same in every run', () => {
  const draws = () => {
    using _ = fixDefaultSeeds()
    return [randomInt(2 ** 32), randomInt(2 ** 32), randomInt(7, 8)]
  }
  const first = draws()
  assert.deepEqual(draws(), first)
  assert.deepEqual([first[0] === first[1], first[2]], [false, 7])
})
