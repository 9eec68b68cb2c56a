/** `report --otlp`: sends a stored run's telemetry with complete traces, and says which trace to look at. */
import { formatDuration, plural } from '../../../analysis/formatting/format.ts'
import { type TimedNouns, timedNouns } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import type { RunRecord, SlowCycle } from '../../../analysis/records/run-record.ts'
import { causePhrase } from '../../../analysis/run/report/slow-cause-text.ts'
import { spansOf } from '../../cluster/telemetry/otlp.ts'
import { sendTelemetry } from '../send-telemetry.ts'
import { TraceCompleter } from './complete-traces.ts'
import { readStoredCycles } from './stored-cycles.ts'

export type SentRun = {
  readonly requests: number
  /** The trace of the slowest probe that has one; null if none was sent. */
  readonly slowestTraceId: string | null
  /** For the terminal. */
  readonly lines: readonly string[]
  readonly warnings: readonly string[]
}

export async function sendRun(
  record: RunRecord,
  tracesFolder: string,
  url: string,
): Promise<SentRun> {
  const { complete } = new TraceCompleter(await readStoredCycles(tracesFolder, record), record)
  const sentTraces = new Set<string | null>()
  const traced = record.slowest.filter(({ traceId }) => traceId !== null)
  const sent = await sendTelemetry(tracesFolder, url, process.env, (request) => {
    for (const { traceId } of spansOf(request) ?? []) {
      if (traced.some((cycle) => cycle.traceId === traceId)) sentTraces.add(traceId)
    }
    return complete(request)
  })
  const { requests, collector, isTracesOnly, warnings } = sent
  if (collector === undefined) return { requests, slowestTraceId: null, lines: [], warnings }
  const slowest = traced.find(({ traceId }) => sentTraces.has(traceId))
  const signals = isTracesOnly ? ', which takes traces and no metrics' : ''
  const lines = [
    `${record.id}: ${plural(requests, 'request')} sent to ${collector}${signals}`,
    ...(slowest === undefined ? [] : [slowestLine(slowest, timedNouns(record))]),
  ]
  return { requests, slowestTraceId: slowest?.traceId ?? null, lines, warnings }
}

function slowestLine({ traceId, answerS, agent, cause }: SlowCycle, nouns: TimedNouns): string {
  const took = answerS === null ? 'timed out' : formatDuration(answerS)
  return `slowest trace: ${traceId} (${cause ? `${took}, ${causePhrase(cause, agent, nouns)}` : took})`
}
