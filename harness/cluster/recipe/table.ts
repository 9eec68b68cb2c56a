/** Derives from typed commands the recipes that could work, in the order in which they are tried: each placement with each seed. */
import { commandWords } from '../../machine/command-words.ts'
import { DEFAULT_BASE_PORT } from '../../machine/ports.ts'
import { FIRST_HOST, LOCALHOST } from '../../network/lan.ts'
import { mayHaveSwitchBeforeSeed } from '../../subjects/fill-command.ts'
import type { FirstSeed } from '../../subjects/implementation.ts'
import {
  commandsIn,
  hasPlaceholder,
  SEED_HOST_PLACEHOLDERS,
  SEED_PLACEHOLDERS,
} from '../../subjects/typed-commands.ts'
import { type Needs, type Program, type Recipe, suits } from './recipe.ts'

type NamedAddress = {
  readonly host: string
  readonly port: number | undefined
  readonly isWordedAsSeed: boolean
}

/** What the commands tell a member. */
type Told = {
  /** Every command has its own port, or its own host. */
  readonly port: boolean
  readonly host: boolean
  /** Some command has one of these placeholders. */
  has(...names: string[]): boolean
  /** The addresses in a single command that has no placeholder for a seed. */
  readonly addresses: readonly NamedAddress[]
  readonly isSeveral: boolean
  readonly text: string
}

/** Leaves room for a program that also listens on its port plus one, or plus a few. */
const PORT_STEP = 10
const LOCAL_HOSTS = [LOCALHOST, 'localhost']
const PORT_MAX = 65_535
/** Each may cost a trial. */
const NAMED_PORTS_MAX = 3
/** An address, or the first of a list, with the option or variable that it is the value of. */
const ADDRESS_ARGUMENT =
  /(?:(?<=\s)(?<option>-[\w.-]+ |[\w.-]+=)|\s)(?:(?:udp|tcp):\/\/)?(?<host>localhost|\d+(?:\.\d+){3}|[a-z][\w.-]*(?=:\d{4}))(?::(?<port>\d+))?(?=[\s,]|$)/g
/** Another option, such as --metrics, has the address of something else. A single letter counts if it abbreviates join, seed, peer, bootstrap, introducer or contact. */
const SEED_OPTION =
  /^-[jspbic] |seed|join|peer|boot|intro|contact|member|cluster|known|connect|node/i
/** As in `node{port}` or `--data=data-{port}`, but not `-p{port}`. */
const PORT_IN_NAME = /[a-z]{2}[-_]?\{port\}/i

/** Empty if the commands cannot run in the place that is needed. */
export function tableOf(text: string, needs: Needs): Recipe[] {
  const told = toldBy(text)
  const [shared, own] = [onOneHost(told, needs), onHostEach(told, needs)]
  const isSharedFirst =
    sharesHost(text) || (told.port && !told.host && !isSeedToldByHost(told) && !needs.prefersHosts)
  const placements = (isSharedFirst ? [...shared, ...own] : [...own, ...shared]).filter((one) =>
    suits(one, needs.hasOnePort ? 'virtual' : needs.network),
  )
  const [first = ''] = commandsIn(text)
  return placements.flatMap((placement) => [
    placement,
    ...otherSeedsOf(first).map((firstSeed) => ({ ...placement, firstSeed })),
  ])
}

/**
 * The rows that an adapter can state, for `doctor`. A host each comes first, because only that allows network faults, and so do
 * the ports that an adapter gets by default. `mayMove`: the program could have either place.
 */
export function rowsForAdapter(
  { typedCommand }: Program,
  needs: Needs,
  mayMove: boolean,
): Recipe[] {
  if (typedCommand === undefined) return mayMove ? [{}, { place: 'one-host' }] : [{}]
  const rows = tableOf(typedCommand, { ...needs, prefersHosts: true })
  const isStatable = ({ place, ports }: Recipe): boolean => place === 'one-host' || !ports?.step
  const spaced = rows.filter(
    ({ ports, ownAddresses }) => ports?.step === PORT_STEP && !ownAddresses,
  )
  const consecutive = spaced.map((row) => ({ ...row, ports: { step: 1 } }))
  const others = rows.filter((row) => isStatable(row) && !spaced.includes(row))
  return rows.length === 0 ? [{}] : [...others, ...consecutive, ...spaced]
}

/** Whether the members are told no host of a peer but their own. Network faults then need `--network virtual`. */
export function sharesHost(text: string): boolean {
  const told = toldBy(text)
  if (literalSeedOf(told, [FIRST_HOST]) !== undefined && told.host) return false
  if (told.port)
    return told.host ? localSeedOf(told) !== undefined : !told.has(...SEED_HOST_PLACEHOLDERS)
  const hasOwnHost = told.has('seedHost') || (told.host && told.has('seed'))
  return told.isSeveral ? !told.host : told.has('index') && !hasOwnHost
}

/** What the first member's placeholders give it as its seed. Undefined if it has none for a seed. */
export function typedSeedOf(text: string): 'itself' | 'none' | undefined {
  const [first = ''] = commandsIn(text)
  if (hasPlaceholder(first, 'seeds', 'seedPorts')) return 'none'
  return hasPlaceholder(first, 'seed', 'seedHost', 'seedPort') ? 'itself' : undefined
}

