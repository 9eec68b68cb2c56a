/**
 * Finds the spans of selected probe cycles in the capture. A cycle and its root span are joined by agent and
 * timestamp. The capture is streamed, so memory stays small; a gigabyte takes a few seconds.
 */
import { ATTRIBUTES, SPAN_NAMES } from '../../../agent/telemetry/attributes.ts'
import type { SlowCycle } from '../../../analysis/records/run-record.ts'
import { type OtlpSpan, plainAttributes, spansOf } from '../../cluster/telemetry/otlp.ts'
import { openRegular } from '../../machine/files/read.ts'

const PIECE_BYTES = 4 * 1024 * 1024

/** Adds their spans to the cycles. `nanosecondAt` converts a time of the record. */
export async function withSpans(
  cycles: readonly SlowCycle[],
  capturePath: string,
  nanosecondAt: (atS: number) => number,
): Promise<SlowCycle[]> {
  const intendedNs = cycles.map(({ atS }) => nanosecondAt(atS))
  const traceIds: (string | undefined)[] = cycles.map(() => undefined)
  for await (const span of spansWith(intendedNs.map(String), capturePath)) {
    if (span.name !== SPAN_NAMES.probe) continue
    const attributes = plainAttributes(span.attributes)
    const index = cycles.findIndex(
      ({ agent }, at) =>
        attributes[ATTRIBUTES.monotonicNs] === intendedNs[at] &&
        attributes[ATTRIBUTES.agent] === agent,
    )
    if (index !== -1) traceIds[index] = span.traceId
  }
  const byTrace = new Map<string, OtlpSpan[]>()
  for (const traceId of traceIds) if (traceId !== undefined) byTrace.set(traceId, [])
  for await (const span of spansWith([...byTrace.keys()], capturePath)) {
    byTrace.get(span.traceId)?.push(span)
  }
  return cycles.map((cycle, index) => {
    const traceId = traceIds[index] ?? null
    return { ...cycle, traceId, spans: summaries(byTrace.get(traceId ?? '') ?? []) }
  })
}

/** The spans of the requests that contain one of `texts`. The other requests are not parsed. */
async function* spansWith(texts: readonly string[], capturePath: string): AsyncGenerator<OtlpSpan> {
  if (texts.length === 0) return
  // One expression is faster than many searches. Trace ids are untrusted, so they are escaped.
  const pattern = new RegExp(texts.map((text) => text.replace(/\W/g, '\\$&')).join('|'))
  for await (const line of linesOf(capturePath)) {
    if (pattern.test(line.toString('latin1'))) yield* spansOf(JSON.parse(line.toString())) ?? []
  }
}

/** Yields bytes, because decoding would dominate the running time. */
async function* linesOf(path: string): AsyncGenerator<Buffer> {
  let partialLine: Buffer[] = []
  const file = await openRegular(path)
  const pieces: AsyncIterable<Buffer> = file.createReadStream({ highWaterMark: PIECE_BYTES })
  for await (const piece of pieces) {
    let from = 0
    for (let to = piece.indexOf('\n'); to !== -1; to = piece.indexOf('\n', from)) {
      yield Buffer.concat([...partialLine, piece.subarray(from, to)])
      partialLine = []
      from = to + 1
    }
    partialLine.push(piece.subarray(from))
  }
}

function summaries(spans: readonly OtlpSpan[]): SlowCycle['spans'] {
  // Processes on one host share the monotonic clock, but not their view of wall time.
  const entries = spans.map((span) => {
    const attributes = plainAttributes(span.attributes)
    return { span, attributes, startNs: Number(attributes[ATTRIBUTES.monotonicNs] ?? 0) }
  })
  entries.sort((a, b) => a.startNs - b.startNs)
  return entries.map(({ span, attributes, startNs }) => ({
    spanId: span.spanId,
    parentSpanId: span.parentSpanId || null,
    name: span.name,
    agent: String(attributes[ATTRIBUTES.agent] ?? ''),
    startS: (startNs - (entries[0]?.startNs ?? 0)) / 1e9,
    durationS: Number(BigInt(span.endTimeUnixNano) - BigInt(span.startTimeUnixNano)) / 1e9,
    ok: span.status?.code !== 2,
    attributes,
  }))
}
