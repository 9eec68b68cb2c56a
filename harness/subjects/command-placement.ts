/** Derives from a quoted command where its members have to run, so that they find each other. */
import { refuse } from '../machine/option.ts'
import { DEFAULT_BASE_PORT } from '../machine/ports.ts'
import { LAN } from '../network/lan.ts'
import type { Adapter } from './adapter.ts'
import type { NamedPorts } from './observed-command.ts'

export type Placement = Pick<Adapter, 'network' | 'ports'> & {
  /** `unknown`: the port is fixed in the program, and a first member has to show it. */
  readonly port?: number | 'unknown'
  /** Set if members have to show whether one of these is their seed. */
  readonly namedPorts?: NamedPorts
}

type NamedAddress = {
  readonly host: string
  readonly port: number | undefined
  readonly isWordedAsSeed: boolean
}

const SEED_HOSTS = ['seeds', 'peers', 'seed', 'seedHost']
export const SEED_PLACEHOLDERS = [...SEED_HOSTS, 'seedPorts', 'peerPorts', 'seedPort']

const FIRST_VIRTUAL_HOST = `${LAN}.0.1`
const LOCAL_HOSTS = ['127.0.0.1', 'localhost']
const PORT_MAX = 65_535
/** Each may cost a trial. */
const NAMED_PORTS_MAX = 3
/** An address, or the first of a list, with the option or variable that it is the value of. */
const ADDRESS_ARGUMENT =
  /(?:(?<=\s)(?<option>-[\w.-]+ |[\w.-]+=)|\s)(?:(?:udp|tcp):\/\/)?(?<host>localhost|\d+(?:\.\d+){3})(?::(?<port>\d+))?(?=[\s,]|$)/g
/** Another option, such as --metrics, has the address of something else. A single letter counts if it abbreviates join, seed, peer, bootstrap, introducer or contact. */
const SEED_OPTION =
  /^-[jspbic] |seed|join|peer|boot|intro|contact|member|cluster|known|connect|node/i

/** Refuses a command whose members could not find each other. */
export function placementOf(text: string, words: readonly string[]): Placement {
  const has = (...names: string[]): boolean => names.some((name) => text.includes(`{${name}}`))
  const addresses = has(...SEED_PLACEHOLDERS) ? [] : namedAddresses(words)
  if (!has('address', 'host', 'port', 'index', 'seed', 'seedHost'))
    refuseCommand(text, 'is missing {address}, the address to listen on')
  const isToldPort = has('address', 'port')

  // A program that takes only a port may know its peers by itself, so an address in its command need not be a seed.
  if (isToldPort && !has('address', 'host', ...SEED_HOSTS)) {
    const namedPorts = localPorts(addresses)
    return { network: 'loopback', ...(namedPorts.all.length > 0 && { namedPorts }) }
  }
  const seeds = addresses.filter(({ isWordedAsSeed }) => isWordedAsSeed)
  const seed = seeds.find(({ port }) => port !== undefined) ?? seeds[0]
  if (seed !== undefined) {
    const { host, port } = seed
    // A literal seed has to be the first member.
    if (host === FIRST_VIRTUAL_HOST && has('address', 'host')) {
      if (port !== undefined) return { port }
      return isToldPort ? {} : { port: 'unknown' }
    }
    // A program that is told only its index keeps the default ports: it could not follow if the address were no seed.
    const isMovable = isToldPort || (has('index') && has('host'))
    if (LOCAL_HOSTS.includes(host) && port !== undefined && isMovable)
      return { ports: (index) => port + index }
    if (has('address', 'host')) {
      refuse(
        `the members of ${JSON.stringify(text)} would not find each other at ${host}`,
        `Write ${port === undefined ? '{seedHost}' : '{seed}'} in place of the seed's address.`,
      )
    }
  }
  // A program that takes only a port or an index may know its peers by itself.
  if (has('address', 'host') && !has(...SEED_PLACEHOLDERS))
    refuseCommand(text, 'is missing {seeds}, the members to join through')
  // A program that is told no host of a peer can find them only on its own.
  if (isToldPort) return has(...SEED_HOSTS) ? {} : { network: 'loopback' }
  const hasOwnHost = !has('index') || has('seedHost') || (has('host') && has('seed'))
  return hasOwnHost ? { port: 'unknown' } : { ports: (index) => DEFAULT_BASE_PORT + index }
}

function namedAddresses(words: readonly string[]): NamedAddress[] {
  return [...words.join(' ').matchAll(ADDRESS_ARGUMENT)].flatMap(({ groups = {} }) => {
    const { option, host = '' } = groups
    const port = groups['port'] === undefined ? undefined : Number(groups['port'])
    const isReachable = host !== '0.0.0.0' && port !== 0 && (port ?? 0) <= PORT_MAX
    const isWordedAsSeed = option === undefined || SEED_OPTION.test(option)
    return isReachable ? { host, port, isWordedAsSeed } : []
  })
}

/** Those that are worded like a seed come first. */
function localPorts(addresses: readonly NamedAddress[]): NamedPorts {
  const portsOf = (some: readonly NamedAddress[]): number[] =>
    some.filter(({ host }) => LOCAL_HOSTS.includes(host)).flatMap(({ port }) => port ?? [])
  const ofSeeds = portsOf(addresses.filter(({ isWordedAsSeed }) => isWordedAsSeed))
  const all = [...new Set([...ofSeeds, ...portsOf(addresses)])]
  return { all: all.slice(0, NAMED_PORTS_MAX), likely: ofSeeds[0] }
}

export function refuseCommand(text: string, problem: string): never {
  refuse(
    `the command ${JSON.stringify(text)} ${problem}`,
    "Write it as './mine --bind {address} --join {seeds}', or with {seed} for exactly one seed. Other placeholders: {host}, {port}, {index}, {seedHost}, {seedPort}, {peers}, {seedPorts}, {peerPorts}, {name}, {advertise}, {key}, {dataDir} and settings such as {probeIntervalMs}.",
  )
}
