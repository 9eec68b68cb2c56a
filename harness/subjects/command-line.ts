/**
 * Any program that speaks the agent contract, as the command that starts one member:
 * `./mine --bind {address} --join {seeds}`. No shell reads it.
 */
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { PRESETS } from '../../agent/protocol/presets.ts'
import { findProgram } from '../machine/command.ts'
import { commandWords } from '../machine/command-words.ts'
import { UserError } from '../machine/errors.ts'
import type { Member } from './adapter.ts'
import { fromAdapter } from './from-adapter.ts'
import type { Implementation, Overridable, Setting } from './implementation.ts'

const PLACES = /\{(\w+)\}/g
const OVERRIDABLE: readonly Overridable[] = ['key', 'name', 'advertise']
const KEY_BYTES = 32

/** `folder`: where members run, and where the files are that the command names; that of this process when left out. */
export function commandLine(text: string, folder?: string): Implementation {
  const words = commandWords(text).map((word) => inFolder(word, folder))
  const places = [...text.matchAll(PLACES)].map(([, name = '']) => name)
  const settings = places.filter((name): name is Setting => name in PRESETS.default)
  refuseUnusable(text, places)
  refuseUnfound(words[0] ?? '', folder)
  const name = basename(words[0] ?? '')
  const file = words.find((word) => word.includes('/') && existsSync(word))
  const clusterKey = randomBytes(KEY_BYTES).toString('base64')
  const implementation = fromAdapter({
    name,
    settings,
    overridable: OVERRIDABLE.filter((setting) => places.includes(setting)),
    prepare: () => ({
      program: words,
      cwd: folder,
      ...(file !== undefined && { files: [file], checkout: dirname(file) }),
    }),
    command: (member) => filled(member, clusterKey),
  })
  return {
    ...implementation,
    open: async (...request) => ({
      ...(await implementation.open(...request)),
      typedCommand: text,
    }),
  }
}

/** A file there under its whole name, by which other hosts know it, too. */
function inFolder(word: string, folder: string | undefined): string {
  if (folder === undefined || !word.includes('/')) return word
  const path = resolve(folder, word)
  return existsSync(path) ? path : word
}

/** A word with `{seeds}` or `{peers}` is repeated for each address, and so is an option before it. */
function filled(member: Member, clusterKey: string): string[] {
  const { program: words, seeds, peers, protocol, key = clusterKey } = member
  const lists = new Map([
    ['{seeds}', seeds],
    ['{peers}', peers],
  ])
  const values = new Map(Object.entries({ ...protocol, ...member, key }))
  const fill = (word: string, address = '') =>
    word.replaceAll(PLACES, (place, name) =>
      lists.has(place) ? address : String(values.get(name)),
    )
  return words.flatMap((word, index) => {
    if (word.startsWith('-') && lists.has(words[index + 1] ?? '')) return []
    const [place, addresses] = [...lists].find(([one]) => word.includes(one)) ?? []
    if (addresses === undefined) return [fill(word)]
    const before = words[index - 1] ?? ''
    const option = word === place && before.startsWith('-') ? [before] : []
    return addresses.flatMap((address) => [...option, fill(word, address)])
  })
}

/** A file that lies here and not on the PATH, where a command without a folder is looked for. */
function refuseUnfound(program: string, folder = '.'): void {
  if (program.includes('/') || findProgram(program) !== undefined) return
  if (!existsSync(resolve(folder, program))) return
  const suggestion = `To run the file in this directory, write ./${program}.`
  throw new UserError(`${program} is not on the PATH`, { suggestion, exitCode: 2 })
}

function refuseUnusable(text: string, places: readonly string[]): void {
  const known = new Set([
    'address',
    'host',
    'port',
    'seeds',
    'peers',
    'dataDir',
    ...OVERRIDABLE,
    ...Object.keys(PRESETS.default),
  ])
  const unknown = places.find((name) => !known.has(name))
  const hasAddress = places.includes('address') || places.includes('port')
  const problem = !hasAddress
    ? 'is missing {address}, the address to listen on'
    : !places.includes('seeds') && !places.includes('peers')
      ? 'is missing {seeds}, the members to join through'
      : unknown && `has an unknown {${unknown}}`
  if (problem === undefined) return
  throw new UserError(`the command ${JSON.stringify(text)} ${problem}`, {
    suggestion:
      "Write it as './mine --bind {address} --join {seeds}'. Other placeholders: {host}, {port}, {peers}, {name}, {advertise}, {key}, {dataDir} and settings such as {probeIntervalMs}.",
    exitCode: 2,
  })
}
