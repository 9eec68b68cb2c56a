/**
 * What a command line asks for: a command, the help of one, or the list of all. A word that is no command is one
 * error that names the command that was probably meant.
 */
import { closest } from '../../machine/closest.ts'
import { UserError } from '../../machine/errors.ts'
import { adviceFor, OTHER_NAMES, ownWordsFor } from './other-names.ts'

export type Call =
  | { readonly asks: 'list' }
  /** `id` is as oclif writes it: `flamegraph:diff`. */
  | { readonly asks: 'help' | 'command'; readonly id: string; readonly argv: readonly string[] }

const HELP = ['--help', '-h']

/** `ids` are those of all commands. */
export function readCall(argv: readonly string[], ids: readonly string[]): Call {
  const flags = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv
  const isHelp =
    argv[0] === 'help' || flags.some((word) => HELP.includes(word)) || argv[1] === 'help'
  const words = argv.filter((word) => !isHelp || (word !== 'help' && !HELP.includes(word)))
  const [name, ...rest] = words
  if (name === undefined) return { asks: 'list' }
  const asks = isHelp ? 'help' : 'command'
  const [own = '', ...added] = ownWordsFor(name)
  const nested = `${own}:${rest[0]}`
  if (ids.includes(nested)) return { asks, id: nested, argv: [...added, ...rest.slice(1)] }
  if (ids.includes(own)) return { asks, id: own, argv: [...added, ...rest] }
  throw noCommand(name, rest, ids)
}

function noCommand(name: string, rest: readonly string[], ids: readonly string[]): UserError {
  if (name.startsWith('-')) {
    return new UserError(`missing command before ${name}`, {
      suggestion: `The command comes first, as in: swimbench run ${[name, ...rest].join(' ')}`,
      exitCode: 2,
    })
  }
  return new UserError(`unknown command ${name}`, {
    suggestion: adviceFor(name) ?? likeness(name, ids),
    exitCode: 2,
  })
}

function likeness(name: string, ids: readonly string[]): string {
  const names = [...ids.filter((id) => !id.includes(':')), ...OTHER_NAMES]
  const near = closest(name, names) ?? names.find((one) => name.length > 2 && one.startsWith(name))
  if (near === undefined) return 'swimbench --help lists all commands.'
  return `Did you mean swimbench ${ownWordsFor(near)[0]}?`
}
