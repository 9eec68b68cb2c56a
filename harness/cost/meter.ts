/** Measures what one member spends between two points of a run. */
import { sum } from 'simple-statistics'
import type { CountersEvent } from '../../agent/contract.ts'
import { ownWork } from '../../analysis/cost/metrics/own-work.ts'
import type { CostValues } from '../../analysis/records/cost.ts'
import type { CostCommand, LaunchedProcess } from '../cluster/processes/launched-process.ts'
import { type NetworkCounters, readNetworkCounters } from '../machine/network-counters.ts'
import { isRunnable, namesIn } from '../machine/process-info.ts'
import { readTreeUsage } from '../machine/process-sampler.ts'
import { pidsOfTree } from '../machine/process-tree.ts'
import { readSchedules, type Schedule } from '../machine/thread-times.ts'
import { waitFor } from '../machine/wait.ts'
import type { Callgrind, Dump } from './callgrind.ts'
import type { MeasuredPhase } from './measured-phase.ts'

export type MeteredMember = {
  readonly process: Pick<LaunchedProcess, 'pid' | 'send' | 'program'>
  /** Set if it runs under Valgrind. */
  readonly callgrind?: Callgrind | undefined
  /** The network counters of its namespace are then not its own. */
  readonly isOnLoopback?: boolean | undefined
  /** The gauges with which it started. */
  readonly gauges: CountersEvent['gauges']
  /** Asks it for its counters. Undefined if it has none. */
  counters(): Promise<CountersEvent | undefined>
  readonly signal: AbortSignal
}

/** Memory is the growth since the beginning. */
export type Reading = Pick<MeasuredPhase, 'totals' | 'functions'> & {
  readonly durationMs: number
  /** When counting stopped, on the wall clock. */
  readonly endedEpochMs: number
  /** Sent and received. */
  readonly packets: number
  /** The memory at the end. */
  readonly levels: Pick<CostValues, 'liveBytes' | 'residentBytes'>
}

/** The times are totals of all threads. */
export type Activity = {
  readonly usedS: number
  readonly waitedS: number
  readonly isRunnable: boolean
}

type Usage = NetworkCounters & ReturnType<typeof readTreeUsage> & { readonly atMs: number }

const TIMER_COMMANDS: readonly CostCommand['command'][] = ['gossip', 'cycle', 'time-out']
const SNAPSHOT_EVERY_MS = 20
/** Go's scheduler can leave work undone for 10 ms while all threads sleep, so one look is not enough. */
const ASLEEP = { looks: 3, everyMs: 6, cpuSMax: 5 }

export class Meter {
  readonly #member: MeteredMember
  #counters: CountersEvent | undefined
  #start: Usage | undefined
  #resources: CostValues = {}
  #neverSleeps = false
  #schedules: ReadonlyMap<number, Schedule> = new Map()
  #activity: Activity = { usedS: 0, waitedS: 0, isRunnable: false }

  constructor(member: MeteredMember) {
    this.#member = member
  }

  get isCounted(): boolean {
    return this.#member.callgrind !== undefined
  }

  /** Whether the member's protocol timers fire only on command. */
  get hasStoppedTimers(): boolean {
    return this.#takes('canStep')
  }

