/** Checks example command lines from the help and the manual with the real parser. */
import assert from 'node:assert/strict'
import { type Command, Flags, Parser } from '@oclif/core'
import { readCall } from '../../harness/cli/command-line/read-call.ts'

/** Extracts swimbench's arguments from a command line, split and unquoted as a shell would. */
export function wordsOf(line: string): string[] {
  const words = [...line.matchAll(/(?:'[^']*'|"[^"]*"|[^\s'"])+/g)].map(([word]) => word)
  const [, ...own] = words.slice(words.indexOf('swimbench'))
  const end = own.findIndex((word) => /^(?:[|&#>]|<\()/.test(word))
  return own.slice(0, end < 0 ? undefined : end).map((word) => word.replace(/['"]/g, ''))
}

/** Rejects if the command, a flag or a value is not valid. */
export async function parseExample(example: string, commands: Command.Loadable[]): Promise<void> {
  const call = readCall(
    wordsOf(example),
    commands.map(({ id }) => id),
  )
  assert.ok(call.asks === 'command')
  const command = await commands.find(({ id }) => id === call.id)?.load()
  assert.ok(command !== undefined)
  const { args, flags, baseFlags, enableJsonFlag } = command
  const json = enableJsonFlag ? { json: Flags.boolean() } : {}
  await Parser.parse([...call.argv], { args, flags: { ...baseFlags, ...flags, ...json } })
}
