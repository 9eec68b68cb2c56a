/**
 * The slowest probe cycles as timelines. A cycle shows its six RTT segments or its threads' steps, and otherwise its
 * spans, which include relays and timeouts.
 */

import { shortNames } from '../../charts/short-names.ts'
import {
  asSentence,
  type Bar,
  type Part,
  part,
  presentOf,
  type Text,
  type Timeline,
  textOf,
} from '../../documents/document.ts'
import { formatDuration, plural } from '../../formatting/format.ts'
import { type TimedNouns, timedNouns } from '../../metrics/latency/rtt-assumptions.ts'
import { SEGMENT_LABELS, SEGMENT_NAMES, SEGMENT_SIDES } from '../../metrics/latency/segments.ts'
import type { RunRecord, Segments, SlowCycle } from '../../records/run-record.ts'
import type { SlowCause } from '../../records/slow-cause.ts'
import { cycleId } from '../charts/probe-dots.ts'
import { causePhrase, causeSummary } from './slow-cause-text.ts'
import { delayText, slowCycleText } from './slow-cycle-text.ts'

type Span = SlowCycle['spans'][number]
type NestedSpan = { readonly span: Span; readonly depth: number }
type ShortName = (address: string) => string

/** The maximum indentation of a span. Valid traces are shallower; the limit keeps a malformed one within the page. */
const DEPTH_MAX = 6
const SAME_LENGTH_SHARE = 0.9

export function slowCycles(record: RunRecord): Part | undefined {
  const { slowest, perAgent, rtt } = record
  const nouns = timedNouns(record)
  if (slowest.length === 0) return undefined
  const segments = rtt?.segments ?? null
  const shortName = shortNames(perAgent.map(({ agent }) => agent))
  const isTraced = slowest.some(
    (cycle) => tellingSpans(cycle).length > 0 && cycle.blame === null && !cycle.steps,
  )
  const legend = presentOf([
    `${plural(slowest.length, 'cycle')}, slowest first.`,
    segments === null
      ? undefined
      : 'A round trip is split into its six segments: blue is the prober’s thread, amber the peer’s. A delay is the time in excess of the median.',
    segments === null && slowest.some(({ steps }) => steps)
      ? 'Each bar is a state of the thread that had the probe, from the kernel’s context switches. A preempted thread waits for a CPU. A delay is the time in excess of the median.'
      : undefined,
    isTraced
      ? 'Cycles without a direct ack show their spans instead. Spans from other agents appear only if trace context was propagated.'
      : undefined,
  ])
  const size = { nodes: record.config.nodes, peers: record.peers?.count, members: perAgent }
  const timelines = slowest.map((cycle, index) => ({
    id: cycleId(index),
    ...timeline(cycle, shortName, segments, nouns),
  }))
  return part('detail', 'slowest', `Slowest ${nouns.cycle}s`, [
    { kind: 'timelines', timelines, legend: legend.join(' ') },
    textOf(causeSummary(slowest, size, nouns.probe)),
  ])
}

function timeline(
  cycle: SlowCycle,
  shortName: ShortName,
  segments: Segments | null,
  nouns: TimedNouns,
): Omit<Timeline, 'id'> {
  const { answerS, outcome, agent, target, atS, spans, traceId, cause } = cycle
  const took = answerS === null ? 'timed out' : formatDuration(answerS)
  const indirectNote = outcome === 'acked-indirect' ? ' (indirect ack)' : ''
  const parts = segmentBars(cycle, shortName, segments) ?? stepBars(cycle, shortName)
  const delay = segments !== null && answerS !== null ? slowCycleText(cycle) : delayText(cycle)
  return {
    title: [
      { text: took, look: 'strong' },
      `${indirectNote} ${shortName(agent)} → ${shortName(target)} `,
      { text: `at ${formatDuration(atS)}`, look: 'quiet' },
      ...(delay === undefined ? [] : [`: ${delay}`]),
    ],
    bars: parts ?? tellingSpans(cycle).map(({ span, depth }) => barOf(span, depth, shortName)),
    ...(cause && { finding: causeText(cause, agent, nouns) }),
    ...(traceId !== null && { traceId }),
    note: spans.length === 0 ? 'No span of this cycle reached the receiver.' : `trace ${traceId}`,
  }
}

/** `Waited for a CPU on the target: …`, with the evidence. */
function causeText(cause: SlowCause, prober: string, nouns: TimedNouns): Text {
  return [
    { text: asSentence(causePhrase(cause, prober, nouns)), look: 'strong' },
    `: ${cause.evidence}.`,
  ]
}

/** Lays the segments end to end. `blame` holds each segment's excess over its median, so the median is added back. */
function segmentBars(
  { agent, target, blame }: SlowCycle,
  shortName: ShortName,
  segments: Segments | null,
): Bar[] | undefined {
  if (blame === null || segments === null) return undefined
  let startS = 0
  return SEGMENT_NAMES.map((name) => {
    const usualS = segments.parts[name].p50 ?? 0
    const durationS = Math.max(0, usualS + blame.segments[name])
    const isOfPeer = SEGMENT_SIDES[name] === 'peer'
    const bar: Bar = {
      label: SEGMENT_LABELS[name],
      of: shortName(isOfPeer ? target : agent),
      startS,
      durationS,
      depth: 0,
      ok: true,
      usualS,
      isOfPeer,
      detail: '',
    }
    startS += durationS
    return bar
  })
}

function stepBars({ agent, target, steps }: SlowCycle, shortName: ShortName): Bar[] | undefined {
  return steps?.map(({ role, state, startS, durationS }) => ({
    label: `${role} ${state}`,
    of: shortName(role === 'peer' ? target : agent),
    startS,
    durationS,
    depth: 0,
    ok: true,
    isOfPeer: role === 'peer',
    detail: '',
  }))
}

function barOf(
  { name, agent, startS, durationS, ok, attributes }: Span,
  depth: number,
  shortName: ShortName,
): Bar {
  const detail = Object.entries(attributes)
    .map(([key, value]) => `${key}=${value}`)
    .join('  ')
  return { label: name, of: shortName(agent), startS, durationS, depth, ok, detail }
}

/** The spans that are derived from a direct ack's packets all last as long as the probe, and so show nothing. */
function tellingSpans({ spans, outcome, answerS }: SlowCycle): NestedSpan[] {
  const areAlike = spans.every(({ durationS }) => durationS >= SAME_LENGTH_SHARE * (answerS ?? 0))
  return outcome === 'acked' && areAlike ? [] : inTreeOrder(spans)
}

/** Orders parents before their children, and siblings by start time. A span whose parent is missing is a root. */
function inTreeOrder(spans: readonly Span[]): NestedSpan[] {
  const spanIds = new Set(spans.map((span) => span.spanId))
  const children = Map.groupBy(
    spans.toSorted((a, b) => a.startS - b.startS),
    (span) =>
      span.parentSpanId !== null && spanIds.has(span.parentSpanId) ? span.parentSpanId : '',
  )
  const ordered: NestedSpan[] = []
  const visited = new Set<Span>()
  const visit = (span: Span, depth: number) => {
    if (visited.has(span)) return
    visited.add(span)
    ordered.push({ span, depth: Math.min(depth, DEPTH_MAX) })
    for (const child of children.get(span.spanId) ?? []) visit(child, depth + 1)
  }
  for (const root of children.get('') ?? []) visit(root, 0)
  // Spans whose parent links form a loop are not reachable from a root, but are still shown.
  for (const span of spans) visit(span, 0)
  return ordered
}
