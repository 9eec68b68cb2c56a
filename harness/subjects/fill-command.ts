/** Fills in the placeholders of a typed command for one member. */
import { hostOf, portOf } from '../../analysis/readers/packets/address.ts'
import { commandWords } from '../machine/command-words.ts'
import type { Member } from './adapter.ts'
import type { MemberOptions } from './implementation.ts'
import { isShellScript } from './program-name.ts'
import { PLACEHOLDER } from './typed-commands.ts'

export type Filling = Pick<MemberOptions, 'firstSeed' | 'toldPorts'> & {
  readonly clusterKey: string
}

/** A seed as the value of the option before it, such as `{seedHost}:{seedPort}` or `udp://{seed}`. */
const SEED_VALUE = /^(?!-)[^\s=]*\{seed(?:Host|Port)?\}\S*$/
/** An option whose name says that a seed is its value, such as `--join`, `-node` or `--bootstrap-addr`. */
const NAMED_FOR_SEED =
  /^-(?!-?no-).*(?:seed|join|peer|bootstrap|introducer|contact|member|cluster|connect|node)s?(?:[-_]?(?:addr(?:ess)?|host|ip|port|to))?$/i

/** Whether an option stands before the one seed, and may as well be a switch: `--in-memory {seed}` looks like `-g {seed}`. */
export function mayHaveSwitchBeforeSeed(command: string): boolean {
  return commandWords(command).some(
    (word, index, words) => takesSeed(word, words[index + 1]) && !NAMED_FOR_SEED.test(word),
  )
}

function takesSeed(word: string, next = ''): boolean {
  return mayTakeValue(word) && SEED_VALUE.test(next)
}

/** An option that has no value yet. */
export function mayTakeValue(word: string): boolean {
  return /^-[^={]*$/.test(word)
}

/** Placeholders for which the member has no value stay as they are. A word with a list such as `{seeds}` is repeated for each address, and so is an option before it, also in a shell's script. */
export function fillCommand(
  words: readonly string[],
  member: Partial<Member>,
  filling: Filling,
): string[] {
  const { address = '', index = 0, peers = [], protocol, key = filling.clusterKey } = member
  const firstSeed = member.seeds?.length ? undefined : filling.firstSeed
  const seeds = firstSeed === 'itself' ? [address] : (member.seeds ?? [])
  const lists = new Map([
    ['{seeds}', seeds],
    ['{peers}', peers],
    ['{seedPorts}', seeds.map((seed) => String(portOf(seed)))],
    ['{peerPorts}', peers.map((peer) => String(portOf(peer)))],
  ])
  if (firstSeed === 'none' || firstSeed === 'empty')
    for (const one of ['{seed}', '{seedHost}', '{seedPort}']) lists.set(one, [])
  const seed = seeds[0] ?? address
  const ofSeed = { seed, seedHost: hostOf(seed), seedPort: portOf(seed) }
  const port = filling.toldPorts?.(index) ?? member.port
  const values = new Map(Object.entries({ ...ofSeed, ...protocol, ...member, key, port }))
  const fill = (word: string, item = '') =>
    word.replaceAll(PLACEHOLDER, (placeholder, name) =>
      lists.has(placeholder) ? item : String(values.get(name) ?? placeholder),
    )
  const listIn = (word: string) => [...lists].find(([one]) => word.includes(one))
  return words.flatMap((word, at) => {
    const [previous = '', next = ''] = [words[at - 1], words[at + 1]]
    const isDropped = takesSeed(word, next) ? firstSeed === 'none' : lists.has(next)
    if (mayTakeValue(word) && isDropped) return []
    const [placeholder, addresses] = listIn(word) ?? []
    if (addresses === undefined) return [fill(word)]
    // Such a word holds further arguments, as Maven's -Dexec.args does.
    const hasArguments = word.includes(' ') && (word.match(PLACEHOLDER) ?? []).length > 1
    if (isShellScript(words, at) || hasArguments)
      return [fillCommand(word.split(' '), member, filling).join(' ')]
    // An option that has lost its value would take the next argument for it.
    if (firstSeed === 'empty' && takesSeed(previous, word))
      return words.slice(at).every(listIn) ? [] : ['']
    const option = word === placeholder && mayTakeValue(previous) ? [previous] : []
    return addresses.flatMap((item) => [...option, fill(word, item)])
  })
}
