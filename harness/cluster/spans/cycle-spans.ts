/**
 * A probe cycle as a distributed trace, made of its packets: the same spans, with the same names, that our own agents
 * report of theirs. Members whose packets these are know nothing of it.
 */
import { randomBytes } from 'node:crypto'
import { ATTRIBUTES, SPAN_NAMES } from '../../../agent/telemetry/attributes.ts'
import type { Ping, RelayAttempt } from '../../../analysis/diagnosis/packets/ping.ts'
import type { Transit } from '../../../analysis/readers/packets/packet.ts'
import type { OtlpAttribute, OtlpSpan } from '../receiver/otlp.ts'

/** A span and whose it is. */
export type MemberSpan = { readonly member: string; readonly span: OtlpSpan }

type Shape = {
  readonly name: string
  readonly kind: 'internal' | 'server' | 'client'
  readonly parent: OtlpSpan | undefined
  readonly startNs: number
  readonly endNs: number
  readonly hasFailed?: boolean
  readonly attributes?: Readonly<Record<string, string | number>>
}

/** As OTLP numbers them. */
const KINDS = { internal: 1, server: 2, client: 3 } as const
const FAILED = { code: 2 } as const

/** `epochNs`: when CLOCK_MONOTONIC was 0, since 1970. */
export function cycleSpans(
  prober: string,
  ping: Ping,
  endedNs: number,
  epochNs: bigint,
): MemberSpan[] {
  const spans: MemberSpan[] = []
  const traceId = randomBytes(16).toString('hex')
  const add = (member: string, shape: Shape): OtlpSpan => {
    const { name, kind, parent, startNs, endNs, hasFailed, attributes } = shape
    const span = {
      traceId,
      spanId: randomBytes(8).toString('hex'),
      ...(parent && { parentSpanId: parent.spanId }),
      name,
      kind: KINDS[kind],
      startTimeUnixNano: String(epochNs + BigInt(startNs)),
      endTimeUnixNano: String(epochNs + BigInt(Math.max(startNs, endNs))),
      attributes: attributesOf({
        [ATTRIBUTES.agent]: member,
        [ATTRIBUTES.monotonicNs]: startNs,
        ...attributes,
      }),
      ...(hasFailed === true && { status: FAILED }),
    }
    spans.push({ member, span })
    return span
  }
  /** The target's part of a ping; nothing where the ping never arrived or was never answered. */
  const addAnswer = ({ target, transit, ack }: Ping, parent: OtlpSpan) => {
    if (transit.arrivesNs === null || ack === undefined) return
    const times = { startNs: transit.arrivesNs, endNs: ack.sentNs }
    add(target, { name: SPAN_NAMES.ack, kind: 'server', parent, ...times })
  }
  const addRelay = (attempt: RelayAttempt, parent: OtlpSpan) => {
    const { relay, transit, answer } = attempt
    const attributes = {
      ...peerOf(relay),
      [ATTRIBUTES.relayAnswer]: answer?.kind ?? 'none',
    }
    const asked = { startNs: transit.sentNs, endNs: endOf(answer?.transit) ?? endedNs }
    const request = add(prober, {
      ...{ name: SPAN_NAMES.pingReq, kind: 'client', parent, attributes, ...asked },
      hasFailed: answer?.kind !== 'ack',
    })
    if (transit.arrivesNs === null) return
    const own = { startNs: transit.arrivesNs, endNs: answer?.transit.sentNs ?? endedNs }
    const relayed = add(relay, {
      ...{ name: SPAN_NAMES.relay, kind: 'server', parent: request, ...own },
      attributes: { ...peerOf(attempt.target), [ATTRIBUTES.relayRequester]: prober },
      hasFailed: answer?.kind !== 'ack',
    })
    if (attempt.ping !== undefined) addAnswer(attempt.ping, relayed)
  }

  const { target, sequence, cycle, transit, ack, answer } = ping
  const cycleAttributes = {
    ...peerOf(target),
    [ATTRIBUTES.cycle]: cycle ?? 0,
    [ATTRIBUTES.sequence]: sequence,
    [ATTRIBUTES.outcome]:
      answer === undefined ? 'timed-out' : answer.by === 'target' ? 'acked' : 'acked-indirect',
  }
  const whole = { startNs: transit.sentNs, endNs: endedNs }
  const root = add(prober, {
    ...{ name: SPAN_NAMES.probe, kind: 'internal', parent: undefined, ...whole },
    ...{ attributes: cycleAttributes, hasFailed: answer === undefined },
  })
  const direct = add(prober, {
    ...{ name: SPAN_NAMES.ping, kind: 'client', parent: root, attributes: peerOf(target) },
    ...{ startNs: transit.sentNs, endNs: endOf(ack) ?? endedNs, hasFailed: ack === undefined },
  })
  addAnswer(ping, direct)
  for (const attempt of ping.relays) addRelay(attempt, root)
  return spans
}

function endOf(transit: Transit | undefined): number | undefined {
  return transit?.arrivesNs ?? undefined
}

function peerOf(address: string): Readonly<Record<string, string | number>> {
  const colon = address.lastIndexOf(':')
  return {
    [ATTRIBUTES.peerAddress]: address.slice(0, colon),
    [ATTRIBUTES.peerPort]: Number(address.slice(colon + 1)),
  }
}

function attributesOf(plain: Readonly<Record<string, string | number>>): OtlpAttribute[] {
  return Object.entries(plain).map(([key, value]) => ({
    key,
    value: typeof value === 'string' ? { stringValue: value } : { intValue: String(value) },
  }))
}