export function isOwnSeed({ typedCommand = '' }: Program, { firstSeed }: Recipe = {}): boolean {
  return (firstSeed ?? typedSeedOf(typedCommand)) === 'itself'
}

/** An option that may be a switch is left out last, because the member could do harm without it. */
function otherSeedsOf(command: string): FirstSeed[] {
  const typed = typedSeedOf(command)
  if (typed === undefined) return []
  if (typed === 'none') return ['itself', 'peer']
  return mayHaveSwitchBeforeSeed(command) ? ['empty', 'peer', 'none'] : ['none', 'peer']
}

function onOneHost(told: Told, { basePort, nodes, network }: Needs): Recipe[] {
  const place = 'one-host'
  const from = (first: number): Recipe => ({ place, ports: { first, step: 1 } })
  if (!told.port && told.isSeveral) {
    const ports = basePort ? { first: basePort, step: 1 } : { step: PORT_STEP }
    return [{ place, ports, ownAddresses: 'unknown' }]
  }
  // The same command cannot give two members different ports.
  if (!told.port && !told.has('index')) return []
  if (basePort) return [from(basePort)]
  const localSeed = localSeedOf(told)
  if (localSeed !== undefined && told.host) return [from(localSeed)]
  if (!told.port) return [from(DEFAULT_BASE_PORT)]
  const consecutive: Recipe = { place, ports: { step: 1 } }
  if (told.has(...SEED_PLACEHOLDERS)) {
    const mustShare =
      (network !== undefined && network !== 'virtual') || !told.has(...SEED_HOST_PLACEHOLDERS)
    return [{ place, ports: { step: PORT_STEP } }, ...(mustShare ? [consecutive] : [])]
  }
  // The program may know its peers by itself, and an address in its command may be that of another service.
  const named = told.addresses.filter(({ host, port }) => LOCAL_HOSTS.includes(host) && port)
  const ports = named.flatMap(({ port }) => port ?? [])
  if (ports.some((port) => port >= DEFAULT_BASE_PORT && port < DEFAULT_BASE_PORT + nodes))
    return [from(DEFAULT_BASE_PORT)]
  const others = [...new Set(ports)].filter((port) => port !== localSeed).slice(0, NAMED_PORTS_MAX)
  return [...(localSeed === undefined ? [] : [from(localSeed)]), consecutive, ...others.map(from)]
}

function onHostEach(told: Told, { basePort, hasOnePort, network }: Needs): Recipe[] {
  const place = 'host-each'
  // Members that call localhost cannot meet there.
  const localSeed = told.isSeveral ? literalSeedOf(told, LOCAL_HOSTS) : localSeedOf(told)
  if (localSeed !== undefined && network !== 'virtual' && sharesHost(told.text)) return []
  const literal = literalSeedOf(told, [FIRST_HOST])?.port
  const first = basePort || literal
  const withStep = (step: number): Recipe => ({ place, ports: { ...(first && { first }), step } })
  if (!told.port && first === undefined) return [{ ...withStep(0), ownAddresses: 'unknown' }]
  if (!told.port || hasOnePort || literal || isSeedToldByHost(told) || sharesHost(told.text))
    return PORT_IN_NAME.test(told.text) && !hasOnePort ? [withStep(1), withStep(0)] : [withStep(0)]
  // Names are often made from the port.
  return (PORT_IN_NAME.test(told.text) ? [1, 0] : [0, 1]).map(withStep)
}

/** Such a member takes its own port for that of its seed. */
function isSeedToldByHost({ has }: Told): boolean {
  return has('seedHost') && !has('seedPort', 'seed', 'seeds')
}

/** A program that is told only its index keeps the default ports: it could not follow if the address were no seed. */
function localSeedOf(told: Told): number | undefined {
  const isMovable = told.port || (told.has('index') && told.host)
  return isMovable ? literalSeedOf(told, LOCAL_HOSTS)?.port : undefined
}

function literalSeedOf({ addresses }: Told, hosts: readonly string[]): NamedAddress | undefined {
  const seeds = addresses.filter((one) => one.isWordedAsSeed && hosts.includes(one.host))
  return seeds.find(({ port }) => port !== undefined) ?? seeds[0]
}

function toldBy(text: string): Told {
  const commands = commandsIn(text)
  const all = (...names: string[]) => commands.every((one) => hasPlaceholder(one, ...names))
  const has = (...names: string[]): boolean => hasPlaceholder(text, ...names)
  return {
    text,
    has,
    port: all('address', 'port'),
    host: all('address', 'host'),
    isSeveral: commands.length > 1,
    addresses: has(...SEED_PLACEHOLDERS) ? [] : namedAddresses(commands.at(-1) ?? ''),
  }
}

export function namedAddresses(command: string): NamedAddress[] {
  const text = ` ${commandWords(command).join(' ')}`
  return [...text.matchAll(ADDRESS_ARGUMENT)].flatMap(({ groups = {} }) => {
    const { option, host = '' } = groups
    const port = groups['port'] === undefined ? undefined : Number(groups['port'])
    const isReachable = host !== '0.0.0.0' && port !== 0 && (port ?? 0) <= PORT_MAX
    const isWordedAsSeed = option === undefined || SEED_OPTION.test(option)
    return isReachable ? { host, port, isWordedAsSeed } : []
  })
}
