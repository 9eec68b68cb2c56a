import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { commandList } from '../../../../harness/cli/terminal/command-list.ts'
import { plain } from '../../../../harness/cli/terminal/paint.ts'

const commands = [
  { id: 'new', description: 'Something that no group has.' },
  { id: 'run', summary: 'Measure.' },
  { id: 'flamegraph', summary: 'Look.' },
  { id: 'flamegraph:diff', summary: 'Compare looks.' },
]

describe('the list of commands', () => {
  test('has the most used commands first, and unlisted commands last', () => {
    const lines = commandList(commands, { columns: 80, paint: plain }).split('\n')
    assert.deepEqual(lines.slice(1), [
      '  run         Measure.',
      'Trace and profile',
      '  flamegraph  Look.',
      'More',
      '  new         Something that no group has.',
    ])
  })

  test('stays within a narrow terminal', () => {
    const list = commandList(commands, { columns: 34, paint: plain })
    for (const line of list.split('\n')) assert.ok(line.length <= 34, line)
  })
})
