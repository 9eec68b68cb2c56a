/**
 * Records when the threads of local members run. With a privilege it listens to each CPU as a whole, which delays a member least.
 * Otherwise it follows the members' own threads, which an ordinary user may do unless `perf_event_paranoid` is above 2.
 * It never throws: a failure only ends the recording.
 */
import { existsSync } from 'node:fs'
import { cpus } from 'node:os'
import type { Period } from '../../../analysis/metrics/latency/cause-observations.ts'
import type { Undivided } from '../../../analysis/records/round-trip-steps.ts'
import { StretchLog } from '../../../analysis/round-trips/stretch-log.ts'
import {
  type CounterReading,
  type SchedulerEvent,
  type ThreadEvent,
  ThreadStates,
} from '../../../analysis/round-trips/thread-states.ts'
import { messageOf, systemCode, UserError } from '../errors.ts'
import { nowNs } from '../now-ns.ts'
import { namesIn, readText } from '../process-info.ts'
import { pidsOfTree } from '../process-tree.ts'
import { remedyIfLacking } from '../rights/this-process.ts'
import { readSchedule } from '../thread-times.ts'
import type { EventRing } from './perf-events.ts'

/** `pid` is the root of its process tree. */
export type RecordedMember = { readonly address: string; readonly pid: number }

type Followed = RecordedMember & {
  readonly sinceNs: number
  readonly descriptors: Disposable[]
  /** There were no descriptors left for it. */
  readonly isLeftOut: boolean
  states: ThreadStates
}

/** Longer periods would leave it open more often whether a thread slept or waited for a CPU. */
const READING_MS = 100
/** Following a thread takes one for each CPU. Members beyond this, or beyond half of the process's limit, are left out. */
const DESCRIPTORS_MAX = 16_384

const TOO_MANY_THREADS: Undivided = {
  reason: 'some members exceed the limit on open files',
  advice: 'run as root, or with fewer --nodes',
}
const LOST_RECORDS: Undivided = {
  reason: 'the kernel dropped records of context switches',
  advice: 'repeat the run on a quieter machine',
}

export class SwitchRecorder implements Disposable {
  readonly log: StretchLog
  /** Why the recording did not start, or has ended early. */
  failure: Undivided | undefined
  /** Why some members or periods are missing from `log`. */
  omission: Undivided | undefined
  readonly #members: () => readonly RecordedMember[]
  readonly #resources = new DisposableStack()
  /** By the pid of the member's root, and of each of its processes. */
  readonly #followed = new Map<number, Followed>()
  readonly #owners = new Map<number, Followed>()
  #rings: EventRing[] = []
  #recordsAllThreads = false
  #descriptorsLeft = 0
  /** Events that happened while the rings were read belong to the next period. */
  #pending: SchedulerEvent[] = []
  #readUntilNs = 0

  /** `members` gives the running ones, and is called at every reading. */
  constructor(members: () => readonly RecordedMember[], log = new StretchLog()) {
    this.#members = members
    this.log = log
  }

  async start(): Promise<void> {
    try {
      const { EventRing } = await import('./perf-events.ts')
      this.#rings = onlineCpus().map((cpu) => this.#resources.use(new EventRing(cpu)))
      this.#recordsAllThreads = this.#tryAllThreads()
      const limit = /^Max open files +(\d+)/m.exec(readText('/proc/self/limits'))?.[1]
      this.#descriptorsLeft = Math.min(DESCRIPTORS_MAX, Number(limit ?? 1024) / 2)
      this.#updateMembers()
      this.#resources.adopt(setInterval(() => this.read(), READING_MS).unref(), clearInterval)
    } catch (error) {
      this.#fail(error, isRefusal(error) ? await remedyIfLacking('perfEvents') : undefined)
    }
  }

