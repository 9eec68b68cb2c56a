import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lastLinesIn } from '../../../analysis/readers/crash-report.ts'

const line = (fields) => `ts=2026-01-01T10:00:00.000Z caller=main.go:1 ${fields}`
const SHUTDOWN = [
  line('level=info msg="leaving"'),
  line('level=warn msg="unable to leave" err="timeout"'),
  ...Array(4).fill(line('level=debug msg="maintenance"')),
]

test('the reason for an exit is quoted although the shutdown was logged after it', () => {
  for (const fields of ['level=error msg="no template"', 'msg="bad config" err="no template"']) {
    const quoted = lastLinesIn([line(fields), ...SHUTDOWN].join('\n'))
    assert.deepEqual(quoted, [line(fields), SHUTDOWN.at(-1)])
  }
})

test('an earlier error does not displace last words that are not a log entry', () => {
  const output = [line('level=error msg="dial failed"'), ...SHUTDOWN, 'cannot open the lock file']
  assert.deepEqual(lastLinesIn(output.join('\n')), output.slice(-5))
})

test("Maven's reason is quoted, and not its advice on its own flags", () => {
  const reason = '[ERROR] Failed to execute goal on project gossip: Could not resolve dependencies'
  const advice = Array(6).fill('[ERROR] Re-run Maven using the -X switch.')
  assert.deepEqual(lastLinesIn([`${reason} -> [Help 1]`, ...advice].join('\n')), [reason])
})
