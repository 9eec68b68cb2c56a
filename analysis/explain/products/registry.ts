/** All product profiles, and the choice of one for an input. */
import type { Product } from '../../records/observation.ts'
import { alertmanager, grafana } from './alertmanager.ts'
import { alloy } from './alloy.ts'
import { cortex, dskit, loki, mimir, tempo } from './dskit.ts'
import { consul, nomad, serf } from './hashicorp.ts'
import { metallb } from './metallb.ts'
import { GENERIC, type Profile, profileLike } from './profile.ts'
import { swarm } from './swarm.ts'

/** A product comes before those that it embeds, as Consul embeds Serf. */
const PROFILES: readonly Profile[] = [
  nomad,
  consul,
  loki,
  mimir,
  tempo,
  cortex,
  dskit,
  alloy,
  grafana,
  alertmanager,
  swarm,
  metallb,
  serf,
  profileLike(GENERIC, { product: 'swim-rs', transport: 'udp-only' }),
]

/** The products built on dskit inherit its `traces`, which therefore cannot distinguish them. */
const TRACEABLE = PROFILES.filter(({ embeds }) => embeds !== 'dskit')

/** `writers`: the names of the members whose logs were read. Their peers may belong to another product. */
export function profileOf(
  products: ReadonlySet<Product>,
  writers: readonly string[] = [],
): Profile {
  const namedProducts = new Set(writers.map((writer) => productNamedIn(writer)))
  const matching = PROFILES.filter(
    ({ product, embeds }) =>
      products.has(product) ||
      (namedProducts.has(product) && embeds !== undefined && products.has(embeds)),
  )
  const [first = GENERIC, second] = matching
  // Logs of Loki and Mimir together get the advice that holds for both.
  return first.embeds === 'dskit' && second?.embeds === 'dskit' ? dskit : first
}

/**
 * Returns the product whose `marks` match this text. For some products, only `marks` distinguishes them from the
 * library that they embed.
 */
export function profileMarkedIn(text: string): Profile | undefined {
  return PROFILES.find(({ marks }) => marks?.test(text))
}

/** Returns the product that a port or name in a memberlist or Serf message suggests. */
export function profileTracedIn(text: string): Profile | undefined {
  return TRACEABLE.find(({ traces }) => traces?.test(text))
}

/** Whether any product uses this port by default for something other than gossip. */
export function isOtherDefaultPort(port: string): boolean {
  return PROFILES.some(({ otherPorts }) => otherPorts.includes(port))
}

/** In `loki-mimir-gateway`, the first product names the release, and the last one the chart. */
export function productNamedIn(name: string): Product | undefined {
  const matches = PROFILES.flatMap(({ product, names }) => {
    const at = names === undefined ? -1 : name.search(names)
    return at < 0 ? [] : [{ product, at }]
  })
  return matches.sort((one, other) => other.at - one.at)[0]?.product
}
