/** One row of a list that an operator pasted: the members of a cluster, a hash ring, or pods. */

export type MemberRow = {
  /** The command or page that printed it. */
  readonly kind: 'consul' | 'serf' | 'nomad' | 'memberlist' | 'ring'
  readonly name: string
  /** In a ring, the port is that of gRPC. Empty if it was hidden by hand. */
  readonly address: string
  /** `unhealthy`: its heartbeat in the ring is too old. */
  readonly state: 'alive' | 'suspect' | 'dead' | 'left' | 'unhealthy'
  readonly zone?: string | undefined
  readonly datacenter?: string | undefined
  /** Nomad's servers elect a leader in each region. */
  readonly region?: string | undefined
  /** Consul's type or role tag, or `true` or `false` from Nomad's Leader column. */
  readonly role?: string | undefined
  /** When the page was rendered. */
  readonly atS?: number | undefined
}

export type PodRow = {
  readonly kind: 'pod'
  readonly name: string
  readonly namespace?: string | undefined
  readonly address?: string | undefined
  readonly node?: string | undefined
  /** Before this, its address may have belonged to another pod. */
  readonly startS?: number | undefined
  readonly restarts: number
  /** The last failure of its main container. */
  readonly exit?: PodExit | undefined
  /** In a collection: the kubectl context, or an empty string for the current one. */
  readonly context?: string | undefined
  /** Why its log is missing from a collection. */
  readonly notCollected?: string | undefined
}

export type PodExit = {
  /** As Kubernetes words it, such as `OOMKilled`. */
  readonly reason: string
  readonly atS?: number | undefined
  readonly isDown: boolean
}

export type Row = MemberRow | PodRow

/** Containers that accompany a pod's main one, and do not gossip. */
export const SIDECAR = /proxy|envoy|sidecar|reloader|exporter|dataplane/
/** A value of `NOT_COLLECTED` that matters only for a pod that gossips. */
export const EMPTY_LOG = 'the log is empty'
/** Set on the pods of a saved collection. */
export const NOT_COLLECTED = 'swimbench/not-collected'
export const COLLECTED_FROM = 'swimbench/collected-from'

const STATES = new Map<string, MemberRow['state']>([
  ...['alive', 'active', 'joining', 'pending'].map((word) => [word, 'alive'] as const),
  ['suspect', 'suspect'],
  ['failed', 'dead'],
  ['dead', 'dead'],
  ['leaving', 'left'],
  ['left', 'left'],
  ['unhealthy', 'unhealthy'],
])
const MEMBERLIST_STATES = ['alive', 'suspect', 'dead', 'left']
const SERF_STATES = ['none', 'alive', 'leaving', 'left', 'failed']

/** From a word, or from the number that memberlist or Serf uses for it. */
export function stateOf(text: string, kind: MemberRow['kind']): MemberRow['state'] | undefined {
  const numbered = kind === 'memberlist' ? MEMBERLIST_STATES : SERF_STATES
  const word = /^\d$/.test(text) ? `${numbered[Number(text)]}` : text.toLowerCase()
  // Serf leaves within seconds, so a member that is listed as leaving may be stuck.
  return word === 'leaving' && kind !== 'ring' ? 'suspect' : STATES.get(word)
}

export function withPort(host: string, port: string): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}
