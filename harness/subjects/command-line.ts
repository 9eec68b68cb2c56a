/**
 * The adapter for any program, given as the command that starts one member:
 * `./mine --bind {address} --join {seeds}`. The command is not passed to a shell.
 */

import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { hostOf, portOf } from '../../analysis/readers/packets/address.ts'
import { findProgram } from '../machine/command.ts'
import { commandWords, splitVariables } from '../machine/command-words.ts'
import { refuse } from '../machine/option.ts'
import type { Member } from './adapter.ts'
import { placementOf, refuseCommand, SEED_PLACEHOLDERS } from './command-placement.ts'
import { fromAdapter } from './from-adapter.ts'
import type { Implementation, Overridable, Setting } from './implementation.ts'
import { ObservedCommand } from './observed-command.ts'
import { isShellScript, programName } from './program-name.ts'
import type { FirstSeed } from './seed-search.ts'

const PLACEHOLDER = /\{(\w+)\}/g
const OVERRIDABLE: readonly Overridable[] = ['key', 'name', 'advertise']
/** A seed as the value of the option before it, such as `{seedHost}:{seedPort}` or `udp://{seed}`. */
const SEED_VALUE = /^(?!-)[^\s=]*\{seed(?:Host|Port)?\}\S*$/
const KEY_BYTES = 32

type Filling = { readonly clusterKey: string; readonly firstSeed: FirstSeed | undefined }

/** Members run in `folder`, and relative paths in the command start there. The default is the working directory. */
export function commandLine(text: string, folder?: string): Implementation {
  const words = commandWords(withoutShell(text, folder)).map((word) => inFolder(word, folder))
  const placeholders = [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name)
  const settings = placeholders.filter((name): name is Setting => name in PRESETS.default)
  const { port, namedPorts, ...placement } = placementOf(text, words)
  validatePlaceholders(text, placeholders)
  // Among the variables may be another PATH.
  if (!text.includes('PATH='))
    requireOnPath(commandWords(splitVariables(text).command)[0] ?? '', folder)
  const name = programName(words)
  const file = words.find((word) => word.includes('/') && existsSync(word))
  const clusterKey = randomBytes(KEY_BYTES).toString('base64')
  const implementationFor = (observed?: ObservedCommand): Implementation =>
    fromAdapter({
      name,
      settings,
      ...placement,
      overridable: OVERRIDABLE.filter((setting) => placeholders.includes(setting)),
      prepare: () => ({
        program: words,
        cwd: folder,
        ...(file !== undefined && { files: [file], checkout: dirname(file) }),
      }),
      command: (member) =>
        fillPlaceholders(member, { clusterKey, firstSeed: observed?.seeds.changed }),
    })
  return {
    ...implementationFor(),
    async open(...request) {
      const observed = new ObservedCommand(namedPorts, text)
      const program = await implementationFor(observed).open(...request)
      return { ...program, typedCommand: text, observed, port }
    },
  }
}

/** Puts `env` before leading variables, unless the first word is the path of a program, such as `mode=fast/mine`. */
export function withoutShell(text: string, folder = '.'): string {
  if (existsSync(resolve(folder, commandWords(text)[0] ?? ''))) return text
  const { prefix, command } = splitVariables(text)
  return prefix + command
}

/** Makes the path of a file in `folder` absolute, so that it can be mapped to its copy on remote hosts. */
function inFolder(word: string, folder: string | undefined): string {
  if (folder === undefined || !word.includes('/')) return word
  const path = resolve(folder, word)
  return existsSync(path) ? path : word
}

/** A word with a list such as `{seeds}` is repeated for each address, and so is an option before it, also in a shell's script. */
function fillPlaceholders(member: Member, filling: Filling, words = member.program): string[] {
  const { peers, protocol, key = filling.clusterKey } = member
  const firstSeed = member.seeds.length === 0 ? filling.firstSeed : undefined
  const seeds = firstSeed === 'itself' ? [member.address] : member.seeds
  const lists = new Map([
    ['{seeds}', seeds],
    ['{peers}', peers],
    ['{seedPorts}', seeds.map((seed) => String(portOf(seed)))],
    ['{peerPorts}', peers.map((peer) => String(portOf(peer)))],
  ])
  if (firstSeed === 'none')
    for (const one of ['{seed}', '{seedHost}', '{seedPort}']) lists.set(one, [])
  const seed = seeds[0] ?? member.address
  const ofSeed = { seed, seedHost: hostOf(seed), seedPort: portOf(seed) }
  const values = new Map(Object.entries({ ...ofSeed, ...protocol, ...member, key }))
  const fill = (word: string, address = '') =>
    word.replaceAll(PLACEHOLDER, (placeholder, name) =>
      lists.has(placeholder) ? address : String(values.get(name)),
    )
  return words.flatMap((word, index) => {
    const value = words[index + 1] ?? ''
    const isLeftOut = firstSeed === 'none' && SEED_VALUE.test(value) && !word.includes('=')
    if (word.startsWith('-') && (lists.has(value) || isLeftOut)) return []
    const [placeholder, addresses] = [...lists].find(([one]) => word.includes(one)) ?? []
    if (addresses === undefined) return [fill(word)]
    if (isShellScript(words, index))
      return [fillPlaceholders(member, filling, word.split(' ')).join(' ')]
    const previousWord = words[index - 1] ?? ''
    const option = word === placeholder && previousWord.startsWith('-') ? [previousWord] : []
    return addresses.flatMap((address) => [...option, fill(word, address)])
  })
}

/** Rejects a bare program name that is a file in `folder` but is not on the PATH, where it would be looked up. */
function requireOnPath(program: string, folder = '.'): void {
  if (program.includes('/') || findProgram(program) !== undefined) return
  if (!existsSync(resolve(folder, program))) return
  const suggestion = `To run the file in this directory, write ./${program}.`
  refuse(`${program} is not on the PATH`, suggestion)
}

function validatePlaceholders(text: string, placeholders: readonly string[]): void {
  const validNames = new Set([
    'address',
    'host',
    'port',
    ...SEED_PLACEHOLDERS,
    'index',
    'dataDir',
    ...OVERRIDABLE,
    ...Object.keys(PRESETS.default),
  ])
  const invalidName = placeholders.find((name) => !validNames.has(name))
  if (invalidName !== undefined) refuseCommand(text, `has an unknown {${invalidName}}`)
}