  /** Brings `log` up to now. */
  read(): void {
    if (this.#resources.disposed) return
    try {
      // The pid of a child that has exited may go to a stranger. Its last events are in the reading that follows its exit.
      const gone = [...this.#owners.keys()].filter(
        (pid) => !this.#followed.has(pid) && !existsSync(`/proc/${pid}`),
      )
      this.#readUntil(nowNs())
      for (const pid of gone) this.#owners.delete(pid)
      this.#updateMembers()
    } catch (error) {
      this.#fail(error)
    }
  }

  /** `log` remains. */
  [Symbol.dispose](): void {
    for (const member of this.#followed.values()) this.#release(member)
    this.#resources.dispose()
  }

  #fail(error: unknown, remedy?: string): void {
    const advice = error instanceof UserError ? (error.suggestion ?? null) : null
    this.failure = isRefusal(error)
      ? { reason: 'perf events are forbidden here', advice: remedy ?? null }
      : { reason: messageOf(error).split('\n', 1).join(), advice }
    this[Symbol.dispose]()
  }

  #tryAllThreads(): boolean {
    try {
      for (const ring of this.#rings) this.#resources.use(ring.record())
      return true
    } catch (error) {
      if (isRefusal(error)) return false
      throw error
    }
  }

  #readUntil(toNs: number): void {
    const events = this.#pending
    const areWhole = this.#rings.map((ring) => ring.drainInto(events))
    const period = { fromNs: this.#readUntilNs, toNs }
    this.#readUntilNs = toNs
    this.#pending = events.filter(({ atNs }) => atNs > toNs)
    if (areWhole.includes(false)) {
      this.omission ??= LOST_RECORDS
      for (const member of this.#followed.values()) this.#startOver(member)
      return
    }
    const due = events.filter(({ atNs }) => atNs <= toNs)
    // A child may live for less than a period, so it gets its owner before any event is assigned.
    for (const fork of due.filter((event) => event.kind === 'fork').sort(byTime)) {
      const owner = this.#owners.get(fork.pid)
      if (owner !== undefined) this.#owners.set(fork.childPid, owner)
    }
    const ofThreads = due.filter((event) => event.kind !== 'fork')
    const byMember = Map.groupBy(ofThreads, ({ pid }) => this.#owners.get(pid))
    for (const member of this.#followed.values())
      if (!member.isLeftOut) this.#advance(member, byMember.get(member) ?? [], period)
  }

  #advance(member: Followed, events: ThreadEvent[], { fromNs, toNs }: Period): void {
    const period = { fromNs: Math.max(fromNs, member.sinceNs), toNs }
    this.log.add(member.address, period, member.states.advance(events.sort(byTime), period))
  }

  /** The lost records may have included forks. */
  #startOver(member: Followed): void {
    if (member.isLeftOut) return
    member.states = freshStates(member)
    for (const pid of pidsOfTree(member.pid)) this.#owners.set(pid, member)
  }

  #updateMembers(): void {
    const running = new Map(this.#members().map((member) => [member.pid, member]))
    for (const [pid, member] of this.#followed) if (!running.has(pid)) this.#release(member)
    for (const [pid, member] of running) if (!this.#followed.has(pid)) this.#follow(member)
  }

  #follow(member: RecordedMember): void {
    const tids = this.#recordsAllThreads ? [] : threadsOf(member)
    const followed: Followed = {
      ...member,
      isLeftOut: tids.length * this.#rings.length > this.#descriptorsLeft,
      sinceNs: nowNs(),
      descriptors: [],
      states: freshStates(member),
    }
    this.#followed.set(member.pid, followed)
    if (followed.isLeftOut) {
      this.omission = TOO_MANY_THREADS
      return
    }
    for (const tid of tids) {
      try {
        for (const ring of this.#rings) followed.descriptors.push(ring.record(tid))
      } catch (error) {
        if (systemCode(error) !== 'ESRCH') throw error
      }
    }
    this.#descriptorsLeft -= followed.descriptors.length
    for (const pid of pidsOfTree(member.pid)) this.#owners.set(pid, followed)
  }

  #release({ pid, descriptors }: Followed): void {
    for (const descriptor of descriptors) descriptor[Symbol.dispose]()
    this.#descriptorsLeft += descriptors.length
    this.#followed.delete(pid)
  }
}

/** perf-events.ts knows the system call's number and layouts only there. */
export function canRecordSwitches(): boolean {
  return process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch)
}

export function threadsOf({ pid }: RecordedMember): number[] {
  return pidsOfTree(pid).flatMap((one) => namesIn(`/proc/${one}/task`).map(Number))
}

function byTime(one: SchedulerEvent, other: SchedulerEvent): number {
  return one.atNs - other.atNs
}

function freshStates(member: RecordedMember): ThreadStates {
  return new ThreadStates(threadsOf(member), nowNs(), readCounters)
}

function readCounters(tid: number): CounterReading | undefined {
  const schedule = readSchedule(`/proc/${tid}`)
  return schedule && { queuedNs: schedule.waitedNs, usedNs: schedule.usedNs, atNs: nowNs() }
}

/** The file has ranges, such as `0-3,6`. */
function onlineCpus(): number[] {
  const ranges = readText('/sys/devices/system/cpu/online').trim() || `0-${cpus().length - 1}`
  return ranges.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number)
    return Array.from({ length: last - first + 1 }, (_, index) => first + index)
  })
}

function isRefusal(error: unknown): boolean {
  return systemCode(error) === 'EACCES' || systemCode(error) === 'EPERM'
}
