/**
 * The adapter for any program that follows the agent contract, given as the command that starts one member:
 * `./mine --bind {address} --join {seeds}`. The command is not passed to a shell.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { portOf } from '../../analysis/readers/packets/address.ts'
import { findProgram } from '../machine/command.ts'
import { commandWords } from '../machine/command-words.ts'
import { refuse } from '../machine/option.ts'
import { DEFAULT_BASE_PORT } from '../machine/ports.ts'
import type { Adapter, Member } from './adapter.ts'
import { fromAdapter } from './from-adapter.ts'
import type { Implementation, Overridable, Setting } from './implementation.ts'
import { isShellScript, programName } from './program-name.ts'

const PLACEHOLDER = /\{(\w+)\}/g
const OVERRIDABLE: readonly Overridable[] = ['key', 'name', 'advertise']
const KEY_BYTES = 32

/** Members run in `folder`, and relative paths in the command start there. The default is the working directory. */
export function commandLine(text: string, folder?: string): Implementation {
  const words = commandWords(text).map((word) => inFolder(word, folder))
  const placeholders = [...text.matchAll(PLACEHOLDER)].map(([, name = '']) => name)
  const settings = placeholders.filter((name): name is Setting => name in PRESETS.default)
  validatePlaceholders(text, placeholders)
  requireOnPath(words[0] ?? '', folder)
  const name = programName(words)
  const file = words.find((word) => word.includes('/') && existsSync(word))
  const clusterKey = randomBytes(KEY_BYTES).toString('base64')
  const implementation = fromAdapter({
    name,
    settings,
    ...placement(placeholders),
    overridable: OVERRIDABLE.filter((setting) => placeholders.includes(setting)),
    prepare: () => ({
      program: words,
      cwd: folder,
      ...(file !== undefined && { files: [file], checkout: dirname(file) }),
    }),
    command: (member) => fillPlaceholders(member, clusterKey),
  })
  return {
    ...implementation,
    open: async (...request) => ({
      ...(await implementation.open(...request)),
      typedCommand: text,
    }),
  }
}

/** A program that is told no host can find its peers only on its own. One that is told no port derives it from its index. */
function placement(placeholders: readonly string[]): Pick<Adapter, 'network' | 'ports'> {
  const has = (...names: string[]): boolean => names.some((name) => placeholders.includes(name))
  if (!has('address', 'port')) return { ports: (index) => DEFAULT_BASE_PORT + index }
  return has('seeds', 'peers') ? {} : { network: 'loopback' }
}

/** Makes the path of a file in `folder` absolute, so that it can be mapped to its copy on remote hosts. */
function inFolder(word: string, folder: string | undefined): string {
  if (folder === undefined || !word.includes('/')) return word
  const path = resolve(folder, word)
  return existsSync(path) ? path : word
}

/** A word with a list such as `{seeds}` is repeated for each address, and so is an option before it, also in a shell's script. */
function fillPlaceholders(member: Member, clusterKey: string, words = member.program): string[] {
  const { seeds, peers, protocol, key = clusterKey } = member
  const lists = new Map([
    ['{seeds}', seeds],
    ['{peers}', peers],
    ['{seedPorts}', seeds.map((seed) => String(portOf(seed)))],
    ['{peerPorts}', peers.map((peer) => String(portOf(peer)))],
  ])
  const values = new Map(Object.entries({ ...protocol, ...member, key }))
  const fill = (word: string, address = '') =>
    word.replaceAll(PLACEHOLDER, (placeholder, name) =>
      lists.has(placeholder) ? address : String(values.get(name)),
    )
  return words.flatMap((word, index) => {
    if (word.startsWith('-') && lists.has(words[index + 1] ?? '')) return []
    const [placeholder, addresses] = [...lists].find(([one]) => word.includes(one)) ?? []
    if (addresses === undefined) return [fill(word)]
    if (isShellScript(words, index))
      return [fillPlaceholders(member, clusterKey, word.split(' ')).join(' ')]
    const previousWord = words[index - 1] ?? ''
    const option = word === placeholder && previousWord.startsWith('-') ? [previousWord] : []
    return addresses.flatMap((address) => [...option, fill(word, address)])
  })
}

/** Rejects a bare program name that is a file in `folder` but is not on the PATH, where it would be looked up, and `A=b`. */
function requireOnPath(program: string, folder = '.'): void {
  if (/^\w+=/.test(program) && !existsSync(resolve(folder, program))) {
    const variable = program.slice(0, program.indexOf('='))
    refuse(
      'the command is not run by a shell, so it cannot start with a variable',
      `Write env before ${variable}=….`,
    )
  }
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
    'seeds',
    'peers',
    'seedPorts',
    'peerPorts',
    'index',
    'dataDir',
    ...OVERRIDABLE,
    ...Object.keys(PRESETS.default),
  ])
  const invalidName = placeholders.find((name) => !validNames.has(name))
  const has = (...names: string[]): boolean => names.some((name) => placeholders.includes(name))
  // A program that takes only a port or an index may know its peers by itself.
  const lacksSeeds = has('address', 'host') && !has('seeds', 'peers', 'seedPorts', 'peerPorts')
  const problem = !has('address', 'port', 'index')
    ? 'is missing {address}, the address to listen on'
    : lacksSeeds
      ? 'is missing {seeds}, the members to join through'
      : invalidName && `has an unknown {${invalidName}}`
  if (problem === undefined) return
  refuse(
    `the command ${JSON.stringify(text)} ${problem}`,
    "Write it as './mine --bind {address} --join {seeds}'. Other placeholders: {host}, {port}, {index}, {peers}, {seedPorts}, {peerPorts}, {name}, {advertise}, {key}, {dataDir} and settings such as {probeIntervalMs}.",
  )
}
