/** Keeps the table of misconduct complete: a new command or flag fails here until it has a row, or a reason to have none. */

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { loadCommands } from '../../support/command-surface.ts'
import {
  COMMANDS_WITHOUT_ROW,
  FLAGS_WITHOUT_ROW,
  SETTINGS,
} from '../../support/misconduct/exemptions.ts'
import { MISCONDUCT } from '../../support/misconduct/kinds.ts'
import { COLUMNS, cellsOf } from '../../support/misconduct/mode.ts'
import { MODES } from '../../support/misconduct/modes.ts'
import { REAL_RUNS } from '../../support/misconduct/real-runs.ts'
import { TABLE } from '../../support/misconduct/table.ts'

const ADVICE = 'Add a row to test/support/misconduct/modes.ts, or a reason to exemptions.ts.'
const commands = await loadCommands()
const rowWords = Object.keys(TABLE).map((name) => name.split(' '))
const settings = Object.values(SETTINGS).flatMap((names) => names.split(' '))
const judging = commands.filter(({ id }) => rowWords.some(([command]) => command === id))

test('every command has a row, or a reason to have none', () => {
  const others = commands.filter((command) => !judging.includes(command)).map(({ id }) => id)
  assert.deepEqual(others.sort(), Object.keys(COMMANDS_WITHOUT_ROW).sort(), ADVICE)
})

test('every flag of those commands has a row, or a reason to have none', () => {
  const unlisted = judging.flatMap(({ id, flags }) =>
    Object.keys(flags)
      .filter((flag) => !settings.includes(flag) && FLAGS_WITHOUT_ROW[id]?.[flag] === undefined)
      .filter((flag) => !rowWords.some((words) => words[0] === id && words.includes(`--${flag}`)))
      .map((flag) => `${id} --${flag}`),
  )
  assert.deepEqual(unlisted, [], `${unlisted.join(', ')}: ${ADVICE}`)
})

test('every flag with a reason exists', () => {
  const exists = (flag: string, command?: string): boolean =>
    judging.some(({ id, flags }) => flag in flags && (command ?? id) === id)
  const gone = [
    ...settings.filter((flag) => !exists(flag)),
    ...Object.entries(FLAGS_WITHOUT_ROW).flatMap(([id, reasons]) =>
      Object.keys(reasons).filter((flag) => !exists(flag, id)),
    ),
  ]
  assert.deepEqual(gone, [])
})

test('a row runs the command and the flags of its name', () => {
  for (const [name, { command }] of Object.entries(TABLE)) {
    const unused = name.split(' ').filter((word) => !command.split(' ').includes(word))
    assert.deepEqual(unused, [], name)
  }
})

test('a row has a ✓ when healthy and in no other cell, and explains the cells that it lacks', () => {
  assert.deepEqual(
    COLUMNS.slice(1).filter((column) => column !== 'no namespaces'),
    Object.keys(MISCONDUCT),
  )
  for (const [name, mode] of Object.entries(TABLE)) {
    const cells = cellsOf(mode)
    const [control, ...others] = cells
    assert.deepEqual(control, ['healthy', '✓0'], name)
    for (const [column, outcome] of others)
      assert.match(outcome, /^[!✗-]\d+$/, `${name}: ${column}`)
    const columns = [...cells.map(([column]) => column), ...Object.keys(mode.omitted ?? {})]
    assert.deepEqual(columns.sort(), [...COLUMNS].sort(), name)
  }
})

test('a row has a run with real processes', () => {
  assert.deepEqual(Object.keys(REAL_RUNS), Object.keys(MODES))
  for (const [name, run] of Object.entries(REAL_RUNS)) {
    if ('command' in run) assert.equal(run.command.split(' ')[0], name.split(' ')[0])
    else if ('like' in run) assert.ok('command' in REAL_RUNS[run.like], name)
    else {
      const source = readFileSync(new URL(`../../${run.file}`, import.meta.url), 'utf8')
      const names = source.split('\n').filter((line) => /^\s*(?:test|it)\(/.test(line))
      assert.ok(names.join('\n').includes(run.test), `${run.file} has no test “${run.test}”`)
    }
  }
})
