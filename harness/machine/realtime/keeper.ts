/**
 * The process that gives members real-time priority, and takes it away.
 *
 * A real-time thread that spins keeps every ordinary thread from its core, including the harness. The keeper therefore has a
 * higher priority than the members, and reads their CPU time five times a second. It is a process, so that it goes on while
 * the harness is suspended. It also watches the harness's main thread, which raises itself. The kernel's own limit, RLIMIT_RTTIME,
 * is not set: it could never be lifted again, and would kill a member that polls on purpose.
 *
 * Each line on stdin lists all processes that should have the priority, and is answered with `done`. The keeper lowers all of them
 * and exits when stdin closes, or after it has written a `Loss`.
 */
import { randomInt } from 'node:crypto'
import { statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { createInterface } from 'node:readline'
import { SCHED_FIFO } from '../../../agent/transport/linux/constants.ts'
import { setScheduling } from '../../../agent/transport/linux/schedule.ts'
import { readCpuClockS } from '../cpu-clock.ts'
import {
  isRunning,
  type ProcessInfo,
  readProcessTableVersion,
  unlessGone,
} from '../process-info.ts'
import { Allowance } from './allowance.ts'
import { isRealtime, lowerThread, raiseThread, threadsOf, threadTimeS } from './threads.ts'

export type Loss = 'refused' | 'too-busy'

const TICK_MS = 200
const PROCESS_CORES_MAX = 0.4
const MACHINE_SHARE_MAX = 0.6
/** Starting clusters comes in bursts. With this share, a harness that never pauses is lowered after little more than a second. */
const HARNESS_CORES_MAX = 0.7
/** A process that used less in one tick is charged for all its threads, because telling them apart takes a file for each. */
const SMALL_USE_S = 0.005

/** Just below the kernel's interrupt threads. */
const KEEPER_PRIORITY = 49
/** Between the harness's priority and the keeper's. With this stride, the members of each cluster get both high and low ones. */
const LEVELS = { lowest: 2, count: 47, stride: 12 }
let lastLevel = randomInt(LEVELS.count)

/**
 * Each process gets a priority of its own. During a garbage collection, a thread of a Go program may spin until another has run.
 * At equal priority, two such programs can hold two cores for whole time slices of 100 ms, and the others then pile up.
 */
function nextPriority(): number {
  lastLevel = (lastLevel + LEVELS.stride) % LEVELS.count
  return LEVELS.lowest + lastLevel
}

class RaisedProcess {
  readonly allowance = new Allowance(PROCESS_CORES_MAX)
  readonly #info: ProcessInfo
  readonly #priority = nextPriority()
  #seen: ReadonlySet<number> = new Set()
  /** The CPU time of each raised thread, when it was last read. */
  readonly #threadTimesS = new Map<number, number>()
  #clockS: number

  constructor(info: ProcessInfo) {
    this.#info = info
    this.#clockS = readCpuClockS(info.pid) ?? 0
  }

  /** The folder has two links, and one for each thread. Counting those is much cheaper than listing it. */
  hasOtherThreads(): boolean {
    const links = unlessGone(2, () => statSync(`/proc/${this.#info.pid}/task`).nlink)
    return links - 2 !== this.#seen.size
  }

  raiseNewThreads(): void {
    const { pid } = this.#info
    const threads = threadsOf(pid)
    const added = threads.filter((tid) => !this.#seen.has(tid))
    this.#seen = new Set(threads)
    for (const tid of this.#threadTimesS.keys()) {
      if (!this.#seen.has(tid)) this.#threadTimesS.delete(tid)
    }
    // Another process may have got the pid.
    if (added.length === 0 || !isRunning(this.#info)) return
    for (const tid of added) {
      const outcome = raiseThread(pid, tid, this.#priority)
      if (outcome === 'refused') giveUp('refused')
      if (outcome === 'raised') this.#threadTimesS.set(tid, threadTimeS(pid, tid))
    }
  }

  lower(): void {
    for (const tid of this.#threadTimesS.keys()) lowerThread(this.#info.pid, tid)
  }

  /** An upper bound on the CPU time of the raised threads since the last call. */
  takeUseS(): number {
    const beforeS = this.#clockS
    this.#clockS = readCpuClockS(this.#info.pid) ?? beforeS
    const processS = this.#clockS - beforeS
    if (processS < SMALL_USE_S) return processS
    let threadsS = 0
    for (const [tid, earlierS] of this.#threadTimesS) {
      const timeS = threadTimeS(this.#info.pid, tid)
      // The thread has exited, or the kernel keeps no time for threads.
      if (timeS === 0) return processS
      threadsS += timeS - earlierS
      this.#threadTimesS.set(tid, timeS)
    }
    return Math.min(processS, threadsS)
  }
}

/** By pid. */
const raised = new Map<number, RaisedProcess>()
const ofMachine = new Allowance(MACHINE_SHARE_MAX * availableParallelism())
let searchedVersion: string | undefined
let tickedAtMs = performance.now()

const { ppid } = process
const harness = {
  allowance: new Allowance(HARNESS_CORES_MAX),
  timeS: threadTimeS(ppid, ppid),
  /** A priority that it had before the keeper started may be the user's choice. */
  isWatched: !isRealtime(ppid, ppid),
}

/** The members keep their priority, because the harness's is not a condition of their runs. */
function watchHarness(elapsedS: number): void {
  const beforeS = harness.timeS
  harness.timeS = threadTimeS(ppid, ppid)
  if (!harness.allowance.spend(harness.timeS - beforeS, elapsedS)) lowerHarness()
}

function lowerHarness(): void {
  if (harness.isWatched && process.ppid === ppid) lowerThread(ppid, ppid, SCHED_FIFO)
}

function keepOnly(wanted: readonly ProcessInfo[]): void {
  const pids = new Set(wanted.map(({ pid }) => pid))
  for (const [pid, member] of raised) {
    if (pids.has(pid)) continue
    member.lower()
    raised.delete(pid)
  }
  for (const info of wanted.filter(({ pid }) => !raised.has(pid))) {
    const member = new RaisedProcess(info)
    raised.set(info.pid, member)
    member.raiseNewThreads()
  }
}

function tick(): void {
  const elapsedS = (performance.now() - tickedAtMs) / 1000
  tickedAtMs = performance.now()
  watchHarness(elapsedS)
  let totalS = 0
  for (const member of raised.values()) {
    const usedS = member.takeUseS()
    if (!member.allowance.spend(usedS, elapsedS)) giveUp('too-busy')
    totalS += usedS
  }
  if (!ofMachine.spend(totalS, elapsedS)) giveUp('too-busy')
  const version = readProcessTableVersion()
  if (version !== undefined && version === searchedVersion) return
  searchedVersion = version
  for (const member of raised.values()) if (member.hasOtherThreads()) member.raiseNewThreads()
}

/** All processes lose the priority together, so that the sides of a comparison always have the same. */
function giveUp(loss: Loss): never {
  process.stdout.write(`${loss}\n`)
  process.exit()
}

process.on('exit', () => keepOnly([])).on('exit', lowerHarness)
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.on(signal, () => process.exit())
// All threads, because the main thread waits for the others while it collects garbage.
for (const tid of threadsOf(process.pid)) {
  if (!setScheduling(tid, { policy: SCHED_FIFO, priority: KEEPER_PRIORITY })) giveUp('refused')
}
setInterval(tick, TICK_MS).unref()
for await (const line of createInterface({ input: process.stdin })) {
  keepOnly(JSON.parse(line) as ProcessInfo[])
  process.stdout.write('done\n')
}
