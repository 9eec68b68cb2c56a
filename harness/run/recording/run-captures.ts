/**
 * Writes a run's raw data to `traces/<id>/`, within its disk budget: `events.jsonl` with the members' output, and
 * `spans.jsonl` and `metrics.jsonl` in the format of the OpenTelemetry Collector's file exporter.
 */
import { join } from 'node:path'
import type { LaunchedProcess } from '../../cluster/processes/launched-process.ts'
import { isBulk, OUTPUT_FILE, outputLine } from '../../cluster/processes/member-output.ts'
import { Receiver } from '../../cluster/telemetry/receiver.ts'
import { Capture } from '../../machine/files/capture.ts'
import type { RunFolders } from '../../records/store/store.ts'
import type { CaptureBudget } from './capture-budget.ts'

export type RunCaptures = Awaited<ReturnType<typeof openCaptures>>

/** `needsReceiver`: start an OTLP receiver for the agents. */
export async function openCaptures(
  folders: RunFolders,
  needsReceiver: boolean,
  budget: CaptureBudget,
) {
  await using stack = new AsyncDisposableStack()
  const names = [OUTPUT_FILE, ...(needsReceiver ? ['spans.jsonl', 'metrics.jsonl'] : [])]
  const captures = names.map((name) => stack.use(new Capture(join(folders.traces, name))))
  const [events, spans, metrics] = captures as [Capture, Capture?, Capture?]
  const append = async (capture: Capture, line: string, isBulk: boolean): Promise<void> => {
    if (budget.take(line, isBulk, performance.now() - openedAtMs)) await capture.append(line)
  }
  const sinkTo = (capture: Capture) => (line: string) => append(capture, line, true)
  const sinks = spans && metrics && { traces: sinkTo(spans), metrics: sinkTo(metrics) }
  const receiver = sinks && stack.use(await Receiver.start(sinks))
  const openedAtMs = performance.now()
  const failed = Promise.race(captures.map((capture) => capture.failed))
  failed.catch(() => {})
  const resources = stack.move()
  return {
    /** Undefined when agents send telemetry elsewhere, or none. */
    receiver,
    /** Rejects when a capture cannot be written; never resolves. */
    failed,
    spansPath: spans?.path,
    /**
     * Stores a line of a member's stdout: an event as JSON, anything else as a string. A write error is reported through
     * `failed`, so that the member's output is still drained.
     */
    event(process: LaunchedProcess, line: string, isEvent: boolean): Promise<void> {
      if (line.includes('"update"')) events.batch()
      return append(events, outputLine(process, line, isEvent), isBulk(line)).catch(() => {})
    },
    /** The first write error. After disposal, undefined means that everything is on disk. */
    failure: () => captures.find(({ failure }) => failure !== undefined)?.failure,
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  }
}
