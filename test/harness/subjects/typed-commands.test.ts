import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  commandsIn,
  membersOf,
  quotedCommands,
  subjectIn,
} from '../../../harness/subjects/typed-commands.ts'

test('several commands are one subject, and a command of several lines stays one', () => {
  const commands = ['./mine\n  --port 1', "sh -c 'a;\nb' {port}"]
  assert.deepEqual(commandsIn(subjectIn(commands)), commands)
  assert.equal(quotedCommands(subjectIn(['a 1', 'b 2']), '--start'), "--start 'a 1' --start 'b 2'")
})

test('the words of a command without quotes are refused', () => {
  for (const args of [
    ['./mine', '9000'],
    ['serf', '30s'],
    ['./README.md', './LICENSE'],
  ])
    assert.throws(() => subjectIn(args), { exitCode: 2 })
})

test('commands give the size of their cluster, unless the last can fill the usual one', () => {
  const sizeOf = (...commands) => membersOf(subjectIn(commands))
  const five = Array(5).fill('a {port}')
  assert.deepEqual(
    [sizeOf('a 1'), sizeOf('a 1', 'a 2'), sizeOf('a 1', 'a {port}'), sizeOf(...five)],
    [undefined, 2, undefined, 5],
  )
})
