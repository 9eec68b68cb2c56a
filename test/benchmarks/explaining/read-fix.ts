/**
 * Turns the text of a fix into actions, in the order of the text. It sees neither the planted fault nor the diagnosed
 * cause, so a wrong port, protocol, setting or order yields actions that do not help.
 */
import type { ProductName } from './products.ts'

export type Action =
  | {
      readonly kind: 'allow'
      readonly protocols: readonly string[]
      readonly port: string
      readonly isInboundOnly: boolean
    }
  | { readonly kind: 'lower-mtu'; readonly isEverywhere: boolean }
  /** The values that only the operator knows: a peer's, the host's address, an unused name. */
  | { readonly kind: 'set'; readonly flag: string; readonly to: 'peer' | 'address' | 'unique' }
  /** `new`: the file is deleted, so that the program generates another. */
  | { readonly kind: 'replace-file'; readonly path: string; readonly with: 'peer' | 'new' }
  | { readonly kind: 'seed-port'; readonly flag: string; readonly port: string }
  | { readonly kind: 'free-port' | 'restart' }
  /** A rolling restart of all members. Without a value, each cluster gets its own. */
  | { readonly kind: 'roll-out'; readonly flag: string; readonly value?: string }
  | { readonly kind: 'forget'; readonly whom: 'member' | 'foreign' }

const SETTING = String.raw`(-{0,2}[a-z][\w.-]*\w)`
/** Configuration keys whose flag is not the key with dashes. */
const FLAG_NAMES: Readonly<Record<string, string>> = {
  'consul advertise_addr': '-advertise',
  'consul node_name': '-node',
  'dskit memberlist.node_name': '-memberlist.nodename',
  'dskit memberlist.join_members': '-memberlist.join',
}

export function readFix(fix: string, product: ProductName): Action[] {
  const flagOf = (setting = ''): string =>
    setting.startsWith('-')
      ? setting
      : (FLAG_NAMES[`${product} ${setting}`] ?? `-${setting.replaceAll('_', '-')}`)
  const named = (pattern: string): string => flagOf(new RegExp(pattern).exec(fix)?.[1])
  const phrases: [string, (...groups: (string | undefined)[]) => Action][] = [
    [
      String.raw`allow (inbound )?(UDP and TCP|UDP|TCP) on port (\d+)`,
      (inbound, protocols = '', port = '') => ({
        kind: 'allow',
        protocols: protocols.toLowerCase().split(' and '),
        port,
        isInboundOnly: inbound !== undefined,
      }),
    ],
    [
      'lower the interface MTU to the path MTU( on it and its peers)?',
      (peers) => ({ kind: 'lower-mtu', isEverywhere: peers !== undefined }),
    ],
    [
      `give it the same (?:value as its peers in )?${SETTING}`,
      (setting) => ({ kind: 'set', flag: flagOf(setting), to: 'peer' }),
    ],
    [
      String.raw`(?<=its peers in \S+ and )(\S+) in the data directory`,
      (path = '') => ({ kind: 'replace-file', path, with: 'peer' }),
    ],
    [
      String.raw`(?<=a unique [^,]+ file )(\S+) in the data directory`,
      (path = '') => ({ kind: 'replace-file', path, with: 'new' }),
    ],
    [
      `set ${SETTING} to an (?:IP )?address that all peers can reach`,
      (setting) => ({ kind: 'set', flag: flagOf(setting), to: 'address' }),
    ],
    [
      `give each member a unique ${SETTING}`,
      (setting) => ({ kind: 'set', flag: flagOf(setting), to: 'unique' }),
    ],
    [
      String.raw`use port (\d+) in ${SETTING}`,
      (port = '', setting) => ({ kind: 'seed-port', flag: flagOf(setting), port }),
    ],
    ['Then restart it', () => ({ kind: 'restart' })],
    ['stop that process', () => ({ kind: 'free-port' })],
    [
      `set ${SETTING}: (true|false)`,
      (setting, value = '') => ({ kind: 'roll-out', flag: flagOf(setting), value }),
    ],
    ['set the label', () => ({ kind: 'roll-out', flag: named(`its own ${SETTING}`) })],
    [
      'enable verification again',
      () => ({ kind: 'roll-out', flag: named(`set ${SETTING}: true`), value: 'false' }),
    ],
    ['forget foreign instances', () => ({ kind: 'forget', whom: 'foreign' })],
    ['press Forget', () => ({ kind: 'forget', whom: 'member' })],
  ]
  return phrases
    .flatMap(([pattern, action]) =>
      [...fix.matchAll(new RegExp(pattern, 'g'))].map((match) => ({
        at: match.index,
        action: action(...match.slice(1)),
      })),
    )
    .sort((one, other) => one.at - other.at)
    .map(({ action }) => action)
}