  /** Returns when counting began, on the wall clock. Under Valgrind, that can be seconds ago. */
  async begin(): Promise<number> {
    // A report is slow under Valgrind, where the last phase's serves as well.
    if (this.#counters === undefined || !this.isCounted)
      this.#counters = await this.#member.counters()
    this.#resources = this.#resourcesWith(this.#counters)
    if (this.tell('hold')) await this.untilAsleep()
    // With stopped timers nothing happens until the next command, so the exact moment does not matter.
    if (this.hasStoppedTimers) await this.#member.callgrind?.zero(this.#pids())
    const { usage, dump } = this.hasStoppedTimers
      ? { usage: this.#usage() }
      : await this.#snapshot()
    this.#start = usage
    return dump?.epochMs ?? usage.atMs
  }

  /** `stopped` is called when counting has ended, before the member is asked for its reports. */
  async end(stopped: () => Promise<void> = async () => {}): Promise<Reading> {
    const { usage: now, dump } = await this.#snapshot()
    this.tell('release')
    await stopped()
    const [start = now, before] = [this.#start, this.#counters]
    const after = await this.#member.counters()
    this.#counters = after
    const functions = dump && ownWork(dump.functions)
    const resources = this.#resourcesWith(after)
    const totals = {
      ...(!this.#member.isOnLoopback && { sentBytes: now.sentBytes - start.sentBytes }),
      ...increase('allocations', before?.values, after?.values),
      ...increase('allocatedBytes', before?.values, after?.values),
      // Under Valgrind, CPU time, resident memory and some descriptors are Valgrind's, and live memory is read roughly.
      ...(functions
        ? {
            instructions: sum(functions.map(({ instructions }) => instructions)),
            syscalls: sum(functions.map(({ syscalls }) => syscalls)),
          }
        : {
            cpuS: now.cpuS - start.cpuS,
            residentBytes: now.rssBytes - start.rssBytes,
            ...increase('liveBytes', before?.gauges, after?.gauges),
            ...increase('goroutines', this.#resources, resources),
            ...increase('threads', this.#resources, resources),
            ...increase('descriptors', this.#resources, resources),
          }),
    }
    const packetsOf = (usage: Usage): number => usage.sentPackets + usage.receivedPackets
    return {
      totals,
      functions,
      durationMs: now.atMs - start.atMs,
      endedEpochMs: dump?.epochMs ?? now.atMs,
      packets: packetsOf(now) - packetsOf(start),
      levels: this.#levels(after),
    }
  }

  /** The member's memory now. */
  async levels(): Promise<Reading['levels']> {
    return this.#levels(await this.#member.counters())
  }

  /** The member's goroutines, threads, descriptors and live memory now. */
  async holdings(): Promise<CostValues> {
    const counters = await this.#member.counters()
    const { liveBytes } = this.#levels(counters)
    return { ...this.#resourcesWith(counters), ...(liveBytes !== undefined && { liveBytes }) }
  }

  /** A thread that has ended keeps the times that it had when it was last seen. */
  activity(): Activity {
    const pids = this.#pids()
    const now = new Map(pids.flatMap(readSchedules))
    let { usedS, waitedS } = this.#activity
    for (const [tid, { usedNs, waitedNs }] of now) {
      usedS += (usedNs - (this.#schedules.get(tid)?.usedNs ?? 0)) / 1e9
      waitedS += (waitedNs - (this.#schedules.get(tid)?.waitedNs ?? 0)) / 1e9
    }
    this.#schedules = now
    this.#activity = { usedS, waitedS, isRunnable: pids.some(isRunnable) }
    return this.#activity
  }

  /** Turns Valgrind's instrumentation on. Until then, the member runs several times as fast. */
  async startCounting(): Promise<void> {
    await this.#member.callgrind?.instrument(this.#pids())
  }

  /** Returns false, and sends nothing, unless the member is one of our programs that take these commands. */
  tell(command: CostCommand['command']): boolean {
    const isTaken = this.#takes(TIMER_COMMANDS.includes(command) ? 'canStep' : 'canHold')
    if (isTaken) this.#member.process.send({ command })
    return isTaken
  }

  /** Waits until the member has done the work that it has received. A member that spins is waited for only once. */
  async untilAsleep(): Promise<void> {
    const { signal } = this.#member
    const limitS = this.cpuS() + ASLEEP.cpuSMax
    for (let looks = 0; looks < ASLEEP.looks && !this.#neverSleeps;) {
      await waitFor(ASLEEP.everyMs, signal)
      signal.throwIfAborted()
      looks = this.#pids().some(isRunnable) ? 0 : looks + 1
      this.#neverSleeps = looks === 0 && this.cpuS() > limitS
    }
  }

  cpuS(): number {
    return readTreeUsage([this.#member.process.pid]).cpuS
  }

  /** On a busy machine, a dump happens long after it is requested and long before that is known. The usage must be of that moment. */
  async #snapshot(): Promise<{ readonly usage: Usage; readonly dump?: Dump }> {
    const { callgrind } = this.#member
    let usage = this.#usage()
    if (callgrind === undefined) return { usage }
    const later: Usage[] = []
    using _sampling = setInterval(() => later.push(this.#usage()), SNAPSHOT_EVERY_MS)
    const dump = await callgrind.dump(this.#pids())
    const distance = ({ atMs }: Usage): number => Math.abs(atMs - dump.epochMs)
    for (const one of [...later, this.#usage()]) if (distance(one) < distance(usage)) usage = one
    return { usage, dump }
  }

  #takes(gauge: 'canHold' | 'canStep'): boolean {
    const { process, gauges } = this.#member
    return process.program.isBuiltIn === true && Boolean(gauges?.[gauge])
  }

  #resourcesWith(counters: CountersEvent | undefined): CostValues {
    const goroutines = counters?.gauges?.['goroutines']
    const count = (folder: string): number =>
      sum(this.#pids().map((pid) => namesIn(`/proc/${pid}/${folder}`).length))
    return {
      ...(goroutines !== undefined && { goroutines }),
      threads: count('task'),
      descriptors: count('fd'),
    }
  }

  #levels(counters: CountersEvent | undefined): Reading['levels'] {
    const liveBytes = counters?.gauges?.['liveBytes']
    return {
      ...(liveBytes !== undefined && { liveBytes }),
      ...(this.#member.callgrind === undefined && { residentBytes: this.#usage().rssBytes }),
    }
  }

  #usage(): Usage {
    const { pid } = this.#member.process
    return { ...readNetworkCounters(pid), ...readTreeUsage([pid]), atMs: Date.now() }
  }

  #pids(): readonly number[] {
    return pidsOfTree(this.#member.process.pid)
  }
}

function increase(
  name: keyof CostValues,
  before: CountersEvent['values'],
  after: CountersEvent['values'],
): CostValues {
  const [from, to] = [before?.[name], after?.[name]]
  return from === undefined || to === undefined ? {} : { [name]: to - from }
}
