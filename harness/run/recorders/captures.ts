/**
 * Writes a run's raw data to `traces/<id>/`, within its disk budget: `events.jsonl` with the members' output, and
 * `spans.jsonl` and `metrics.jsonl` in the format of the OpenTelemetry Collector's file exporter.
 */

import { join } from 'node:path'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import { isBulk, OUTPUT_FILE, outputLine } from '../../cluster/processes/member-output.ts'
import { Receiver } from '../../cluster/telemetry/receiver.ts'
import { usesReceiver } from '../../cluster/telemetry/routing.ts'
import { SpanExporter } from '../../cluster/telemetry/span-exporter.ts'
import { Capture } from '../../machine/files/capture.ts'
import { CaptureBudget } from '../record/capture-budget.ts'
import { refusedTelemetryWarnings } from '../record/run-warnings.ts'
import { TRACES_BYTES_MAX } from '../run-options.ts'
import type { Run } from '../run-state.ts'
import type { Recorder } from './recorder.ts'

/** `hasReceipts`: the run follows the delivery of updates, so their receipts are kept and their traces are sent. */
export function capturesRecorder(run: Run, { hasReceipts }: { hasReceipts: boolean }): Recorder {
  return {
    open: () => openCaptures(run, hasReceipts),
    findings() {
      const { message, suggestion: advice = null } = run.captures?.failure() ?? {}
      return [
        ...when(message !== undefined, 'captures-cut-off', message ?? '', advice),
        ...refusedTelemetryWarnings(run.captures?.receiver?.unauthorizedRequests ?? 0),
      ]
    },
  }
}

async function openCaptures(run: Run, hasReceipts: boolean): Promise<void> {
  const { options, scenario, folders } = run.plan
  // A run that its scenario ends has no planned length.
  const plannedMs = scenario.endsRun ? undefined : options.warmupMs + options.durationMs
  const budget = new CaptureBudget(options.tracesBytesMax ?? TRACES_BYTES_MAX, plannedMs)
  const needsReceiver = (options.spans || options.spansOfPackets) && usesReceiver(process.env)
  const names = [OUTPUT_FILE, ...(needsReceiver ? ['spans.jsonl', 'metrics.jsonl'] : [])]
  const captures = names.map((name) => run.resources.use(new Capture(join(folders.traces, name))))
  for (const { failed } of captures) failed.catch(() => run.failure.abort())
  const [events, spans, metrics] = captures as [Capture, Capture?, Capture?]
  const append = async (capture: Capture, line: string, isBulk: boolean): Promise<void> => {
    if (budget.take(line, isBulk, performance.now() - openedAtMs)) await capture.append(line)
  }
  const sinkTo = (capture: Capture) => (line: string) => append(capture, line, true)
  const sinks = spans && metrics && { traces: sinkTo(spans), metrics: sinkTo(metrics) }
  const receiver = sinks && run.resources.use(await Receiver.start(sinks))
  const openedAtMs = performance.now()
  const exporter =
    options.spansOfPackets || (options.spans && hasReceipts)
      ? new SpanExporter(options.program.name, { ...process.env, ...receiver?.environment() })
      : undefined
  run.resources.defer(async () => {
    const problem = run.outcome && (await exporter?.end())
    if (problem === undefined) return
    run.warnings.push({ code: 'spans-lost', message: `spans were lost: ${problem}`, advice: null })
  })
  run.captures = {
    receiver,
    exporter,
    budget,
    spansPath: spans?.path,
    line(process, line, isEvent) {
      // The random case publishes updates only as a load, and has no use for their receipts.
      if (options.features && !hasReceipts && /"event": ?"update"/.test(line)) return undefined
      if (line.includes('"update"')) events.batch()
      // A write error ends the run, but the member's output is still drained.
      return append(events, outputLine(process, line, isEvent), isBulk(line)).catch(() => {})
    },
    failure: () => captures.find(({ failure }) => failure !== undefined)?.failure,
  }
}
