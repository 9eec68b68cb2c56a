/**
 * Any program that speaks the agent contract, as the command that starts one member:
 * `./mine --bind {address} --join {seeds}`. No shell reads it.
 */
import { existsSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { PRESETS } from '../../../agent/protocol/presets.ts'
import { findProgram } from '../../machine/command.ts'
import { commandWords } from '../../machine/command-words.ts'
import { UserError } from '../../machine/errors.ts'
import type { CommandLine } from '../../machine/namespaces.ts'
import type { Implementation, MemberOptions, Setting } from './implementation.ts'

const PLACES = /\{(\w+)\}/g

/** `folder`: where members run, and where the files are that the command names; that of this process when left out. */
export function commandLine(text: string, folder?: string): Implementation {
  const words = commandWords(text).map((word) => inFolder(word, folder))
  const places = [...text.matchAll(PLACES)].map(([, name = '']) => name)
  const settings = places.filter((name): name is Setting => name in PRESETS.default)
  refuseUnusable(text, places)
  refuseUnfound(words[0] ?? '', folder)
  const name = basename(words[0] ?? '')
  const file = words.find((word) => word.includes('/') && existsSync(word))
  return {
    name,
    presets: [],
    knobs: settings,
    open: async () => ({
      name,
      isOurs: false,
      settings,
      ...(file !== undefined && { files: [file], checkout: dirname(file) }),
      start: (member) => ({
        ...filled(words, member),
        ...(folder !== undefined && { cwd: folder }),
      }),
    }),
  }
}

/** A file there under its whole name, by which other hosts know it, too. */
function inFolder(word: string, folder: string | undefined): string {
  if (folder === undefined || !word.includes('/')) return word
  const path = resolve(folder, word)
  return existsSync(path) ? path : word
}

/** A word with `{seeds}` is there once for each of them, and an option before it, too: the first member has none. */
function filled(words: readonly string[], { addresses, join, protocol }: MemberOptions) {
  const [address = ''] = addresses
  const colon = address.lastIndexOf(':')
  const [host, port] = [address.slice(0, colon), address.slice(colon + 1)]
  const values = new Map(Object.entries({ ...protocol, address, host, port }))
  const fill = (word: string, seed = '') =>
    word.replaceAll(PLACES, (_, name) => String(values.get(name) ?? seed))
  const [file = '', ...args] = words.flatMap((word, index) => {
    const next = words[index + 1]
    if (word.startsWith('-') && next === '{seeds}') return []
    if (!word.includes('{seeds}')) return [fill(word)]
    const before = words[index - 1] ?? ''
    const option = word === '{seeds}' && before.startsWith('-') ? [before] : []
    return join.flatMap((seed) => [...option, fill(word, seed)])
  })
  return { file, args } satisfies CommandLine
}

/** A file that lies here and not on the PATH, where a command without a folder is looked for. */
function refuseUnfound(program: string, folder = '.'): void {
  if (program.includes('/') || findProgram(program) !== undefined) return
  if (!existsSync(resolve(folder, program))) return
  const suggestion = `The one that lies here is ./${program}.`
  throw new UserError(`${program} is not on the PATH`, { suggestion, exitCode: 2 })
}

function refuseUnusable(text: string, places: readonly string[]): void {
  const known = new Set(['address', 'host', 'port', 'seeds', ...Object.keys(PRESETS.default)])
  const unknown = places.find((name) => !known.has(name))
  const hasAddress = places.includes('address') || places.includes('port')
  const problem = !hasAddress
    ? 'does not say {address}, where a member is to listen'
    : !places.includes('seeds')
      ? 'does not say {seeds}, the members to join through'
      : unknown && `has an unknown {${unknown}}`
  if (problem === undefined) return
  throw new UserError(`the command ${JSON.stringify(text)} ${problem}`, {
    suggestion:
      "Write it as './mine --bind {address} --join {seeds}'; there are {host}, {port} and settings such as {probeIntervalMs}, too.",
    exitCode: 2,
  })
}
