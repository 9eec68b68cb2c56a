import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TimedLines } from '../../../../harness/cluster/members/timed-lines.ts'

test('a suspicion counts for a crash only if it names the victim, between the crash and its detection', () => {
  const lines = new TimedLines()
  lines.noteSuspicion('a', 1e9)
  lines.noteSuspicion('b', 11e9)
  lines.noteSuspicion('a', 12e9)
  lines.noteSuspicion('a', 13e9)
  assert.equal(lines.firstSuspicionS('a', 10e9, 5), 2)
  assert.equal(lines.firstSuspicionS('a', 2e9, 5), null)
  assert.equal(lines.firstSuspicionS('c', 10e9, 5), null)
})

test('the example is the first match, without secrets', () => {
  const lines = new TimedLines()
  for (const peer of ['a', 'b']) lines.noteExample('dead', `12:00 ${peer} is dead`, /\w is dead/)
  lines.noteExample('suspect', 'password=hunter2hunter2 suspects a', /\w+ suspects \w/)
  assert.equal(lines.examples.dead, 'a is dead')
  assert.match(lines.examples.suspect, /^password=(?!.*hunter)/)
})
