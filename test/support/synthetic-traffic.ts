/** Seeded traffic of made-up membership protocols, with the true probe cycles. Times are given in milliseconds. */
import type { Transfer } from '../../analysis/metrics/inference/infer-cycles.ts'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'

const DEFAULTS = {
  members: 4,
  durationMs: 60_000,
  periodMs: 1000,
  /** The share by which each period varies. */
  jitter: 0,
  /** The members' timers start within this time. */
  phasesMs: 1000,
  /** How late a timer may fire. */
  wakeMs: 0.3,
  wayMs: 0.1,
  loss: 0,
  answerMs: 0.15,
  /** The share of pings that are answered 20 to 80 ms late. */
  stalls: 0,
  probes: true,
  /** The first members answer probes and send none. */
  passive: 0,
  /** Peers that are probed in each period. */
  probed: 1,
  /** The prober acknowledges the ack. */
  threeWay: false,
  /** Gossip has its own timer, or goes with a ping or an ack. */
  gossip: 'none' as 'none' | 'timer' | 'before-ping' | 'after-ping' | 'after-ack' | 'on-ack',
  gossipMs: 200,
  fanout: 3,
  /** The share of pings whose gossip goes to the ping's target alone. */
  toTarget: 0,
  sizes: 'by-kind' as 'by-kind' | 'equal' | 'random',
  /** The last member stops at this time. */
  crashAtMs: Number.POSITIVE_INFINITY,
}
const BYTES = { ping: 30, ack: 24, request: 44, gossip: 90 }

export type TrafficOptions = Partial<typeof DEFAULTS>
export type TrueCycle = { request: Transfer; reply: Transfer | undefined; isRelayed: boolean }

export function syntheticTraffic(seed: number, given: TrafficOptions) {
  const options = { ...DEFAULTS, ...given }
  const random = seededRandom(seed)
  const members = Array.from({ length: options.members }, (_, index) => `m${index}`)
  const transfers: Transfer[] = []
  const cycles: TrueCycle[] = []
  const isUp = (member: string, atMs: number) =>
    member !== members.at(-1) || atMs < options.crashAtMs
  const pick = (count: number, ...except: string[]) =>
    members
      .filter((member) => !except.includes(member))
      .map((member) => ({ member, key: random() }))
      .sort((a, b) => a.key - b.key)
      .slice(0, count)
      .map(({ member }) => member)
  const send = (kind: keyof typeof BYTES, from: string, to: string, atMs: number) => {
    const sizes = { 'by-kind': BYTES[kind], equal: 128, random: 40 + Math.floor(200 * random()) }
    const arrivesMs = atMs + options.wayMs * (0.8 + 0.4 * random())
    const arrivesNs = random() < options.loss ? null : Math.round(arrivesMs * 1e6)
    const bytes = sizes[options.sizes]
    const transfer = { from, to, sentNs: Math.round(atMs * 1e6), arrivesNs, bytes }
    transfers.push(transfer)
    return transfer
  }
  const react = (kind: keyof typeof BYTES, cause: Transfer | undefined, to = cause?.from ?? '') => {
    if (cause?.arrivesNs == null || !isUp(cause.to, cause.arrivesNs / 1e6)) return undefined
    const stallMs = random() < options.stalls ? 20 + 60 * random() : 0
    const delayMs = options.answerMs + 0.06 * (random() - 0.5) + stallMs
    return send(kind, cause.to, to, cause.arrivesNs / 1e6 + delayMs)
  }
  const gossip = (from: string, atMs: number) => {
    for (const [index, to] of pick(options.fanout, from).entries()) {
      send('gossip', from, to, atMs + 0.02 * index)
    }
  }
  const probe = (from: string, to: string, atMs: number) => {
    const isToTarget = options.toTarget > 0 && random() < options.toTarget
    const beside = (atMs: number) =>
      isToTarget ? send('gossip', from, to, atMs) : gossip(from, atMs)
    if (options.gossip === 'before-ping') beside(atMs - 0.1)
    const request = send('ping', from, to, atMs)
    if (options.gossip === 'after-ping') beside(atMs + 0.02)
    const reply = react('ack', request)
    if (reply && options.gossip === 'after-ack') gossip(to, reply.sentNs / 1e6 + 0.02)
    if (reply?.arrivesNs && options.gossip === 'on-ack') gossip(from, reply.arrivesNs / 1e6 + 0.1)
    if (options.threeWay) react('gossip', reply)
    const relays = reply?.arrivesNs ? [] : pick(3, from, to)
    const forwarded = relays.map((relay, index) => {
      const asked = send('request', from, relay, atMs + options.periodMs / 2 + 0.02 * index)
      return react('ack', react('ack', react('ping', asked, to)), from)
    })
    cycles.push({ request, reply, isRelayed: forwarded.some((one) => one?.arrivesNs) })
  }
  const every = (member: string, periodMs: number, act: (atMs: number) => void) => {
    let dueMs = 1 + options.phasesMs * random()
    while (dueMs < options.durationMs && isUp(member, dueMs)) {
      act(dueMs + options.wakeMs * random())
      dueMs += periodMs * (1 + options.jitter * (2 * random() - 1))
    }
  }
  for (const member of members) {
    if (options.gossip === 'timer') every(member, options.gossipMs, (atMs) => gossip(member, atMs))
    if (!options.probes || members.indexOf(member) < options.passive) continue
    every(member, options.periodMs, (atMs) => {
      for (const [index, to] of pick(options.probed, member).entries()) {
        probe(member, to, atMs + 0.02 * index)
      }
    })
  }
  return { transfers, cycles }
}
