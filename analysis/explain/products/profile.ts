/** The profile of a product: the facts that rules and advice need. Each product overrides the values in `GENERIC`. */
import type { Product } from '../../records/observation.ts'
import type { Cause, Variant } from '../model/problem.ts'

export type Profile = {
  readonly product: Product
  /** The product whose code this product embeds, and whose log messages it therefore shares. */
  readonly embeds?: Product
  /** Matches a message or logger, about any topic, that only this product prints. */
  readonly marks?: RegExp
  /** Matches the names that its installers give to pods and members. */
  readonly names?: RegExp
  /** Matches a port or member name that suggests this product, in a library message that does not name the product. */
  readonly traces?: RegExp | undefined
  /** `udp`: probes over UDP and state syncs over TCP. `udp-only`: no streams. Otherwise both share that protocol. */
  readonly transport: 'udp' | 'udp-only' | 'tcp' | 'http2'
  /** Whether its gossip can use TLS. */
  readonly hasTls: boolean
  /** The default gossip port. */
  readonly port: string | undefined
  /** Its other default ports, which get mistaken for the gossip port. */
  readonly otherPorts: readonly string[]
  readonly probeIntervalS: number
  /** The default intervals at which a member without encryption retries its join. */
  readonly joinRetriesS: readonly number[]
  /** Whether a member's name gets a new random suffix at each start. */
  readonly hasRandomSuffix: boolean
  /** Set if the default log level omits suspicions, so that a quiet log proves nothing. */
  readonly hidesSuspicions?: { readonly name: string; readonly debugLevel: string }
  readonly settings: Settings
  /** A sentence appended to the fix, by variant or else by cause, that names a common reason for it in this product. */
  readonly pitfalls: Readonly<Partial<Record<Cause | Variant, string>>>
  /** The settings and pitfalls that depend on the version. */
  readonly byVersion?: (since: Since) => {
    readonly settings: Partial<Settings>
    readonly pitfalls?: Profile['pitfalls']
  }
  /** The port and settings of a second gossip pool between datacenters. */
  readonly wan?: { readonly port: string; readonly settings: Partial<Settings> }
}

/** Chooses between the text for a version or later, and that for earlier ones. */
export type Since = (version: string, newer: string, older: string) => string

/** Settings are spelled as the product's own configuration has them: a YAML or HCL key, a flag or a variable. */
export type Settings = {
  readonly advertise: string
  readonly bind: string
  readonly name: string
  readonly key: string
  readonly tls: string
  readonly seeds: string
  /** A valid seed, in the product's syntax. `PORT` stands for the gossip port. */
  readonly seedExample: string
  /** The address that an instance registers in a hash ring. */
  readonly ringAddress: string
  /** The settings that must match for members to accept each other. */
  readonly cluster: string
  /**
   * How to relieve a full message queue; completes the phrase "give it more CPU, and". This field and the following
   * ones are instructions rather than setting names.
   */
  readonly queue: string
  /**
   * How to tolerate longer pauses, if the product allows it. A longer probe timeout does not help, and leaves no time
   * for the fallbacks. To check: swimbench simulate memberlist --loss 5% --sweep ProbeTimeout=500ms,1s
   */
  readonly tolerance: string | undefined
  /** How to make a seed resolve, if it is not by correcting `seeds`. */
  readonly resolve?: string
  /** How to give it an address to advertise, if it takes more than `advertise`. */
  readonly chooseAddress?: string
  /** What to do about a port in use, if `bind` cannot change it. */
  readonly freePort?: string
  /** How to give a member the key of its peers, if it is not by editing `key`. */
  readonly matchKey?: string
  /** How to run without peers. */
  readonly runAlone: string
  /** How to change the key of a running cluster. */
  readonly rotateKey: string
  /** How to make two clusters reject each other. */
  readonly separate: string
  /** How to remove a member that is gone for good. */
  readonly forget: string
  /** How to remove a server from Raft's peers. */
  readonly forgetPeer?: string
  /** How to let a member return at another address. */
  readonly move: string
  /** How to make a hash ring keep a single copy. */
  readonly oneReplica: string
}

export const GENERIC: Profile = {
  product: 'memberlist',
  transport: 'udp',
  hasTls: true,
  port: undefined,
  otherPorts: [],
  probeIntervalS: 1,
  joinRetriesS: [30],
  hasRandomSuffix: false,
  pitfalls: {},
  settings: {
    advertise: 'the advertise address',
    bind: 'the bind address and port',
    name: 'the node name',
    key: 'the gossip key',
    tls: 'the TLS settings',
    seeds: 'the join addresses',
    seedExample: 'HOST:PORT',
    cluster: 'the cluster label, protocol version and allowed address ranges',
    queue: 'reduce membership churn, events and the size of the state',
    tolerance: 'raise the suspicion timeout',
    runAlone: 'turn clustering off',
    rotateKey: 'install the new key on all members, then use it, then remove the old one',
    separate: labelSteps('the cluster label'),
    forget: 'remove it from the member list',
    move: 'have it leave gracefully before its address changes',
    oneReplica: 'set the replication factor to 1',
    ringAddress: 'its address in the ring',
  },
}

/** Separates clusters that have no label. A key that is installed before this would reach both clusters. */
export const BLOCK_FIRST =
  'block the gossip ports between the two clusters, and wait until each has declared the foreign members dead'

/** Returns the instructions for changing the cluster label, for a product that cannot accept two labels at once. */
export function labelSteps(label: string): string {
  return `give each cluster its own ${label}. Members with different values reject each other, so a cluster is split until all its members have restarted: change one cluster at a time, all its members together`
}

/** `base` with other values for some fields and settings. */
export function profileLike(
  base: Profile,
  {
    settings,
    ...fields
  }: Partial<Omit<Profile, 'settings'>> & {
    readonly product: Product
    readonly settings?: Partial<Settings>
  },
): Profile {
  const pitfalls = { ...base.pitfalls, ...fields.pitfalls }
  return { ...base, ...fields, pitfalls, settings: { ...base.settings, ...settings } }
}

/** The profile with the settings of one version. If that is unknown, each text gives both forms. */
export function atVersion(profile: Profile, version: string | undefined): Profile {
  const since: Since = (first, newer, older) => {
    if (version === undefined)
      return `${newer} (the input does not show the version; before ${first}: ${older})`
    return version.localeCompare(first, 'en', { numeric: true }) < 0 ? older : newer
  }
  return profileLike(profile, { product: profile.product, ...profile.byVersion?.(since) })
}

export function usesUdp({ transport }: Profile): boolean {
  return transport === 'udp' || transport === 'udp-only'
}
