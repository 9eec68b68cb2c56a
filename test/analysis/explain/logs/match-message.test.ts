import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { factText, readLogs } from '../../../support/read-logs.ts'

const ROWS = readFileSync(new URL('../../../fixtures/log-messages.txt', import.meta.url), 'utf8')
  .split('\n')
  .filter((row) => row.includes(' =>'))

test('each log message yields its facts', () => {
  const actual = ROWS.map((row) => {
    const [line = ''] = row.split(' =>')
    const { observations, coverage } = readLogs({ log: line })
    const { unrelated, unrecognized } = coverage[0]?.skipped ?? {}
    const facts =
      (unrelated && '-') || (unrecognized && '?') || observations.map(factText).join('; ')
    return `${line} => ${facts}`.trimEnd()
  })
  assert.deepEqual(actual, ROWS)
})
