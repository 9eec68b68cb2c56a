/** What the logs of a cluster contain when one member has a fault. */
import { type Diagnosis, diagnose } from '../../analysis/explain/diagnose.ts'
import type { SourceCoverage } from '../../analysis/explain/model/coverage.ts'
import type { Cause } from '../../analysis/explain/model/problem.ts'
import { ObservationStore } from '../../analysis/explain/observation-store.ts'
import type { Observation, ObservationBase } from '../../analysis/records/observation.ts'

export type Fact<T = Observation> = T extends unknown
  ? Omit<T, Exclude<keyof ObservationBase, 'isWan'>>
  : never
type Planter = (victim: string, peers: readonly string[]) => Observation[]

export const SUSPECT = { kind: 'suspicion' } as const
export const DEAD = { kind: 'membership', state: 'dead', isTimeout: true } as const
export const ALIVE = { kind: 'membership', state: 'alive' } as const
export const REFUTE = { kind: 'refutation', of: 'suspect' } as const
const TCP_ONLY = { kind: 'probe', outcome: 'tcp-only' } as const

export function logged(atS: number, observer: string, fact: Fact, subject = ''): Observation {
  return { ...fact, atS, observer, subject, ref: { source: `${observer}.log`, line: 1 } }
}

export function namesOf(size: number): string[] {
  return Array.from({ length: size }, (_, index) => `node-${index + 1}`)
}

export function addressOf(name: string): string {
  return name.replace('node-', '192.0.2.')
}

/** Every member sees every member join. */
export function formed(names: readonly string[]): Observation[] {
  return names.flatMap((observer) =>
    names.map((name) => logged(0, observer, { ...ALIVE, address: addressOf(name) }, name)),
  )
}

export function outage(victim: string, peers: readonly string[], atS = 100): Observation[] {
  return peers.flatMap((peer, index) => [
    logged(atS + index / 10, peer, SUSPECT, victim),
    logged(atS + 5, peer, DEAD, victim),
  ])
}

/** Each peer reports the fact once per probe round. */
function inbound(fact: Fact, rounds = [0, 1, 2, 3, 4, 5]): Planter {
  return (victim, peers) =>
    rounds.flatMap((round) =>
      peers.map((peer, index) => logged(100 + round * peers.length + index, peer, fact, victim)),
    )
}

function outbound(fact: Fact): Planter {
  return (victim, peers) =>
    inbound(fact)(victim, peers).map(({ atS, observer }) => logged(atS, victim, fact, observer))
}

function both(...planters: readonly Planter[]): Planter {
  return (victim, peers) => planters.flatMap((plant) => plant(victim, peers))
}

export const PLANTERS: Readonly<Record<Cause, Planter>> = {
  down: both(outage, inbound({ kind: 'stream', purpose: 'ping', outcome: 'refused' }, [0])),
  stalled: both(outage, inbound({ kind: 'stream', purpose: 'ping', outcome: 'stalled' }, [0])),
  unreachable: outage,
  flapping: (victim, peers) =>
    [100, 130, 190].flatMap((atS) => [
      ...outage(victim, peers, atS),
      ...peers.map((peer) => logged(atS + 15, peer, ALIVE, victim)),
    ]),
  'packet-loss': inbound(TCP_ONLY, [0, 7, 10, 25]),
  partition: both(outage, (victim, peers) =>
    peers.flatMap((peer, index) => outage(peer, [victim], 101 + index)),
  ),
  'udp-blocked': both(inbound(TCP_ONLY), outbound(TCP_ONLY)),
  'tcp-blocked': inbound({ kind: 'stream', purpose: 'sync', outcome: 'connect-timeout' }),
  mtu: inbound({ kind: 'stream', purpose: 'sync', outcome: 'stalled' }),
  'send-failure': both(outage, outbound({ kind: 'send-failure' })),
  'key-mismatch': both(outage, inbound({ kind: 'rejection', reason: 'key' })),
  'name-conflict': inbound({ kind: 'name-conflict', addresses: ['198.51.100.1:7946'] }),
  'wrong-address': both(outage, outbound(TCP_ONLY)),
  'foreign-cluster': inbound({ kind: 'rejection', reason: 'label' }),
  overload: both(outage, (victim) => [logged(99, victim, { kind: 'overload' })]),
  unknown: inbound({ kind: 'rejection', reason: 'garbage' }),
}

export function diagnosed(
  observations: readonly Observation[],
  coverage: Partial<SourceCoverage> = {},
  store = new ObservationStore(),
): Diagnosis {
  for (const observation of observations) store.add(observation)
  const { length } = observations
  return diagnose(store, [
    {
      source: 'logs',
      unit: 'lines',
      read: length,
      understood: length,
      skipped: {},
      products: [],
      unrecognized: [],
      warnings: [],
      ...coverage,
    },
  ])
}

/** `member cause`, sorted. */
export function causesIn({ findings }: Diagnosis): string[] {
  return findings.map(({ member, cause }) => `${member} ${cause}`).sort()
}
