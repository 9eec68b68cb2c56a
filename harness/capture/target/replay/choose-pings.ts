/** Chooses the captured requests to replay. */
import { hasProbeName } from '../../../../analysis/metrics/inference/message-names.ts'
import type { ProbeCycle } from '../../../cluster/packets/probe-log.ts'
import { type Exchange, REQUEST_BYTES_MAX } from './exchange-log.ts'

/** A member's own report of a probe is within this time of its packet. */
const SAME_PROBE_NS = 10e6
const TLS_RECORD = /^1[4-7]030[1-4]/

/**
 * One ping for each target of one prober, since a ping may name its target. It is the smallest, which carries the fewest
 * updates. If `cycles` identify some exchanges as probes, only those count. Members that answer datagrams probe with them.
 */
export function choosePings(
  exchanges: readonly Exchange[],
  cycles: readonly Pick<ProbeCycle, 'sentNs'>[],
): Exchange[] {
  const identified = cycles.flatMap(({ sentNs }) => nearestTo(sentNs, exchanges) ?? [])
  // Any other request may be a write. A network can repeat a datagram too, but never a request over TCP.
  const harmless = exchanges.filter((one) => one.request.protocol === 'udp' || isNamedPing(one))
  const probes = preferring(identified.length > 0 ? identified : harmless, isNamedPing)
  const largestFirst = preferring(probes, ({ request }) => request.protocol === 'udp')
    .filter(isReplayable)
    .sort((a, b) => b.request.payload.length - a.request.payload.length)
  const choices = [...Map.groupBy(largestFirst, ({ request }) => request.sender).values()].map(
    (ofProber) => [...new Map(ofProber.map((one) => [one.request.recipient, one])).values()],
  )
  return choices.sort((a, b) => b.length - a.length)[0] ?? []
}

function nearestTo(sentNs: number, exchanges: readonly Exchange[]): Exchange | undefined {
  const gapNs = ({ request }: Exchange): number => Math.abs(request.sentNs - sentNs)
  return exchanges
    .filter((one) => gapNs(one) <= SAME_PROBE_NS)
    .sort((a, b) => gapNs(a) - gapNs(b))[0]
}

function isNamedPing({ request }: Exchange): boolean {
  return hasProbeName(Buffer.from(request.payload.subarray(0, 80)).toString('latin1'))
}

function isReplayable({ request: { protocol, payload } }: Exchange): boolean {
  const start = Buffer.from(payload.subarray(0, 3)).toString('hex')
  return (
    payload.length <= REQUEST_BYTES_MAX[protocol] && !(protocol === 'tcp' && TLS_RECORD.test(start))
  )
}

function preferring(
  all: readonly Exchange[],
  fits: (one: Exchange) => boolean,
): readonly Exchange[] {
  const fitting = all.filter(fits)
  return fitting.length > 0 ? fitting : all
}
