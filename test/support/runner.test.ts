/** Tests the test runner: its suites, its ordering of files and its summary. */
import assert from 'node:assert/strict'
import { globSync } from 'node:fs'
import { test } from 'node:test'
import { summary } from '../runner/results.ts'
import { longestFirst } from '../runner/schedule.ts'
import { filesOf, LISTED } from '../runner/suites.ts'

test('every test file is in exactly one of the quick and slow suites', () => {
  assert.deepEqual(
    [...filesOf('quick'), ...filesOf('slow')].sort(),
    globSync('test/**/*.test.ts').sort(),
  )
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
