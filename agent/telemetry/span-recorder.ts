/**
 * Turns protocol events into finished spans, after the fact and with explicit times. Spans get the ids that were sent
 * in messages, so that both ends of a ping are in one trace. Their times are the same integer nanoseconds as on stdout.
 */
import {
  type Attributes,
  type Link,
  ROOT_CONTEXT,
  type SpanContext,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  type Tracer,
  trace,
} from '@opentelemetry/api'
import type {
  AnsweredEvent,
  Arrival,
  LateAckEvent,
  ProbeCycleEvent,
  ProtocolEvent,
  RelayAttempt,
  RelayedEvent,
  SuspicionEvent,
  SuspicionStageEvent,
  TcpAttempt,
} from '../protocol/event.ts'
import type { Address, TraceContext } from '../protocol/message.ts'
import { nanoseconds } from '../runtime/clock.ts'
import { ATTRIBUTES, SPAN_EVENTS, SPAN_NAMES } from './attributes.ts'
import type { PrimedIds } from './primed-ids.ts'
import type { WallTime } from './wall-time.ts'

/** The fields of a span to record. Times are milliseconds of CLOCK_MONOTONIC. */
type SpanFields = {
  readonly kind: SpanKind
  readonly startMs: number
  readonly endMs: number
  /** Omitted for the root of a trace. */
  readonly parent?: SpanContext | undefined
  readonly attributes: Attributes
  readonly traceId?: string | undefined
  readonly spanId?: string | undefined
  readonly links?: Link[]
  readonly events?: readonly SpanEvent[] | undefined
  /** The span failed, with this `error.type`. */
  readonly error?: string | undefined
}

type SpanEvent = {
  readonly name: string
  readonly atMs: number
  readonly attributes?: Attributes
}

const FAILED_CYCLES_PER_AGENT_MAX = 256

export class SpanRecorder {
  readonly #tracer: Tracer
  readonly #ids: PrimedIds
  readonly #wallTime: WallTime
  /** The spans of recently failed probe cycles by agent and cycle, so that late acks and suspicions can refer to them. */
  readonly #failedCycles = new Map<Address, Map<number | undefined, SpanContext>>()

  constructor(tracer: Tracer, ids: PrimedIds, wallTime: WallTime) {
    this.#tracer = tracer
    this.#ids = ids
    this.#wallTime = wallTime
  }

  record(agent: Address, event: ProtocolEvent): void {
    if (event.kind === 'probe-cycle') this.#probeCycle(agent, event)
    else if (event.kind === 'late-ack') this.#lateAck(agent, event)
    else if (event.kind === 'answered') this.#answered(agent, event)
    else if (event.kind === 'relayed') this.#relayed(agent, event)
    else if (event.kind === 'suspicion') this.#suspicion(agent, event)
    else if (event.kind === 'suspicion-stage') this.#suspicionStage(agent, event)
  }

