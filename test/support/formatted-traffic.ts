/** Seeded traffic of members that send pings, state syncs and gossip in one of several wire formats. */
import type { Transfer } from '../../analysis/metrics/inference/infer-cycles.ts'
import { seededRandom } from '../../analysis/statistics/seeded-random.ts'

const TYPES = ['ping', 'ack', 'sync', 'state', 'gossip'] as const
type Type = (typeof TYPES)[number]
type Fields = {
  type: Type
  from: string
  sequence: number
  token: string
  atMs: number
  noise: (bytes: number) => string
}

const BODY_BYTES = { ping: 8, ack: 0, sync: 40, state: 120, gossip: 70 }
const bytes = (...values: number[]): string => Buffer.from(values).toString('latin1')
const body = (type: Type): string => 'x'.repeat(BODY_BYTES[type])
const varint = (value: number): string =>
  value < 128 ? bytes(value) : bytes(value | 128, value >> 7)

export const FORMATS = {
  'JSON with a random id': ({ type, from, token, atMs }) =>
    JSON.stringify({ time: atMs, from, id: token, body: body(type), type }),
  'JSON with a numeric type and a counter': ({ type, from, sequence }) =>
    JSON.stringify({ seq: sequence, from, t: TYPES.indexOf(type), body: body(type) }),
  'text with a clock and no echo': ({ type, from, atMs }) =>
    `${type.toUpperCase()} ${from} ${Math.floor(atMs / 100)} ${body(type)}`,
  'a checksum and a big-endian counter': ({ type, sequence, noise }) =>
    noise(4) + bytes(TYPES.indexOf(type), 0, 0, sequence >> 8, sequence),
  'a varint after the body': ({ type, from, sequence }) =>
    bytes(8, TYPES.indexOf(type)) + from + body(type) + varint(sequence),
  encrypted: ({ type, noise }) => noise(20 + BODY_BYTES[type]),
} satisfies Record<string, (fields: Fields) => string>

const WORDS = { ping: 'HELLO', ack: 'FINE', sync: 'DIGEST', state: 'SAME', gossip: 'NEWS' }
const LARGE_PING_BYTES = { ping: 90, ack: 70, sync: 24, state: 18, gossip: 130 }

/** The pings have no telling name, and are no smaller than the syncs. */
export const LARGE_PING_FORMATS = {
  'words with an id': ({ type, token }) =>
    `${WORDS[type]} ${token} `.padEnd(LARGE_PING_BYTES[type]),
} satisfies Record<string, (fields: Fields) => string>

const DEFAULTS = {
  members: 4,
  periods: 30,
  /** The members' timers start within this time. */
  phasesMs: 200,
  /** The delay before every ack. Syncs are answered at once. */
  plantedMs: 0,
  /** Each ack takes up to this much longer. */
  ackJitterMs: 0.1,
  /** A sync goes to a random peer beside every n-th ping, or never for 0. */
  syncEvery: 1,
  /** Further syncs in each period, on a timer of their own. */
  timedSyncs: 0,
  hasGossip: false,
  rotates: false,
  /** The share of pings that their target ignores. */
  ignored: 0,
}
const PERIOD_MS = 200
export type TrueProbe = { readonly request: Transfer; readonly reply: Transfer | undefined }

export function formattedTraffic(
  seed: number,
  format: (fields: Fields) => string,
  given: Partial<typeof DEFAULTS> = {},
): { transfers: Transfer[]; probes: TrueProbe[] } {
  const options = { ...DEFAULTS, ...given }
  const random = seededRandom(seed)
  const noise = (length: number): string => bytes(...Array.from({ length }, () => 256 * random()))
  const members = Array.from({ length: options.members }, (_, at) => `127.0.0.1:${9000 + at}`)
  const transfers: Transfer[] = []
  const probes: TrueProbe[] = []
  const send = (
    type: Type,
    from: string,
    to: string,
    atMs: number,
    id: Pick<Fields, 'sequence' | 'token'>,
  ): Transfer => {
    const content = format({ type, from, atMs, noise, ...id })
    const sentNs = Math.round(atMs * 1e6)
    const transfer = { from, to, sentNs, arrivesNs: sentNs, bytes: content.length, content }
    transfers.push(transfer)
    return transfer
  }
  for (const member of members) {
    const peers = members.filter((one) => one !== member)
    const anyPeer = (): string => peers[Math.floor(random() * peers.length)] as string
    const phaseMs = 1 + options.phasesMs * random()
    for (let period = 0; period < options.periods; period++) {
      // All members count in step, and pings and syncs have equal numbers.
      const newId = () => ({ sequence: 110 + period, token: random().toString(16).slice(2, 10) })
      const atMs = phaseMs + period * PERIOD_MS + 0.3 * random()
      const [target, id] = [
        options.rotates ? (peers[period % peers.length] as string) : anyPeer(),
        newId(),
      ]
      const request = send('ping', member, target, atMs, id)
      const ackMs = atMs + options.plantedMs + 0.2 + options.ackJitterMs * random()
      const isIgnored = random() < options.ignored
      probes.push({
        request,
        reply: isIgnored ? undefined : send('ack', target, member, ackMs, id),
      })
      if (options.hasGossip)
        for (const peer of peers) send('gossip', member, peer, atMs + 0.05, newId())
      if (options.syncEvery === 0 || period % options.syncEvery > 0) continue
      const [peer, syncId] = [anyPeer(), newId()]
      send('sync', member, peer, atMs - 0.05, syncId)
      send('state', peer, member, atMs + 0.1 + 0.05 * random(), syncId)
    }
    for (let sequence = 0; sequence < options.timedSyncs * options.periods; sequence++) {
      const atMs = phaseMs + 7 + (sequence * PERIOD_MS) / options.timedSyncs + 0.3 * random()
      const peer = anyPeer()
      const id = { sequence, token: random().toString(16).slice(2, 10) }
      send('sync', member, peer, atMs, id)
      send('state', peer, member, atMs + 0.1 + 0.05 * random(), id)
    }
  }
  return { transfers: transfers.sort((a, b) => a.sentNs - b.sentNs), probes }
}
