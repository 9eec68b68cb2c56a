/** Released exports, commands and flags still exist. Additions need no change here. */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { Command } from '@oclif/core'
import { currentName } from '../../analysis/records/former-names.ts'
import { ownWordsFor } from '../../harness/cli/command-line/read-call.ts'
import { loadCommands } from '../support/command-surface.ts'
import { readNames } from './names.ts'
import { missingFrom, RELEASES, readSnapshot } from './releases.ts'
import { exportSurface } from './surface.ts'

type Commands = Record<string, { args: string[]; flags: string[] }>

/** A flag in a snapshot: `-n --nodes=<n>`, `--[no-]spans`, `--fail-on=regression|inconclusive...`. */
const FLAG = /^(?:-(\w) )?--(\[no-\])?([\w-]+)(?:=(.*?)(\.\.\.)?)?$/

function acceptsFlag({ flags }: Command.Loadable, released: string): boolean {
  const [, char, negatable, name = '', takes, repeatable] = FLAG.exec(released) ?? []
  const flag = flags[name] ?? Object.values(flags).find(({ aliases }) => aliases?.includes(name))
  if (flag === undefined || (char !== undefined && flag.char !== char)) return false
  if (flag.type === 'boolean') return takes === undefined && (!negatable || flag.allowNo)
  if (takes === undefined || (repeatable && !flag.multiple)) return false
  return takes.split('|').every((choice) => flag.options?.includes(choice) ?? true)
}

function acceptsArgument({ args }: Command.Loadable, released: string, index: number): boolean {
  const all = Object.values(args)
  return all.some(({ multiple }) => multiple) || (index < all.length && !released.endsWith('...'))
}

const commands = await loadCommands()
const exported = exportSurface()

for (const release of RELEASES) {
  describe(`the surface of ${release}`, () => {
    test('keeps its exports and its metric, span and attribute names', () => {
      // A renamed metric is still accepted under its former name.
      const released = readSnapshot<string[]>(release, 'exports').map((entry) =>
        entry.replace(/(?<=^metric ).*/, currentName),
      )
      assert.deepEqual(missingFrom(exported, released), [])
    })

    test('keeps its commands, arguments and flags', () => {
      const released = Object.entries(readSnapshot<Commands>(release, 'commands'))
      const lost = released.flatMap(([name, { args, flags }]) => {
        const command = commands.find(({ id }) => id === ownWordsFor(name)[0])
        if (command === undefined) return [name]
        return [
          ...args.filter((arg, index) => !acceptsArgument(command, arg, index)),
          ...flags.filter((flag) => !acceptsFlag(command, flag)),
        ].map((what) => `${name} ${what}`)
      })
      assert.deepEqual(lost, [])
    })
  })
}

test('released warning codes and environment variables keep their names', async () => {
  const released = RELEASES.slice(RELEASES.indexOf('d8434e6')).flatMap((release) =>
    readSnapshot<string[]>(release, 'names'),
  )
  assert.deepEqual(missingFrom(await readNames(join(import.meta.dirname, '../..')), released), [])
})
