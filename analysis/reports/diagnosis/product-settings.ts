/** The names of ports and settings in each product, for advice. */
import type { Product } from '../../diagnosis/model/coverage.ts'

export type Settings = {
  /** The default gossip port. */
  readonly port: string | undefined
  readonly protocols: string
  readonly advertise: string
  readonly name: string
  readonly key: string
  readonly cluster: string
  readonly seeds: string
  readonly queue: string
}

const GENERIC: Settings = {
  port: undefined,
  protocols: 'UDP and TCP',
  advertise: 'the advertise address',
  name: 'the node name',
  key: 'the gossip keys',
  cluster: 'the cluster label, protocol version and allowed address ranges',
  seeds: 'the join addresses',
  queue: 'reduce membership churn, events and the size of the state',
}

const PRODUCTS: Partial<Record<Product, Partial<Settings>>> = {
  nomad: {
    port: '4648',
    advertise: 'advertise.serf',
    name: 'name',
    key: 'server.encrypt and the keyring file',
    seeds: 'server_join.retry_join',
  },
  consul: {
    port: '8301',
    advertise: 'advertise_addr',
    name: 'node_name',
    key: 'encrypt and serf/local.keyring in the data directory',
    cluster: 'datacenter, the Consul version and serf_lan_allowed_cidrs',
    seeds: 'retry_join',
  },
  alertmanager: {
    port: '9094',
    advertise: '--cluster.advertise-address',
    key: '--cluster.tls-config',
    cluster: '--cluster.label',
    seeds: '--cluster.peer',
    queue: 'make sure that it reaches its peers',
  },
  dskit: {
    port: '7946',
    protocols: 'TCP',
    advertise: '-memberlist.advertise-addr',
    name: '-memberlist.nodename',
    key: 'the -memberlist.tls-* settings',
    cluster: '-memberlist.cluster-label',
    seeds: '-memberlist.join',
    queue: 'raise the size of the queue that the message names',
  },
  docker: { port: '7946', advertise: '--advertise-addr' },
  metallb: { port: '7946', key: 'the memberlist secret' },
  serf: {
    port: '7946',
    advertise: '-advertise',
    name: '-node',
    key: '-encrypt or -keyring-file',
    seeds: '-retry-join',
  },
  'swim-rs': { protocols: 'UDP' },
}

/** Products that embed another, as Consul embeds Serf, come first. */
export function settingsOf(products: ReadonlySet<Product>): Settings {
  const found = Object.entries(PRODUCTS).find(([product]) => products.has(product as Product))
  return { ...GENERIC, ...found?.[1] }
}
