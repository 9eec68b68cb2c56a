/** A few slow probes beside frequent, prompt syncs, as packets, and what a run's inference makes of them. */
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'
import { CycleInference } from '../../harness/cluster/packets/cycle-inference.ts'
import { formattedTraffic } from './formatted-traffic.ts'
import { ipPacket } from './ip-packet.ts'
import type { Format, OUTCOMES, Planted } from './planted-delays.ts'

/** The transports of a ping and its ack, and whether they share their sockets. */
export const ROUTES = {
  datagrams: ['udp', 'udp', true],
  'one connection': ['tcp', 'tcp', true],
  'two connections': ['tcp', 'tcp', false],
  'a stream and a datagram': ['tcp', 'udp', false],
} as const

export type RareProbes = Planted & {
  /** In the whole cluster, after the warm-up. */
  readonly probeCount?: number
  readonly route?: keyof typeof ROUTES
}

const WARM_NS = 2e9
const memberAt = (host: string): string => host
const addressOf = (member: string, port: number): string => `10.0.0.1${member.at(-1)}:${port}`

export function inferBesideRareProbes(seed: number, format: Format, options: RareProbes) {
  const { probeCount = 1, route = 'datagrams', periods = 65 } = options
  const endNs = (periods - 1) * 200e6
  const { transfers, probes } = formattedTraffic(seed, format, {
    timedSyncs: 1,
    ...options,
    periods,
    syncEvery: 0,
  })
  const random = seededRandom(seed)
  const measured = probes.filter(
    ({ request, reply }) => request.sentNs > WARM_NS && reply.sentNs < endNs,
  )
  const kept = Array.from({ length: probeCount }, () =>
    measured.splice(Math.floor(random() * measured.length), 1),
  ).flat()
  const packetOf = ({ from, to, sentNs, content }, protocol, fromPort, toPort) => ({
    sentNs,
    arrivesNs: sentNs,
    bytes: ipPacket({
      protocol,
      from: addressOf(from, fromPort),
      to: addressOf(to, toPort),
      payload: Buffer.from(content, 'latin1'),
    }),
  })
  const [pingProtocol, ackProtocol, sharesSockets] = ROUTES[route]
  const inProbes = new Set(probes.flatMap(Object.values))
  const packets = [
    ...transfers
      .filter((one) => !inProbes.has(one) && one.sentNs < endNs)
      .map((one) => packetOf(one, 'udp', 9000, 9000)),
    ...kept.flatMap(({ request, reply }, at) => [
      packetOf(request, pingProtocol, 40_000 + at, 9000),
      sharesSockets
        ? packetOf(reply, ackProtocol, 9000, 40_000 + at)
        : packetOf(reply, ackProtocol, 50_000 + at, 9000),
    ]),
  ].sort((a, b) => a.sentNs - b.sentNs)

  const inference = new CycleInference()
  const read = (fromNs: number, toNs: number) =>
    packets
      .filter(({ sentNs }) => sentNs >= fromNs && sentNs < toNs)
      .flatMap((packet) =>
        inference.add(packet) ? inference.analyze(packet.sentNs, memberAt) : [],
      )
  read(0, WARM_NS)
  inference.restartCoverage(WARM_NS)
  inference.analyze(WARM_NS, memberAt)
  const cycles = [...read(WARM_NS, endNs), ...inference.analyze(endNs, memberAt)]
  const trueRttsS = kept.map(({ request, reply }) => (reply.sentNs - request.sentNs) / 1e9)
  return { inference, cycles, trueRttsS }
}

/** So few probes have no percentiles, so their delay is shown if any reported maximum reaches it. */
export function outcomeOfRare(
  seed: number,
  format: Format,
  options: RareProbes,
): (typeof OUTCOMES)[number] {
  const { inference, cycles } = inferBesideRareProbes(seed, format, options)
  if (inference.coverage < 0.5) return 'unknown'
  const longestS = Math.max(
    ...cycles.map(({ answer, transit }) => (answer ? (answer.atNs - transit.sentNs) / 1e9 : 0)),
    ...inference.otherRequests.map(({ tail }) => tail.max),
    // Beside a doubt, the summary has no row for these.
    inference.assumptions.has('gossip') ? 0 : (inference.leftoverRequests?.max ?? 0),
  )
  if (longestS >= options.plantedMs / 1e3) return 'shown'
  return inference.assumptions.has('gossip') || inference.coverage < 0.95 ? 'warned' : 'understated'
}
