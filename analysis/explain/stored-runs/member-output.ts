/** Reads the log lines in a run's `events.jsonl` for errors that its tables do not record. */
import { isObject, parseJson } from '../../readers/logs/fields.ts'
import type { Observation } from '../../records/observation.ts'
import type { RunRecord } from '../../records/run-record.ts'
import type { ViewChange } from '../../records/view-change.ts'
import { type LogFile, LogReader } from '../logs/log-reader.ts'

const ERROR_KINDS = new Set([
  'rejection',
  'name-conflict',
  'send-failure',
  'overload',
  'misdirected',
  'stream',
])
const ERRORS_MAX = 100_000

export class MemberOutput {
  readonly #record: RunRecord
  readonly #reader: LogReader
  readonly #files = new Map<string, LogFile>()
  readonly #encoder = new TextEncoder()
  readonly #errors: Observation[] = []
  #firstContactS = Number.POSITIVE_INFINITY

  constructor(record: RunRecord) {
    this.#record = record
    this.#reader = new LogReader(
      (observation) => this.#collect(observation),
      Date.parse(record.startedAt) / 1000,
    )
  }

  /**
   * Takes one line of `events.jsonl`. Only log output is read, because the agent contract's events are already in the
   * tables.
   */
  push(json: string): void {
    // The last line of an interrupted run may be incomplete.
    const entry = json.includes('"line":"') ? parseJson(json) : undefined
    const { process, line } = isObject(entry) ? entry : {}
    const member = this.#record.perAgent[Number(process)]?.agent
    if (typeof line !== 'string' || member === undefined) return
    const file = this.#files.get(member) ?? this.#reader.open(member, member)
    this.#files.set(member, file)
    file.push(this.#encoder.encode(`${line}\n`))
  }

  /**
   * Returns the errors logged during the measurement, on the run's clock. The log and run clocks are aligned at the
   * first contact between members.
   */
  end(changes: readonly ViewChange[]): Observation[] {
    for (const file of this.#files.values()) file.end()
    const contact = changes.find(({ agent, member }) => agent !== member)
    const offsetS = this.#firstContactS - (contact?.atS ?? 0)
    return this.#errors
      .map((error) => ({ ...error, atS: error.atS - offsetS }))
      .filter(({ atS }) => atS >= 0 && atS < this.#record.durationS - 1)
  }

  #collect(observation: Observation): void {
    const { kind, subject, atS, ref } = observation
    const isContact =
      ['membership', 'identity', 'stream'].includes(kind) &&
      subject !== '' &&
      subject !== ref.source
    if (isContact && atS < this.#firstContactS) this.#firstContactS = atS
    const isError = kind === 'probe' ? observation.outcome === 'tcp-only' : ERROR_KINDS.has(kind)
    if (!isError || this.#errors.length >= ERRORS_MAX) return
    this.#errors.push({
      ...observation,
      observer: ref.source,
      ref: { source: 'events.jsonl', line: 0, text: ref.text },
    })
  }
}
