import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import {
  commandsIn,
  membersOf,
  quotedCommands,
  subjectIn,
} from '../../../harness/subjects/typed-commands.ts'
import { temporaryFolder } from '../../support/temporary-folder.ts'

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

test('a Compose file or a Kubernetes manifest is refused, whatever its name and mode', async () => {
  await using folder = await temporaryFolder()
  const subjectOf = (name, text) => () => {
    writeFileSync(join(folder.path, name), text, { mode: 0o755 })
    return subjectIn([join(folder.path, name)])
  }
  const compose = '# Three members\nname: ring\nservices:\n  ring-1:\n'
  for (const [text, message] of [
    [compose, /is a Compose file/],
    ['{\n  "services": {}\n}', /is a Compose file/],
    ['---\nkind: StatefulSet\napiVersion: apps/v1\n', /is a Kubernetes manifest/],
    ['{"kind":"Pod","apiVersion":"v1"}', /is a Kubernetes manifest/],
  ])
    assert.throws(subjectOf('ring', text), { exitCode: 2, message })
  assert.doesNotThrow(subjectOf('script', `#!/bin/sh\ncat <<END\n${compose}END`))
  assert.doesNotThrow(subjectOf('binary', `\x7fELF\0\n${compose}`))
  assert.doesNotThrow(subjectOf('adapter.ts', `const text = \`\n${compose}\``))
  assert.doesNotThrow(subjectOf('trace', 'write(1, "{\\"apiVersion\\": 1, services: 2}", 9) = 9'))
  assert.doesNotThrow(() => subjectIn([folder.path]))
})

test('commands give the size of their cluster, unless the last can fill the usual one', () => {
  const sizeOf = (...commands) => membersOf(subjectIn(commands))
  const five = Array(5).fill('a {port}')
  assert.deepEqual(
    [sizeOf('a 1'), sizeOf('a 1', 'a 2'), sizeOf('a 1', 'a {port}'), sizeOf(...five)],
    [undefined, 2, undefined, 5],
  )
})
