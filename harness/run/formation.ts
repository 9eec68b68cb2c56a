/** Starts a cluster, waits until all members see each other, and explains why if they do not. */
import { availableParallelism } from 'node:os'
import { formatNumber, plural } from '../../analysis/formatting/format.ts'
import { NOT_FORMED } from '../../analysis/metrics/record-warnings.ts'
import type { Warning } from '../../analysis/records/run-record.ts'
import type { Cluster } from '../cluster/members/cluster.ts'
import { describeViews } from '../cluster/members/describe-views.ts'
import type { HeardEvent } from '../cluster/members/member-rows.ts'
import { CpuDemand, type Saturation } from '../machine/cpu-demand.ts'
import { UserError } from '../machine/errors.ts'
import type { MeasuredProcess } from './recording/agent-life.ts'
import type { RunOptions } from './run-options.ts'
import type { RunPhases } from './run-phases.ts'

/** Allowed on top of the join timeout, because starting members costs CPU. */
const CONVERGENCE_SLACK_MS = 15_000
const CONVERGENCE_MS_PER_AGENT = 200
const REDUCE_LOAD =
  'Use fewer --nodes or --agents-per-process, a longer --probe-interval, --gossip-interval and --suspicion, or more machines (--hosts).'

export class Formation {
  /** Members that reported that they listen. */
  readonly started = new Set<string>()
  readonly warnings: Warning[] = []
  /** Undefined if the members did not all see each other in time. */
  convergedAtNs: number | undefined
  readonly #options: RunOptions
  readonly #cpu = new CpuDemand()
  #firstFatal: Extract<HeardEvent, { event: 'error' }> | undefined
  #isOver = false

  constructor(options: RunOptions) {
    this.#options = options
  }

  take({ pid }: MeasuredProcess, event: HeardEvent): void {
    if (this.#isOver) return
    if (event.event === 'error' && event.fatal) this.#firstFatal ??= event
    if (event.event !== 'ready') return
    this.started.add(event.agent)
    if (pid > 0 && this.#options.hosts === undefined) this.#cpu.watch(pid)
  }

  /**
   * Returns undefined if the cluster broke while forming: its members are stopped and `warnings` has the reason.
   * Throws if not even one member could be started.
   */
  async form(
    open: () => Promise<Cluster>,
    phases: Pick<RunPhases, 'enter'>,
    stop: AbortSignal,
  ): Promise<Cluster | undefined> {
    using _cpu = this.#cpu
    let cluster: Cluster | undefined
    try {
      cluster = await open()
      await this.#converge(cluster, phases, stop)
      return cluster
    } catch (error) {
      await cluster?.[Symbol.asyncDispose]()
      if (!(error instanceof UserError) || this.started.size === 0 || this.#options.signal.aborted)
        throw error
      this.warnings.push(this.#explain(error))
      return undefined
    } finally {
      this.#isOver = true
      const { saturation } = this.#cpu
      if (saturation !== undefined && this.convergedAtNs === undefined) {
        const message = `CPU saturation while the cluster was forming: ${describeLoad(saturation)}`
        this.warnings.push({ code: 'cpu-saturated', message, advice: REDUCE_LOAD })
      }
    }
  }

  async #converge(
    cluster: Cluster,
    phases: Pick<RunPhases, 'enter'>,
    stop: AbortSignal,
  ): Promise<void> {
    const { protocol, nodes, signal } = this.#options
    const deadlineMs =
      protocol.joinTimeoutMs + CONVERGENCE_SLACK_MS + nodes * CONVERGENCE_MS_PER_AGENT
    phases.enter('converging', deadlineMs)
    const isDecided = () => {
      // Saved at once: the next update in the same line may undo it.
      this.convergedAtNs ??= cluster.convergedAtNs
      return this.convergedAtNs !== undefined || cluster.brokenBy !== undefined
    }
    await cluster.until(isDecided, deadlineMs, stop)
    if (cluster.brokenBy !== undefined && !signal.aborted) throw new UserError(cluster.brokenBy)
    if (this.convergedAtNs !== undefined || stop.aborted) return
    const { description, advice = null } = describeViews(cluster.views, cluster.running)
    const isOurs = this.#options.program?.isOurs ?? true
    const message = `after ${formatNumber(deadlineMs / 1000)} s, ${description}`
    this.warnings.push({ code: 'partial-views', message, advice: isOurs ? null : advice })
  }

  #explain({ message, suggestion }: UserError): Warning {
    const { protocol, program } = this.#options
    const warning = (reason: string, advice: string | null) => ({
      code: NOT_FORMED,
      message: `the cluster did not form: ${reason}`,
      advice,
    })
    if (this.#firstFatal?.code !== 'join-failed' || program?.isOurs === false)
      return warning(message, suggestion ?? null)
    // The agent's own message suggests a wrong name or key, but a run gives all agents the same ones.
    const timeout = `agent ${this.#firstFatal.agent} could not join within ${protocol.joinTimeoutMs / 1000} s`
    const { saturation } = this.#cpu
    return saturation === undefined
      ? warning(
          timeout,
          'Raise --join-timeout, and check that members reach each other over TCP and UDP.',
        )
      : warning(
          `${timeout}, probably because of CPU saturation (${describeLoad(saturation)})`,
          REDUCE_LOAD,
        )
  }
}

function describeLoad({ usedCores, waitingCores }: Saturation): string {
  return `the busiest process used ${formatNumber(usedCores)} cores and was waiting for ${formatNumber(waitingCores)} more; this machine has ${plural(availableParallelism(), 'core')}`
}