  #probeCycle(agent: Address, event: ProbeCycleEvent): void {
    const { context } = event
    if (context?.sampled === false) return
    const isTimedOut = event.outcome === 'timed-out'
    const sentNs = nanoseconds(event.sentMs)
    const attributes: Attributes = {
      ...commonAttributes(agent, event.target),
      [ATTRIBUTES.cycle]: event.cycle,
      [ATTRIBUTES.sequence]: event.sequence,
      [ATTRIBUTES.outcome]: event.outcome,
      [ATTRIBUTES.lag]: (sentNs - nanoseconds(event.intendedMs)) / 1e9,
      [ATTRIBUTES.localHealth]: event.localHealth,
    }
    if (event.ackMs !== undefined) {
      attributes[ATTRIBUTES.rtt] = (nanoseconds(event.ackMs) - sentNs) / 1e9
    }
    const parent = this.#recordSpan(SPAN_NAMES.probe, {
      kind: SpanKind.INTERNAL,
      startMs: event.intendedMs,
      endMs: event.endedMs,
      attributes,
      traceId: context?.traceId,
      error: isTimedOut ? 'timeout' : undefined,
    })
    const isDirect = event.outcome === 'acked'
    if (!isDirect) {
      const cycles = this.#failedCycles.get(agent) ?? new Map()
      this.#failedCycles.set(agent, cycles.set(event.cycle, parent))
      if (cycles.size > FAILED_CYCLES_PER_AGENT_MAX) cycles.delete(cycles.keys().next().value)
    }
    this.#recordSpan(SPAN_NAMES.ping, {
      kind: SpanKind.CLIENT,
      startMs: event.sentMs,
      // A ping without an ack ends when relays were asked instead.
      endMs: (isDirect ? event.ackMs : (event.relays[0] ?? event.tcp)?.sentMs) ?? event.endedMs,
      parent,
      attributes: commonAttributes(agent, event.target),
      spanId: context?.spanId,
      events: arrivalEvents(event.arrival),
      error: isDirect ? undefined : 'timeout',
    })
    for (const attempt of event.relays) this.#pingReq(agent, event, attempt, parent)
    if (event.tcp !== undefined) this.#tcpPing(agent, event, event.tcp, parent)
  }

  #tcpPing(agent: Address, event: ProbeCycleEvent, attempt: TcpAttempt, parent: SpanContext): void {
    const { sentMs, connectedMs, endedMs, result } = attempt
    this.#recordSpan(SPAN_NAMES.tcpPing, {
      kind: SpanKind.CLIENT,
      startMs: sentMs,
      endMs: endedMs ?? event.endedMs,
      parent,
      attributes: {
        ...commonAttributes(agent, event.target),
        [ATTRIBUTES.transport]: 'tcp',
        [ATTRIBUTES.tcpResult]: result ?? 'none',
      },
      events: connectedMs === undefined ? [] : [{ name: SPAN_EVENTS.connected, atMs: connectedMs }],
      error: result === 'ack' ? undefined : (result ?? 'timeout'),
    })
  }

  #suspicionStage(agent: Address, event: SuspicionStageEvent): void {
    const name = event.stage === 'pause-grace' ? SPAN_NAMES.pauseGrace : SPAN_NAMES.witnessCheck
    this.#recordSpan(name, {
      kind: SpanKind.INTERNAL,
      startMs: event.startedMs,
      endMs: event.endedMs,
      parent: this.#failedCycles.get(agent)?.get(event.cycle),
      attributes: {
        ...commonAttributes(agent, event.member),
        [ATTRIBUTES.suspicionOutcome]: event.outcome,
        ...(event.nacks !== undefined && { [ATTRIBUTES.witnessNacks]: event.nacks }),
      },
    })
  }

  #pingReq(
    agent: Address,
    event: ProbeCycleEvent,
    attempt: RelayAttempt,
    parent: SpanContext,
  ): void {
    this.#recordSpan(SPAN_NAMES.pingReq, {
      kind: SpanKind.CLIENT,
      startMs: attempt.sentMs,
      endMs: attempt.answeredMs ?? Math.max(attempt.sentMs, event.endedMs),
      parent,
      attributes: {
        ...commonAttributes(agent, attempt.relay),
        [ATTRIBUTES.relayAnswer]: attempt.answer ?? 'none',
      },
      spanId: attempt.spanId,
      error: attempt.answer === undefined ? 'timeout' : undefined,
    })
  }

  #lateAck(agent: Address, event: LateAckEvent): void {
    const { context } = event
    if (context?.sampled === false) return
    this.#recordSpan(SPAN_NAMES.lateAck, {
      kind: SpanKind.CLIENT,
      startMs: event.ackMs,
      endMs: event.ackMs,
      parent: remoteSpanContext(context) ?? this.#failedCycles.get(agent)?.get(event.cycle),
      attributes: {
        ...commonAttributes(agent, event.target),
        [ATTRIBUTES.cycle]: event.cycle,
        [ATTRIBUTES.rtt]: (nanoseconds(event.ackMs) - nanoseconds(event.sentMs)) / 1e9,
      },
    })
  }

  #answered(agent: Address, event: AnsweredEvent): void {
    this.#recordSpan(SPAN_NAMES.ack, {
      kind: SpanKind.SERVER,
      startMs: event.receivedMs,
      endMs: event.sentMs,
      parent: remoteSpanContext(event.context),
      attributes: commonAttributes(agent, event.from),
      // These events come before the span begins, which is when the ping was read from the socket.
      events: arrivalEvents(event.arrival),
    })
  }

  #relayed(agent: Address, event: RelayedEvent): void {
    const answer = event.ackMs !== undefined ? 'ack' : event.nackMs !== undefined ? 'nack' : 'none'
    this.#recordSpan(SPAN_NAMES.relay, {
      kind: SpanKind.SERVER,
      startMs: event.receivedMs,
      endMs: event.endedMs,
      parent: remoteSpanContext(event.context),
      attributes: {
        ...commonAttributes(agent, event.target),
        [ATTRIBUTES.relayRequester]: event.requester,
        [ATTRIBUTES.relayAnswer]: answer,
      },
      spanId: event.spanId,
      error: answer === 'ack' ? undefined : 'timeout',
    })
  }

  #suspicion(agent: Address, event: SuspicionEvent): void {
    const links: Link[] = []
    for (const { by, cycle, evidence, context } of event.accusers) {
      const evidenceContext =
        this.#failedCycles.get(agent)?.get(cycle) ?? remoteSpanContext(context)
      if (evidenceContext === undefined) continue
      const attributes = { [ATTRIBUTES.accuser]: by, [ATTRIBUTES.evidence]: evidence }
      links.push({ context: evidenceContext, attributes })
    }
    this.#recordSpan(SPAN_NAMES.suspicion, {
      kind: SpanKind.INTERNAL,
      startMs: event.startedMs,
      endMs: event.endedMs,
      attributes: {
        ...commonAttributes(agent, event.member),
        [ATTRIBUTES.incarnation]: event.incarnation,
        [ATTRIBUTES.suspicionOutcome]: event.outcome,
        [ATTRIBUTES.suspicionAccusers]: event.accusers.map(({ by }) => by),
      },
      links,
      // A report received through gossip has no span to link to, but its event still records the reporter and time.
      events: event.accusers.map(({ by, atMs, evidence }) => ({
        name: SPAN_EVENTS.accusation,
        atMs,
        attributes: { [ATTRIBUTES.accuser]: by, [ATTRIBUTES.evidence]: evidence },
      })),
    })
  }

  #recordSpan(name: string, fields: SpanFields): SpanContext {
    const startNs = nanoseconds(fields.startMs)
    fields.attributes[ATTRIBUTES.monotonicNs] = startNs
    if (fields.error !== undefined) fields.attributes[ATTRIBUTES.errorType] = fields.error
    this.#ids.prime(fields.traceId, fields.spanId)
    const { kind, attributes, links = [], parent } = fields
    const span = this.#tracer.startSpan(
      name,
      { kind, startTime: this.#wallTime.at(startNs), attributes, links },
      parent === undefined ? ROOT_CONTEXT : trace.setSpanContext(ROOT_CONTEXT, parent),
    )
    if (fields.error !== undefined) span.setStatus({ code: SpanStatusCode.ERROR })
    for (const event of fields.events ?? []) {
      span.addEvent(event.name, event.attributes ?? {}, this.#wallTime.at(nanoseconds(event.atMs)))
    }
    span.end(this.#wallTime.at(nanoseconds(fields.endMs)))
    return span.spanContext()
  }
}

function commonAttributes(agent: Address, peer: Address): Attributes {
  const colon = peer.lastIndexOf(':')
  return {
    [ATTRIBUTES.agent]: agent,
    [ATTRIBUTES.peerAddress]: peer.startsWith('[')
      ? peer.slice(1, colon - 1)
      : peer.slice(0, colon),
    [ATTRIBUTES.peerPort]: Number(peer.slice(colon + 1)),
    [ATTRIBUTES.transport]: 'udp',
  }
}

function arrivalEvents(arrival: Arrival | undefined): readonly SpanEvent[] | undefined {
  if (arrival === undefined) return undefined
  return [
    { name: SPAN_EVENTS.kernelReceived, atMs: arrival.kernelMs },
    { name: SPAN_EVENTS.threadAwake, atMs: arrival.awakeMs },
  ]
}

function remoteSpanContext(context: TraceContext | undefined): SpanContext | undefined {
  if (context === undefined) return undefined
  return {
    traceId: context.traceId,
    spanId: context.spanId,
    traceFlags: context.sampled ? TraceFlags.SAMPLED : TraceFlags.NONE,
    isRemote: true,
  }
}
