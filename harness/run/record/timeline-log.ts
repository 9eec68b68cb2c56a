/** Collects a record's `traffic`, `marks` and, if the scenario needs it, `timeline`. */
import type { MemberLine } from '../../../agent/contract.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type {
  LevelSample,
  Life,
  Mark,
  StateReport,
  Timeline,
} from '../../../analysis/records/timeline.ts'
import type { NetworkTraffic } from '../../../analysis/records/traffic.ts'
import type { Cluster, MemberLife } from '../../cluster/members/cluster.ts'
import { hasProc } from '../../machine/process-info.ts'
import {
  DEFAULT_TICKS_PER_SECOND,
  ProcessSampler,
  readTreeUsage,
} from '../../machine/process-sampler.ts'
import type { AgentLife } from './agent-life.ts'
import { TrafficLog } from './traffic-log.ts'

type MeasurementSource = {
  readonly endedAtNs: number | undefined
  secondsAt(atNs: number): number
  livesOf(member: string): readonly AgentLife[]
}

const REPORTS_MAX = 100_000
const GAUGES_MS_MAX = 2000

export class TimelineLog {
  /** Whether to keep the timeline, as opposed to totals and marks alone. */
  isDetailed = false
  readonly #measurement: MeasurementSource
  readonly #reports: MemberLine[] = []
  readonly #marks: Mark[] = []
  readonly #levels: LevelSample[] = []
  #isTruncated = false
  #cluster: Cluster | undefined
  /** The lives that were running when the measurement ended. Their exits are part of the harness's shutdown. */
  #runningAtEnd = new Set<MemberLife>()
  #trafficLog: TrafficLog | undefined
  #traffic: NetworkTraffic | undefined

  constructor(measurement: MeasurementSource) {
    this.#measurement = measurement
  }

