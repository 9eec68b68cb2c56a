/**
 * `traces/<id>/journal.jsonl`: the input of a run's measurement, kept until its record is saved. If the harness is
 * killed, `recover-runs.ts` replays it. `events.jsonl` cannot serve for this, because it is sampled and lacks the
 * events that adapters and the packet observer derive.
 */
import { join } from 'node:path'
import { formatBytes } from '../../../analysis/formatting/format.ts'
import { METHOD_VERSION } from '../../../analysis/metrics/measurement-methods.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Forwarding } from '../../../analysis/records/traffic.ts'
import type { ReceivedEvent } from '../../cluster/members/member-rows.ts'
import { Capture } from '../../machine/files/capture.ts'
import { removeLeftovers } from '../../machine/files/write.ts'
import { readProcess } from '../../machine/process-info.ts'
import type { ProcessUsage } from '../../machine/process-sampler.ts'
import { JOURNAL_FILE } from '../../store/recorded-folders.ts'
import type { MeasuredProcess } from '../record/agent-life.ts'
import type { Measurement } from '../record/measurement.ts'
import type { Recorder } from '../recorders/recorder.ts'
import { TRACES_BYTES_MAX } from '../run-options.ts'
import type { Run, RunPlan } from '../run-state.ts'

export const JOURNAL_VERSION = 1
const CHECKPOINT_MS = 1000
/** The recorders' parts can be large, so they are written again only after the run has grown by this factor. */
const PARTS_GROWTH = 1.05
const RECORDED_OPTIONS = [
  ...(['nodes', 'agentsPerProcess', 'durationMs', 'warmupMs', 'preset', 'protocol'] as const),
  ...(['seed', 'spans', 'realtime', 'tool', 'thresholds', 'peers'] as const),
]

export type JournalHeader = ReturnType<typeof headerOf>
export type ProcessState = Omit<MeasuredProcess, 'describeEnd'> & {
  readonly end: string
  readonly usage: ProcessUsage | undefined
}

/** The lines after the header. Any other line has one field of the record so far. Processes are numbered in order of appearance. */
export type JournalEntry =
  | { readonly process: number; readonly event: ReceivedEvent }
  | { readonly process: number; readonly state: ProcessState }
  | { readonly phase: Pick<Measurement, 'beganAtNs' | 'endedAtNs' | 'isFrozen'> }
  | { readonly faults: RunRecord['faults'] }
  /** Everything up to this time is on the lines above. */
  | {
      readonly checkpointNs: number
      readonly convergenceS: number | null
      readonly forwarding: Forwarding | undefined
      readonly unreported?: Run['unreported']
    }
  /** The last line of a journal that has reached this size limit. */
  | { readonly limitBytes: number }

export class Journal implements Recorder {
  readonly #run: Run
  #file: Capture | undefined
  readonly #processNumbers = new Map<MeasuredProcess, number>()
  /** The last line about each topic (the phase, the faults or a process), so that only changes are written. */
  readonly #lastLines = new Map<string | number, string>()
  /** A journal that reaches its limit stops, and recovery covers the run up to there. */
  readonly #limitBytes: number
  #bytes = 0
  #partsDueS = 0

  constructor(run: Run) {
    this.#run = run
    this.#limitBytes = (run.plan.options.tracesBytesMax ?? TRACES_BYTES_MAX) / 4
  }

  open(): void {
    const { plan, resources, measurement } = this.#run
    const file = new Capture(join(plan.folders.traces, JOURNAL_FILE))
    this.#file = file
    this.#write(JSON.stringify(headerOf(plan)))
    const timer = setInterval(() => this.#checkpoint(), CHECKPOINT_MS).unref()
    resources.defer(async () => {
      clearInterval(timer)
      this.#checkpoint()
      await file[Symbol.asyncDispose]()
      if (measurement.beganAtNs === undefined) await removeLeftovers([file.path])
    })
  }

  take(event: ReceivedEvent, process: MeasuredProcess): void {
    // Deliveries are too many to write one by one.
    if (event.event === 'update') return
    this.#writePhase()
    if (!this.#processNumbers.has(process)) this.#writeProcess(process, this.#processNumbers.size)
    this.#append(JSON.stringify({ process: this.#processNumbers.get(process), event }))
  }

  #checkpoint(): void {
    const { nowMs, convergenceS, network, faults, unreported } = this.#run
    this.#writePhase()
    for (const [process, number] of this.#processNumbers) this.#writeProcess(process, number)
    this.#writeChange('faults', { faults })
    this.#writeParts()
    const forwarding = network?.forwarding
    this.#writeChange('checkpoint', {
      checkpointNs: nowMs * 1e6,
      convergenceS,
      forwarding,
      unreported,
    })
  }

  #writeParts(): void {
    const atS = this.#run.measurement.secondsAt(this.#run.nowMs * 1e6)
    if (atS < this.#partsDueS) return
    for (const [field, value] of Object.entries(this.#run.soFar()))
      this.#writeChange(field, { [field]: value })
    this.#partsDueS = atS * PARTS_GROWTH
  }

  #writePhase(): void {
    const { beganAtNs, endedAtNs, isFrozen } = this.#run.measurement
    this.#writeChange('phase', { phase: { beganAtNs, endedAtNs, isFrozen } })
  }

  #writeProcess(process: MeasuredProcess, number: number): void {
    this.#processNumbers.set(process, number)
    const { name, addresses, pid, condition, exit, problemCount, problems } = process
    const end = condition === 'died' ? process.describeEnd() : ''
    const usage = this.#run.sampler.usageOf(process)
    const state = { name, addresses, pid, condition, exit, problemCount, problems, end, usage }
    this.#writeChange(number, { process: number, state })
  }

  #writeChange(topic: string | number, entry: JournalEntry | Partial<RunRecord>): void {
    const line = JSON.stringify(entry)
    if (line !== this.#lastLines.get(topic)) this.#append(line)
    this.#lastLines.set(topic, line)
  }

  #append(line: string): void {
    if (this.#bytes > this.#limitBytes) return
    this.#bytes += Buffer.byteLength(line) + 1
    if (this.#bytes <= this.#limitBytes) {
      this.#write(line)
      return
    }
    this.#write(JSON.stringify({ limitBytes: this.#limitBytes } satisfies JournalEntry))
    this.#run.note(
      `The journal has reached its limit of ${formatBytes(this.#limitBytes)}, a quarter of --traces-max. The run continues, but if swimbench is killed, only the part up to now can be recovered.`,
    )
  }

  /** A failed write only ends the journal. The other captures report a full disk. */
  #write(line: string): void {
    this.#file?.append(line).catch(() => {})
  }
}

/** Leaves out commands, environments and hosts, which may contain secrets. */
function headerOf({ startedAt, environment, options, scenario }: RunPlan) {
  const { program } = options
  const recordedOptions = Object.fromEntries(RECORDED_OPTIONS.map((key) => [key, options[key]]))
  const harness = { pid: process.pid, startTicks: readProcess(process.pid)?.startTicks ?? 0 }
  return {
    schemaVersion: JOURNAL_VERSION,
    methodVersion: METHOD_VERSION,
    harness,
    environment,
    commit: program.commit,
    options: recordedOptions,
    startedAt: startedAt.toISOString(),
    scenario: { ...scenario, scenario: { options: scenario.scenario.options } },
    program: {
      name: program.name,
      version: program.version,
      notes: program.notes,
      isOurs: program.isOurs,
      settings: program.settings,
      suspicionMs: program.suspicionTimeoutMs?.(options.protocol, options.nodes),
    },
  }
}
