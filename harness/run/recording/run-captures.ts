/**
 * Writes a run's raw data to `traces/<id>/`, within its disk budget: `events.jsonl` with the members' output, and
 * `spans.jsonl` and `metrics.jsonl` in the format of the OpenTelemetry Collector's file exporter.
 */
import { join } from 'node:path'
import type { LaunchedProcess } from '../../cluster/processes/launched-process.ts'
import { isBulk, OUTPUT_FILE, outputLine } from '../../cluster/processes/member-output.ts'
import { Receiver } from '../../cluster/telemetry/receiver.ts'
import type { UserError } from '../../machine/errors.ts'
import { Capture } from '../../machine/files/capture.ts'
import type { RunFolders } from '../../records/store/store.ts'
import type { CaptureBudget } from './capture-budget.ts'

export class RunCaptures implements AsyncDisposable {
  /** Undefined when agents send telemetry elsewhere, or none. */
  readonly receiver: Receiver | undefined
  /** Rejects when a capture cannot be written; never resolves. */
  readonly failed: Promise<never>
  #captures: readonly [Capture, ...Capture[]]
  #stack: AsyncDisposableStack
  #budget: CaptureBudget
  #openedAtMs = performance.now()

  /** `needsReceiver`: start an OTLP receiver for the agents. */
  static async open(
    folders: RunFolders,
    needsReceiver: boolean,
    budget: CaptureBudget,
  ): Promise<RunCaptures> {
    await using stack = new AsyncDisposableStack()
    const events = stack.use(new Capture(join(folders.traces, OUTPUT_FILE)))
    if (!needsReceiver) return new RunCaptures(stack.move(), [events], undefined, budget)
    const spans = stack.use(new Capture(join(folders.traces, 'spans.jsonl')))
    const metrics = stack.use(new Capture(join(folders.traces, 'metrics.jsonl')))
    const receiver = stack.use(
      await Receiver.start({
        traces: (line) => captures.#append(spans, line, true),
        metrics: (line) => captures.#append(metrics, line, true),
      }),
    )
    const captures = new RunCaptures(stack.move(), [events, spans, metrics], receiver, budget)
    return captures
  }

  private constructor(
    stack: AsyncDisposableStack,
    captures: readonly [Capture, ...Capture[]],
    receiver: Receiver | undefined,
    budget: CaptureBudget,
  ) {
    this.#stack = stack
    this.#budget = budget
    this.#captures = captures
    this.receiver = receiver
    this.failed = Promise.race(captures.map((capture) => capture.failed))
    this.failed.catch(() => {})
  }

  get spansPath(): string | undefined {
    return this.#captures[1]?.path
  }

  /**
   * Stores a line of a member's stdout: an event as JSON, anything else as a string. A write error is reported through
   * `failed`, so that the member's output is still drained.
   */
  event(process: LaunchedProcess, line: string, isEvent: boolean): Promise<void> {
    const tagged = outputLine(process, line, isEvent)
    if (line.includes('"update"')) this.#captures[0].batch()
    return this.#append(this.#captures[0], tagged, isBulk(line)).catch(() => {})
  }

  async #append(capture: Capture, line: string, isBulk: boolean): Promise<void> {
    if (this.#budget.take(line, isBulk, performance.now() - this.#openedAtMs)) {
      await capture.append(line)
    }
  }

  /** The first write error. After disposal, undefined means that everything is on disk. */
  get failure(): UserError | undefined {
    return this.#captures.find(({ failure }) => failure !== undefined)?.failure
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }
}
