import assert from 'node:assert/strict'
import { test } from 'node:test'
import { shellWord } from '../../../analysis/formatting/shell-word.ts'
import { commandWords, splitVariables } from '../../../harness/machine/command-words.ts'
import { namedPaths } from '../../../harness/machine/files/named-paths.ts'

test('a backslash escapes as in a shell', () => {
  assert.deepEqual(commandWords(String.raw`./my\ member "{\"a\":1}" '\d+' ''`), [
    './my member',
    '{"a":1}',
    '\\d+',
    '',
  ])
  assert.deepEqual(splitVariables(String.raw`A=b\ c D="\"e f" ./mine`), {
    prefix: String.raw`env A=b\ c D="\"e f" `,
    command: './mine',
  })
})

test('words that swimbench quotes are read back', () => {
  const words = ["it's", 'a b', '$HOME', 'a\\b', '"']
  assert.deepEqual(commandWords(words.map(shellWord).join(' ')), words)
})

test('an open quote is refused in a command, but not in the name of a file', async () => {
  assert.throws(() => commandWords("./mine --name it's"), /quote is not closed/)
  assert.deepEqual(await namedPaths("Ann's run.csv"), [])
})
