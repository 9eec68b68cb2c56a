/** Injects the faults of `--scenario`, `--loss` and `--delay` into the cluster of a capture, as a run does. */
import { seededRandom } from '../../../agent/runtime/random.ts'
import { when } from '../../../analysis/metrics/record-warnings.ts'
import type { CaptureRecord } from '../../../analysis/records/capture-record.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import type { Cluster } from '../../cluster/members/cluster.ts'
import type { ProcessObserver } from '../../cluster/processes/launched-process.ts'
import { messageOf, UserError } from '../../machine/errors.ts'
import { withDefaults } from '../../machine/option.ts'
import { NEVER } from '../../machine/wait.ts'
import { FaultLog } from '../../run/record/fault-log.ts'
import { Measurement } from '../../run/record/measurement.ts'
import { packetFaults } from '../../run/record/packet-faults.ts'
import { directOptions, type RunOptions } from '../../run/run-options.ts'
import { executeScenario } from '../../run/scenarios/execute-scenario.ts'
import { findScenario } from '../../run/scenarios/find-scenario.ts'
import {
  hasConditions,
  type PlannedScenario,
  plannedScenario,
} from '../../run/scenarios/planned-scenario.ts'
import { stageOn } from '../../run/scenarios/stage.ts'
import type { Subject } from '../../subjects/subject.ts'
import { withSurvivor } from './survivor-stage.ts'

export type FaultRequest = Pick<
  RunOptions,
  'scenario' | 'scenarioOptions' | 'weather' | 'seed' | 'network'
>

export type RecordedFaults = Required<Pick<CaptureRecord, 'scenario' | 'faults'>>

/** Disposing of it stops the scenario, and waits for members that it is starting. */
export interface RunningScenario extends AsyncDisposable {
  readonly isOver: boolean
  /** The capture ends with the scenario, regardless of its planned duration. */
  readonly endsCapture: boolean
}

export type FaultPlan = {
  readonly request: FaultRequest
  readonly subject: Subject
  readonly scenario: PlannedScenario
}

/** Whether even the built-in agent, which otherwise runs on loopback, gets the virtual network. */
export async function needsVirtualNetwork(request: FaultRequest): Promise<boolean> {
  const scenario = await findScenario(request.scenario)
  return hasConditions(scenario, request) || scenario.needs?.includes('advertise') === true
}

export const NO_FAULTS: FaultRequest = { scenario: 'steady', scenarioOptions: {}, seed: 0 }

/** Refuses what `run` would refuse for this subject and size. */
export async function planFaults(
  request: FaultRequest,
  subject: Subject,
  size: Pick<RunOptions, 'nodes' | 'peers' | 'updates'>,
): Promise<FaultPlan> {
  const { program, protocol, preset } = subject
  const scenario = await plannedScenario({
    ...withDefaults(directOptions, {}),
    ...size,
    ...request,
    program,
    protocol,
    preset,
    // A plan depends on none of these.
    durationMs: 0,
    warmupMs: 0,
    resultsDir: '',
    tracesDir: '',
    signal: NEVER,
  })
  return { request, subject, scenario }
}

/** Use `observer` to start the cluster, then call `enter`, and `start` once the tool is attached. */
export class CaptureFaults {
  readonly #plan: FaultPlan
  readonly #log = new FaultLog()
  /** Serves only the scenario's clock and timeline, so it needs no ground truth to judge the members' views. */
  readonly #measurement = new Measurement({ outages: () => [], agents: () => [], oldNewsS: 0 })
  readonly #warnings: Finding[] = []
  #entered: { readonly cluster: Cluster; readonly survivor: string } | undefined
  #hasSkipped = false

  constructor(plan: FaultPlan) {
    this.#plan = plan
    const { needs = [] } = plan.scenario.scenario
    this.#measurement.timeline.isDetailed = needs.includes('timeline')
  }

  /** Whether the member's work changes when the capture begins, so that a reading before it is no baseline. */
  get hasScenario(): boolean {
    return this.#plan.request.scenario !== 'steady'
  }

  get observer(): Required<Pick<ProcessObserver, 'event' | 'report'>> {
    return {
      report: (_, line) => this.#measurement.timeline.take(line),
      event: (process, event) => {
        if (event.event === 'ready' || event.event === 'identity') {
          this.#measurement.take(process, event)
        }
      },
    }
  }

  /** Applies the network conditions, which hold from the warm-up on. */
  async enter(cluster: Cluster, survivor: string): Promise<void> {
    this.#entered = { cluster, survivor }
    const conditions = this.#plan.request.weather
    if (conditions === undefined) return
    const disturbance = await cluster.disturb?.(conditions)
    const startedAtNs = disturbance?.atNs ?? cluster.nowNs()
    for (const fault of packetFaults(conditions)) {
      this.#log.add({ ...fault, startedAtNs }, disturbance)
    }
  }

  converged(atNs: number): void {
    this.#log.agreed(atNs)
  }

  start(durationMs: number, note: (text: string) => void): RunningScenario {
    const stop = new AbortController()
    const { endsRun } = this.#plan.scenario
    let isOver = false
    const finished = this.#execute(endsRun ? Infinity : durationMs, note, stop.signal)
      .catch((error: unknown) => this.#warnings.push(failureWarning(error)))
      .finally(() => {
        isOver = true
      })
    return {
      get isOver() {
        return isOver
      },
      endsCapture: endsRun,
      async [Symbol.asyncDispose]() {
        stop.abort()
        await finished
      },
    }
  }

  async #execute(
    durationMs: number,
    note: (text: string) => void,
    stop: AbortSignal,
  ): Promise<void> {
    if (this.#entered === undefined) throw new Error('the scenario has no cluster')
    const { cluster, survivor } = this.#entered
    const { request, subject, scenario } = this.#plan
    const { timeline } = this.#measurement
    const beganAtNs = cluster.nowNs()
    this.#measurement.begin(beganAtNs)
    const parts = {
      cluster,
      timeline,
      note,
      faults: this.#log,
      protocol: subject.protocol,
      program: subject.program,
      random: seededRandom(request.seed, 0),
      endsAtNs: beganAtNs + durationMs * 1e6,
      warn: (warning: Finding) => this.#warnings.push(warning),
    }
    const onSkipped = (): void => {
      this.#hasSkipped = true
    }
    await timeline.begin(cluster)
    await executeScenario(
      scenario.scenario,
      scenario.options,
      (act, signal) => withSurvivor(stageOn({ ...parts, signal }, act), survivor, onSkipped),
      stop,
    ).finally(() => timeline.end())
  }

  /** Times are in seconds since the scenario started. */
  async recorded(): Promise<RecordedFaults> {
    const { request, scenario } = this.#plan
    await this.#log.countPackets()
    // An option without a limit is infinite, which JSON cannot store.
    const options = Object.entries(scenario.options).filter(([, value]) => Number.isFinite(value))
    return {
      scenario: { name: scenario.name, options: Object.fromEntries(options), seed: request.seed },
      faults: this.#log.placed((atNs) => this.#measurement.secondsAt(atNs)),
    }
  }

  warnings(): Finding[] {
    return [
      ...this.#warnings,
      ...when(
        this.#hasSkipped,
        'fault-skipped',
        `the scenario would also have stopped ${this.#entered?.survivor}, which kept running because it is inspected`,
        null,
      ),
    ]
  }
}

function failureWarning(error: unknown): Finding {
  const advice = error instanceof UserError ? error.suggestion : 'Check the code of the scenario.'
  const message = `the scenario failed: ${messageOf(error)}`
  return { code: 'scenario-failed', message, advice: advice ?? null }
}
