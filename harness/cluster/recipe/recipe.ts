/** A recipe says how the members of a program start so that they find each other, and a table lists those that are worth a try. */
import { isDeepStrictEqual } from 'node:util'
import { hostOf, portOf } from '../../../analysis/readers/packets/address.ts'
import type { Loopback } from '../../../analysis/records/traffic.ts'
import { DEFAULT_BASE_PORT } from '../../machine/ports.ts'
import { LAN, LOCALHOST } from '../../network/lan.ts'
import type { FirstSeed, MemberProgram } from '../../subjects/implementation.ts'
import { EPHEMERAL_PORT_MIN } from '../members/member-sockets.ts'

/** An adapter says all of this itself, so its recipe is empty. */
export type Recipe = {
  /** `one-host` is a private host, or without namespaces this machine. `host-each` is the virtual network. */
  readonly place?: 'one-host' | 'host-each'
  /** The ports that the members are told. Without `first`, they count from 9000, or are any free ones. */
  readonly ports?: { readonly first?: number; readonly step: number }
  /** Where the first members listen, if they choose that themselves. `unknown` until their sockets have been read. */
  readonly ownAddresses?: readonly string[] | 'unknown'
  /** Set if the first member gets another seed than its placeholder gives it. */
  readonly firstSeed?: FirstSeed
}

/** A recipe that leaves nothing open, because it also has the network that the machine gives its place. */
export type CompleteRecipe = Recipe & {
  /** `hosts` is the own network of remote hosts. */
  readonly network: 'virtual' | 'hosts' | Loopback
  /** The first port that the user asked for. With 0, any free ports will do. */
  readonly basePort: number | undefined
}

/** The values of `--network`. Only `virtual` gives each member a host. Undefined leaves that to the search. */
export type NetworkOption = 'loopback' | 'virtual' | 'real' | undefined

/** What the user's flags and the scenario ask of a cluster. */
export type Needs = {
  readonly nodes: number
  readonly network?: NetworkOption
  /** A host each comes first, because something may need it later: a network fault, or runs that these will be compared with. */
  readonly prefersHosts?: boolean | undefined
  /** On remote hosts and among scripted peers, all members have a host each and the same port. */
  readonly hasOnePort?: boolean | undefined
  /** 0 is the same as none. */
  readonly basePort?: number | undefined
}

/** The copies of a program share its `observed`, and with that its recipe. */
export type Program = Pick<MemberProgram, 'typedCommand' | 'observed'>

/** High ports that are further apart were chosen by the kernel, and only name their members. */
const OWN_STEP_MAX = 100

const settled = new WeakMap<object, Recipe>()

/** Every later cluster of this opened program starts in this way, unless it has to run in the other place. */
export function settle({ observed }: Program, recipe: Recipe): void {
  if (observed !== undefined) settled.set(observed, recipe)
}

export function settledRecipe({ observed }: Program): Recipe | undefined {
  return observed && settled.get(observed)
}

export function suits({ place }: Recipe, network: NetworkOption): boolean {
  return network === undefined || place === undefined || place === placeOn(network)
}

export function placeOn(network: NonNullable<NetworkOption>): Recipe['place'] {
  return network === 'virtual' ? 'host-each' : 'one-host'
}

/** Whether two rows differ at most in the first member's seed. */
export function arePlacedAlike(one: Recipe, other: Recipe): boolean {
  return one.place === other.place && isDeepStrictEqual(one.ports, other.ports)
}

/** What a row asks of `chooseNetwork`. Undefined if it leaves that to the program. */
export function networkIn({ place }: Recipe): NetworkOption {
  return place && (place === 'host-each' ? 'virtual' : 'loopback')
}

/** The address that the second member has where the members have namespaces. */
export function secondAddressOf(recipe: Recipe): string {
  const { step, ports } = addressingOf(recipe)
  const host = recipe.place === 'host-each' ? `${LAN}.0.2` : LOCALHOST
  return `${host}:${ports?.(1) ?? DEFAULT_BASE_PORT + step}`
}

export type Addressing = {
  /** The distance between the ports of two members. */
  readonly step: number
  /** The port on which the member with this index listens. Undefined if any will do. */
  readonly ports?: (index: number) => number
  /** Its host, if that is one of its own on a shared loopback, such as 127.0.0.2. */
  readonly hosts?: (index: number) => string | undefined
  /** Its `{port}`, if it listens on another. */
  readonly toldPorts?: (index: number) => number
}

/** Members beyond those whose sockets were read continue the sequence of the last two. */
export function addressingOf({ ports, ownAddresses: own }: Recipe): Addressing {
  const { first, step = 1 } = ports ?? {}
  const toldPorts = (index: number): number => (first ?? DEFAULT_BASE_PORT) + step * index
  if (own === undefined || own === 'unknown')
    return { step, ...(first !== undefined && { ports: toldPorts }) }
  const [last = 0, previous = last] = own.map(portOf).toReversed()
  const isRandom = last >= EPHEMERAL_PORT_MIN && Math.abs(last - previous) > OWN_STEP_MAX
  const distance = isRandom ? 1 : last - previous
  return {
    step,
    toldPorts,
    ports: (index) => own.map(portOf)[index] ?? last + distance * (index - own.length + 1),
    hosts: (index) => own.map(hostOf)[index],
  }
}
