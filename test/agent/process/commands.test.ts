/** A line of stdin parses to a command or an error message, and never throws. */
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { parseCommand } from '../../../agent/process/commands.ts'

test('every command of the contract is read', () => {
  const commands = [
    { command: 'leave' },
    { command: 'leave', agent: '127.0.0.1:9000' },
    { command: 'shutdown' },
    { command: 'report' },
    { command: 'publish', payload: 'x'.repeat(512), agent: '127.0.0.1:9000' },
    { command: 'set-metadata', metadata: 'role=cache', agent: '127.0.0.1:9000' },
  ]
  for (const command of commands) {
    assert.deepEqual(parseCommand(JSON.stringify(command)), { ok: true, command })
  }
})

test('an invalid command is rejected with the reason', () => {
  const problems: [string, RegExp][] = [
    ['shutdown', /one JSON object per line/],
    ['[]', /unknown command/],
    ['null', /JSON object/],
    ['{"command":"explode"}', /"explode".*leave, shutdown/],
    ['{"command":"leave","agent":7}', /agent must be/],
    ['{"command":"exercise","seed":-1}', /needs seed/],
    ['{"command":"publish"}', /needs payload/],
    [JSON.stringify({ command: 'publish', payload: 'x'.repeat(513) }), /at most 512/],
    ['{"command":"set-metadata"}', /needs metadata/],
    [JSON.stringify({ command: 'set-metadata', metadata: 'ä'.repeat(257) }), /at most 512/],
  ]
  for (const [line, expected] of problems) {
    const parsed = parseCommand(line)
    assert.match(parsed.ok ? 'accepted' : parsed.problem, expected)
  }
})

test('no line throws', async () => {
  await fc.assert(fc.property(fc.string(), (line) => parseCommand(line).ok === false || true))
  await fc.assert(fc.property(fc.json(), (line) => typeof parseCommand(line).ok === 'boolean'))
})
