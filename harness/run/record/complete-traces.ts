/**
 * Adds to a stored run's traces what only the harness knows, because it heard both members: the segments of each round
 * trip, the target's span, and the cause of a slow probe. The stored spans stay as the members exported them.
 */
import { createHash } from 'node:crypto'
import { ATTRIBUTES, SPAN_NAMES } from '../../../agent/telemetry/attributes.ts'
import {
  SEGMENT_NAMES,
  SEGMENT_SIDES,
  type SegmentName,
} from '../../../analysis/metrics/latency/segments.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { SlowCause } from '../../../analysis/records/slow-cause.ts'
import {
  attributesOf,
  type MemberSpan,
  peerOf,
  SPAN_KINDS,
} from '../../cluster/telemetry/cycle-spans.ts'
import {
  type OtlpAttribute,
  type OtlpSpan,
  plainAttributes,
  spansOf,
} from '../../cluster/telemetry/otlp.ts'
import type { StoredCycle } from './stored-cycles.ts'

type ResourceSpans = {
  readonly resource?: { readonly attributes?: readonly OtlpAttribute[] | null } | null
}
type TraceRequest = { readonly resourceSpans: readonly ResourceSpans[] }

const SEGMENT_SPANS: Readonly<Record<SegmentName, string>> = {
  send: SPAN_NAMES.segmentSend,
  peerWakeUp: SPAN_NAMES.segmentPeerWakeUp,
  peerHandling: SPAN_NAMES.segmentPeerHandling,
  reply: SPAN_NAMES.segmentReply,
  wakeUp: SPAN_NAMES.segmentWakeUp,
  handling: SPAN_NAMES.segmentHandling,
}
/** Keeps a request below the 4 MiB that a gRPC server accepts by default. A batch of the default size needs 1,792. */
const ADDED_SPANS_MAX = 2048

export class TraceCompleter {
  /** By prober, and then by the start of the cycle's span and of its ping's span. */
  readonly #cycles = new Map<string, Map<number, StoredCycle>>()
  /** By trace id. The record has the last word, because only it has the evidence from /proc. */
  readonly #recordedCauses = new Map<string | null, SlowCause>()
  readonly #hasTargetSpans: boolean

  constructor(
    cycles: readonly StoredCycle[],
    record: Pick<RunRecord, 'slowest' | 'measuredUnder'>,
  ) {
    for (const cycle of cycles) {
      const byStart = getOrInsert(this.#cycles, cycle.prober, () => new Map())
      byStart.set(cycle.intendedNs, cycle).set(cycle.sentNs, cycle)
    }
    for (const { traceId, cause } of record.slowest)
      if (cause) this.#recordedCauses.set(traceId, cause)
    this.#hasTargetSpans = record.measuredUnder.contextOnWire
  }

  /** Returns the requests to send in place of `request`, which it may change. There is one unless it is very large. */
  readonly complete = (request: object): object[] => {
    const added: MemberSpan[] = []
    for (const span of spansOf(request) ?? []) {
      if (span.name === SPAN_NAMES.probe) this.#addCause(span)
      else if (span.name === SPAN_NAMES.ping) added.push(...this.#childrenOf(span))
    }
    if (added.length === 0) return [request]
    const { resourceSpans } = request as TraceRequest
    const service = (resourceSpans[0]?.resource?.attributes ?? []).filter(isServiceName)
    const requests: TraceRequest[] = []
    for (let from = 0; from < added.length; from += ADDED_SPANS_MAX) {
      const groups = resourceSpansOf(added.slice(from, from + ADDED_SPANS_MAX), service)
      requests.push({ resourceSpans: from === 0 ? [...resourceSpans, ...groups] : groups })
    }
    return requests
  }

  #cycleOf(span: OtlpSpan): StoredCycle | undefined {
    const attributes = plainAttributes(span.attributes)
    return this.#cycles
      .get(String(attributes[ATTRIBUTES.agent]))
      ?.get(Number(attributes[ATTRIBUTES.monotonicNs]))
  }

  #addCause(span: OtlpSpan): void {
    const cause = this.#recordedCauses.get(span.traceId) ?? this.#cycleOf(span)?.cause
    if (cause === undefined) return
    const added = attributesOf({
      [ATTRIBUTES.cause]: cause.kind,
      ...(cause.member !== null && { [ATTRIBUTES.causeMember]: cause.member }),
      [ATTRIBUTES.causeEvidence]: cause.evidence,
    })
    Object.assign(span, { attributes: [...(span.attributes ?? []), ...added] })
  }

  /** All times count from the ping's start, so the wall clocks of the two processes need not agree. */
  #childrenOf(ping: OtlpSpan): MemberSpan[] {
    const cycle = this.#cycleOf(ping)
    if (cycle?.segmentsNs === undefined) return []
    const { prober, target, sentNs, segmentsNs } = cycle
    const children: MemberSpan[] = []
    let offsetNs = 0
    for (const [index, segment] of SEGMENT_NAMES.entries()) {
      const durationNs = segmentsNs[index] ?? 0
      const startNs = BigInt(ping.startTimeUnixNano) + BigInt(offsetNs)
      const [member, other] =
        SEGMENT_SIDES[segment] === 'peer' ? [target, prober] : [prober, target]
      const add = (name: string, kind: number): void => {
        const span = {
          traceId: ping.traceId,
          // The same id each time, so that a backend can drop the duplicates of a run that is sent twice.
          spanId: createHash('sha256').update(`${ping.spanId} ${name}`).digest('hex').slice(0, 16),
          parentSpanId: ping.spanId,
          name,
          kind,
          startTimeUnixNano: String(startNs),
          endTimeUnixNano: String(startNs + BigInt(durationNs)),
          attributes: attributesOf({
            [ATTRIBUTES.agent]: member,
            [ATTRIBUTES.monotonicNs]: sentNs + offsetNs,
            ...peerOf(other),
          }),
        }
        children.push({ member, span })
      }
      if (segment === 'peerHandling' && !this.#hasTargetSpans)
        add(SPAN_NAMES.ack, SPAN_KINDS.server)
      add(SEGMENT_SPANS[segment], SPAN_KINDS.internal)
      offsetNs += durationNs
    }
    return children
  }
}

function isServiceName(attribute: OtlpAttribute | null): boolean {
  return attribute?.key === ATTRIBUTES.serviceName
}

/** Each member is an instance of the service, as for the spans that the harness builds from packets. */
function resourceSpansOf(
  spans: readonly MemberSpan[],
  service: readonly OtlpAttribute[],
): ResourceSpans[] {
  return Array.from(
    Map.groupBy(spans, ({ member }) => member),
    ([member, own]) => ({
      resource: {
        attributes: [...service, ...attributesOf({ [ATTRIBUTES.serviceInstanceId]: member })],
      },
      scopeSpans: [{ scope: { name: 'swimbench' }, spans: own.map(({ span }) => span) }],
    }),
  )
}
