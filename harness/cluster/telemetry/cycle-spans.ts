/**
 * Builds a trace for a probe cycle of a member that exports none, with the span names of the built-in agent. A cycle
 * from packets also has the target's and the relays' spans.
 */
import { createHmac, randomBytes } from 'node:crypto'
import { ATTRIBUTES, SPAN_NAMES } from '../../../agent/telemetry/attributes.ts'
import { cycleOutcome, type Ping, type RelayAttempt } from '../../../analysis/packets/ping.ts'
import type { Packet, Transit } from '../../../analysis/readers/packets/packet.ts'
import type { RttSource } from '../../../analysis/records/round-trip.ts'
import type { OtlpAttribute, OtlpSpan } from './otlp.ts'

/** A span, and the member that it belongs to. */
export type MemberSpan = { readonly member: string; readonly span: OtlpSpan }

type Exchange = Pick<Ping, 'target' | 'ack'> & { readonly transit: Transit }
type Relayed = Omit<RelayAttempt, 'ping'> & { readonly ping: Exchange | undefined }

/** A probe cycle from any source. */
export type ObservedCycle = Exchange &
  Pick<Ping, 'prober' | 'cycle' | 'answer'> & {
    readonly relays: readonly Relayed[]
    readonly sequence?: number
    /** When the ping was due, if the member reports that. */
    readonly intendedNs?: number
    /** Undefined if no packet has shown it. */
    readonly transport?: Packet['protocol'] | undefined
  }

type SpanFields = {
  readonly name: string
  readonly kind: 'internal' | 'server' | 'client'
  readonly parent: OtlpSpan | undefined
  readonly startNs: number
  readonly endNs: number
  readonly hasFailed?: boolean
  readonly attributes?: Readonly<Record<string, string | number>>
}

/** OTLP's numbers for span kinds. */
export const SPAN_KINDS = { internal: 1, server: 2, client: 3 } as const
const FAILED = { code: 2 } as const
const ID_KEY = randomBytes(16)

/** The ids of a cycle's `swim.ping`. They follow from the cycle, so that spans can be added to its trace later. */
export function idsOfPing(prober: string, sentNs: number): Pick<OtlpSpan, 'traceId' | 'spanId'> {
  const digits = createHmac('sha256', ID_KEY).update(`${prober} ${sentNs}`).digest('hex')
  return { traceId: digits.slice(0, 32), spanId: digits.slice(32, 48) }
}

/** `epochNs` is the Unix time at which CLOCK_MONOTONIC was 0. */
export function cycleSpans(
  source: RttSource,
  ping: ObservedCycle,
  endedNs: number,
  epochNs: bigint,
): MemberSpan[] {
  const { prober, transport } = ping
  const spans: MemberSpan[] = []
  const { traceId, spanId: pingId } = idsOfPing(prober, ping.transit.sentNs)
  const add = (member: string, fields: SpanFields): OtlpSpan => {
    const { name, kind, parent, startNs, endNs, hasFailed, attributes } = fields
    const span = {
      traceId,
      spanId: name === SPAN_NAMES.ping ? pingId : randomBytes(8).toString('hex'),
      ...(parent && { parentSpanId: parent.spanId }),
      name,
      kind: SPAN_KINDS[kind],
      startTimeUnixNano: String(epochNs + BigInt(startNs)),
      endTimeUnixNano: String(epochNs + BigInt(Math.max(startNs, endNs))),
      attributes: attributesOf({
        [ATTRIBUTES.agent]: member,
        [ATTRIBUTES.monotonicNs]: startNs,
        ...(transport && { [ATTRIBUTES.transport]: transport }),
        ...(hasFailed === true && { [ATTRIBUTES.errorType]: 'timeout' }),
        ...attributes,
      }),
      ...(hasFailed === true && { status: FAILED }),
    }
    spans.push({ member, span })
    return span
  }
  /** Adds the target's span of a ping, unless the ping never arrived or was never answered. */
  const addAnswer = ({ target, transit, ack }: Exchange, from: string, parent: OtlpSpan) => {
    if (transit.arrivesNs === null || ack === undefined) return
    const times = { startNs: transit.arrivesNs, endNs: ack.sentNs }
    add(target, {
      name: SPAN_NAMES.ack,
      kind: 'server',
      parent,
      attributes: peerOf(from),
      ...times,
    })
  }
  const addRelay = (attempt: Relayed, parent: OtlpSpan) => {
    const { relay, transit, answer } = attempt
    const attributes = {
      ...peerOf(relay),
      [ATTRIBUTES.relayAnswer]: answer?.kind ?? 'none',
    }
    const requestTimes = { startNs: transit.sentNs, endNs: endOf(answer?.transit) ?? endedNs }
    const request = add(prober, {
      name: SPAN_NAMES.pingReq,
      kind: 'client',
      parent,
      attributes,
      ...requestTimes,
      // A nack is an answer: only the relay's own span fails.
      hasFailed: answer === undefined,
    })
    if (transit.arrivesNs === null) return
    const relayTimes = { startNs: transit.arrivesNs, endNs: answer?.transit.sentNs ?? endedNs }
    const relayed = add(relay, {
      name: SPAN_NAMES.relay,
      kind: 'server',
      parent: request,
      ...relayTimes,
      attributes: { ...peerOf(attempt.target), [ATTRIBUTES.relayRequester]: prober },
      hasFailed: answer?.kind !== 'ack',
    })
    if (attempt.ping !== undefined) addAnswer(attempt.ping, relay, relayed)
  }

  const { target, sequence, cycle, transit, ack, answer } = ping
  const cycleAttributes = {
    ...peerOf(target),
    [ATTRIBUTES.cycle]: cycle ?? 0,
    [ATTRIBUTES.source]: source,
    ...(sequence !== undefined && { [ATTRIBUTES.sequence]: sequence }),
    ...(answer?.by === 'target' && { [ATTRIBUTES.rtt]: (answer.atNs - transit.sentNs) / 1e9 }),
    [ATTRIBUTES.outcome]: cycleOutcome(ping),
  }
  const cycleTimes = { startNs: ping.intendedNs ?? transit.sentNs, endNs: endedNs }
  const root = add(prober, {
    name: SPAN_NAMES.probe,
    kind: 'internal',
    parent: undefined,
    ...cycleTimes,
    attributes: cycleAttributes,
    hasFailed: answer === undefined,
  })
  const direct = add(prober, {
    name: SPAN_NAMES.ping,
    kind: 'client',
    parent: root,
    attributes: peerOf(target),
    startNs: transit.sentNs,
    endNs: endOf(ack) ?? endedNs,
    hasFailed: ack === undefined,
  })
  addAnswer(ping, prober, direct)
  for (const attempt of ping.relays) addRelay(attempt, root)
  return spans
}

function endOf(transit: Transit | undefined): number | undefined {
  return transit?.arrivesNs ?? undefined
}

export function peerOf(address: string): Readonly<Record<string, string | number>> {
  const colon = address.lastIndexOf(':')
  if (colon === -1) return {}
  return {
    [ATTRIBUTES.peerAddress]: address.slice(0, colon),
    [ATTRIBUTES.peerPort]: Number(address.slice(colon + 1)),
  }
}

export function attributesOf(plain: Readonly<Record<string, string | number>>): OtlpAttribute[] {
  return Object.entries(plain).map(([key, value]) => ({
    key,
    value:
      typeof value === 'string'
        ? { stringValue: value }
        : Number.isInteger(value)
          ? { intValue: String(value) }
          : { doubleValue: value },
  }))
}