  /** Takes an event that a member printed itself. */
  take(event: MemberLine): void {
    if (!this.isDetailed || this.#isAfterEnd(event.timeNs)) return
    if (this.#reports.length < REPORTS_MAX) this.#reports.push(event)
    else this.#isTruncated = true
  }

  /** Records the initial views of simulated members, which know each other without reporting it. */
  startConverged(members: readonly string[]): void {
    for (const agent of members) {
      if (!this.isDetailed || this.#isTruncated) return
      for (const peer of members) {
        if (peer === agent) continue
        const id = this.#measurement.livesOf(peer)[0]?.ready?.id
        this.take({ event: 'member', agent, peer, state: 'alive', timeNs: 0, ...(id && { id }) })
      }
    }
  }

  /** Undefined if the member is starting, paused or gone. */
  activeLifeOf(member: string): AgentLife | undefined {
    const life = this.#measurement.livesOf(member).at(-1)
    return life?.process.condition === 'running' && !life.process.exit ? life : undefined
  }

  /** A gauge that is not reported in time is left out, because an earlier value could be mistaken for a leak. */
  async sampleLevels(cluster: Cluster, signal: AbortSignal): Promise<void> {
    const active = (): AgentLife[] => cluster.running.flatMap((one) => this.activeLifeOf(one) ?? [])
    const reportsBefore = new Map(active().map((life) => [life, life.gaugeReports]))
    for (const { gauges } of active()) gauges?.clear()
    await cluster.report(
      GAUGES_MS_MAX,
      signal,
      active().map(({ agent }) => agent),
    )
    const haveAnswered = (): boolean =>
      active().every(
        (life) => life.gauges === undefined || life.gaugeReports !== reportsBefore.get(life),
      )
    await cluster.until(haveAnswered, GAUGES_MS_MAX, signal)
    const sampler = new ProcessSampler(() => cluster.pids, DEFAULT_TICKS_PER_SECOND)
    sampler.start()
    sampler.stop()
    for (const { agent: member, process, gauges = [] } of active()) {
      const values = Object.fromEntries(gauges)
      for (const name of ['descriptors', 'threads'] as const) {
        const level = sampler.usageOf(process)?.resources?.[name].max
        if (typeof level === 'number') values[name] = level
      }
      const usage = hasProc() && cluster.pids.includes(process.pid) && readTreeUsage([process.pid])
      this.#levels.push({ atS: this.nowS(), member, values, ...(usage && { usage }) })
    }
  }

  nowS(): number {
    return this.secondsAt(this.#cluster?.nowNs() ?? 0)
  }

  secondsAt(atNs: number): number {
    return this.#measurement.secondsAt(atNs)
  }

  mark(name: string, members: readonly string[]): void {
    this.#marks.push({ name, atS: this.nowS(), members: [...members] })
  }

  async begin(cluster: Cluster): Promise<void> {
    this.#cluster = cluster
    this.#trafficLog = new TrafficLog(cluster, (atNs) => this.#measurement.secondsAt(atNs))
    await this.#trafficLog.start(this.isDetailed)
  }

  async end(): Promise<void> {
    this.#runningAtEnd = new Set(this.#cluster?.lives.filter(({ process }) => !process.exit))
    this.#traffic = await this.#trafficLog?.stop()
  }

  recorded(): Pick<RunRecord, 'traffic' | 'marks' | 'timeline'> {
    return {
      ...(this.#traffic && { traffic: this.#traffic }),
      ...(this.#marks.length > 0 && { marks: this.#marks }),
      ...(this.isDetailed && this.#cluster && { timeline: this.snapshot() }),
    }
  }

  get isTruncated(): boolean {
    return this.#isTruncated || this.#trafficLog?.isTruncated === true
  }

  /** The timeline so far. */
  snapshot(): Timeline {
    const { lives = [], traffic } = this.#cluster ?? {}
    return {
      lives: lives.map((life) => this.#life(life)),
      reports: this.#reports.map((line) => this.#report(line)).sort((a, b) => a.atS - b.atS),
      traffic: traffic === undefined ? null : [...(this.#trafficLog?.samples ?? [])],
      ...(this.#levels.length > 0 && { levels: [...this.#levels] }),
      isTruncated: this.isTruncated,
    }
  }

  #report({ timeNs, agent, peer, id, replaces, state }: MemberLine): StateReport {
    const atS = this.#measurement.secondsAt(timeNs)
    return {
      atS,
      agent,
      member: peer,
      identity: id ?? null,
      status: state,
      ...(replaces !== undefined && { replaces }),
    }
  }

  #life(life: MemberLife): Life {
    const { member, name, seeds, startedAtNs, process } = life
    const measurement = this.#measurement
    const { ready, renewals = [] } =
      measurement.livesOf(member).find((one) => one.process === process) ?? {}
    return {
      member,
      name,
      identity: ready?.id ?? null,
      renewals: renewals
        .filter(({ timeNs }) => !this.#isAfterEnd(timeNs))
        .map(({ id, timeNs }) => ({ atS: measurement.secondsAt(timeNs), identity: id })),
      ...(seeds && { seeds: [...seeds] }),
      startedAtS: measurement.secondsAt(startedAtNs),
      readyAtS: ready === undefined ? null : measurement.secondsAt(ready.timeNs),
      exit: this.#runningAtEnd.has(life) ? null : this.#exit(process),
    }
  }

  #exit({ exit, condition, isOverdue }: MemberLife['process']): Life['exit'] {
    // The condition changes only when the process's last output has been read.
    const hasEnded = condition === 'killed' || condition === 'died' || condition === 'stopped'
    if (exit === undefined || !hasEnded) return null
    return {
      atS: this.#measurement.secondsAt(exit.atNs),
      outcome: condition,
      code: exit.code ?? null,
      signal: exit.signal ?? null,
      ...(isOverdue && { isOverdue }),
    }
  }

  #isAfterEnd(atNs: number): boolean {
    return atNs > (this.#measurement.endedAtNs ?? Number.POSITIVE_INFINITY)
  }
}
