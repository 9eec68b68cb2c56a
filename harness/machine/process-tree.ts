/**
 * A process and everything it starts. A process belongs to a tree if its parent does, if it is in the root's
 * session, or if it inherited the tree's marker variable. Together these cover wrapper scripts, `setsid`, double
 * forks and `env -i` without privileges. Without /proc, the marker cannot be read, and the root's process group
 * stands for its session. On Windows, a tree is only the root.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { refuseOnWindows } from './platform.ts'
import {
  hasProc,
  isRunning,
  killProcess,
  listPids,
  type ProcessInfo,
  readProcess,
  readProcessTableVersion,
  readVariable,
  unlessGone,
} from './process-info.ts'

export const TREE_MARKER = 'SWIMBENCH_PROCESS_TREE'

/** How long a scan of /proc is reused, so that sampling many trees in a row needs only one scan. */
const SCAN_VALID_MS = 100
/** Without /proc, a scan starts `ps` and blocks this process. So it is rare, once the trees have had time to start. */
const [PS_VALID_MS, TREE_START_MS] = [5000, 3000]
const POLL_MS = 10
/** These limits bound the work spent on processes that cannot be signalled, such as those of another user. */
const STOP_ROUNDS_MAX = 20
const KILL_WAIT_MS_MAX = 2000

/** By the pid of the root. */
const trees = new Map<number, ProcessTree>()
/** The pids that have been examined already, so that each process on the machine is examined only once. */
let examinedPids: ReadonlySet<number> = new Set()
let scannedVersion: string | undefined
let scannedAtMs = Number.NEGATIVE_INFINITY
let lastStartedAtMs = 0

/** The pids in the tree whose root is `pid`, root first. Just `pid` if it is not the root of a tree. */
export function pidsOfTree(pid: number): readonly number[] {
  return trees.get(pid)?.pids ?? [pid]
}

export class ProcessTree {
  readonly #rootPid: number
  readonly #marker: string
  readonly #onFound: (info: ProcessInfo) => void
  /** Parents come before their children. */
  readonly #processes = new Map<number, ProcessInfo>()
  #isTerminating = false
  #hasRootExited = false
  #killedAtMs = Number.POSITIVE_INFINITY

  /** The root has just been started, in a new session and with `TREE_MARKER` set to `marker`. */
  constructor(rootPid: number, marker: string, onFound: (info: ProcessInfo) => void) {
    this.#rootPid = rootPid
    this.#marker = marker
    this.#onFound = onFound
    trees.set(rootPid, this)
    lastStartedAtMs = performance.now()
    const root = readProcess(rootPid)
    if (root !== undefined) this.#add(root)
  }

  get pids(): readonly number[] {
    const ageMs = performance.now() - scannedAtMs
    const mayReuse = ageMs < PS_VALID_MS && scannedAtMs > lastStartedAtMs + TREE_START_MS
    if (ageMs > SCAN_VALID_MS && (!mayReuse || hasProc())) ProcessTree.#scan()
    // Without `ps` either, as on Windows, not even the root is found.
    return this.#processes.size === 0 && !this.#hasRootExited
      ? [this.#rootPid]
      : [...this.#processes.keys()]
  }

  signal(signal: NodeJS.Signals): void {
    if (signal === 'SIGKILL') this.#killedAtMs = Math.min(this.#killedAtMs, performance.now())
    else if (signal !== 'SIGSTOP' && signal !== 'SIGCONT') this.#isTerminating = true
    if (!hasProc()) {
      this.#signalGroup(signal)
      return
    }
    // Sends SIGSTOP first, so that a supervisor cannot restart a killed child and children cannot escape as orphans.
    if (signal === 'SIGSTOP' || signal === 'SIGKILL') this.#stopAll()
    // SIGCONT needs no scan, because every stopped process is already known.
    else if (signal !== 'SIGCONT') ProcessTree.#scan()
    if (signal === 'SIGSTOP') return
    // Children first: a wrapper with job control must not wake up to find its child stopped.
    for (const info of [...this.#processes.values()].reverse()) killProcess(info, signal)
  }

  /** Call when the root has exited. Whether it has left processes running, although nobody told it to end. */
  hasOutlivedRoot(): boolean {
    return !this.#isTerminating && this.#isAlive()
  }

  /**
   * Call when the root has exited. Resolves when the remaining processes are gone. They are killed unless the tree was
   * signalled to terminate: a wrapper dies of SIGTERM at once, while its child may still be leaving gracefully.
   */
  async close(): Promise<void> {
    this.#hasRootExited = true
    if (!this.#isTerminating) this.signal('SIGKILL')
    while (this.#isAlive() && performance.now() < this.#killedAtMs + KILL_WAIT_MS_MAX) {
      await sleep(POLL_MS)
    }
    trees.delete(this.#rootPid)
  }

  #isAlive(): boolean {
    ProcessTree.#scan()
    return [...this.#processes.values()].some(isRunning)
  }

  /** Repeats until a scan finds nothing new, because a process may fork just before it stops. */
  #stopAll(): void {
    const stopped = new Set<ProcessInfo>()
    for (let round = 0; round < STOP_ROUNDS_MAX; round++) {
      for (const info of this.#processes.values()) {
        if (!stopped.has(info)) killProcess(info, 'SIGSTOP')
        stopped.add(info)
      }
      ProcessTree.#scan()
      if ([...this.#processes.values()].every((info) => stopped.has(info))) return
    }
  }

  #signalGroup(signal: NodeJS.Signals): void {
    if (signal === 'SIGSTOP') refuseOnWindows('pausing a member')
    const isWindows = process.platform === 'win32'
    // Windows reuses the pid of an exited process quickly.
    if (isWindows && this.#hasRootExited) return
    unlessGone(false, () => process.kill(isWindows ? this.#rootPid : -this.#rootPid, signal))
    for (const info of this.#processes.values())
      if (info.sessionId !== this.#rootPid && !isWindows) killProcess(info, signal)
  }

  #add(info: ProcessInfo): void {
    if (this.#processes.get(info.pid)?.startTicks === info.startTicks) return
    this.#processes.set(info.pid, info)
    this.#onFound(info)
  }

  #isAncestorOf({ parentPid, sessionId }: ProcessInfo): boolean {
    return (
      sessionId === this.#rootPid ||
      [parentPid, sessionId].some((pid) => {
        const relative = this.#processes.get(pid)
        return relative !== undefined && isRunning(relative)
      })
    )
  }

  /** Rescans only when needed: with hundreds of members, listing /proc for each signal would block the event loop. */
  static #scan(): void {
    const version = readProcessTableVersion()
    if (version === undefined || version !== scannedVersion) ProcessTree.#update()
    scannedVersion = version
    scannedAtMs = performance.now()
  }

  /** Assigns new processes to their trees, and forgets those that are gone. */
  static #update(): void {
    const currentPids = new Set(listPids())
    const allTrees = [...trees.values()]
    const newProcesses = [...currentPids]
      .filter((pid) => !examinedPids.has(pid) && !trees.has(pid))
      .flatMap((pid) => readProcess(pid) ?? [])
    for (const info of newProcesses.sort((a, b) => a.startTicks - b.startTicks)) {
      const marker = readVariable(info.pid, TREE_MARKER)
      const owner = allTrees.find((tree) => tree.#marker === marker || tree.#isAncestorOf(info))
      if (owner !== undefined) owner.#add(info)
    }
    for (const tree of allTrees) {
      for (const pid of tree.#processes.keys())
        if (!currentPids.has(pid)) tree.#processes.delete(pid)
    }
    examinedPids = currentPids
  }
}
