/**
 * Reads process details from /proc, and the basic ones from `ps` where there is no /proc. A process may exit at any
 * moment, in which case the result is empty.
 */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { basename } from 'node:path'
import { findProcess, listProcesses, type PsRow } from './ps.ts'

export type ProcessInfo = {
  /** The process id, even if the lookup was by the id of one of its threads. */
  readonly pid: number
  readonly parentPid: number
  /** Without /proc it is the process group, which has the same id unless a shell has changed it. */
  readonly sessionId: number
  readonly uid: number
  /** It has exited, but its parent has not yet collected its exit code. */
  readonly isZombie: boolean
  /** When it started: in clock ticks since boot, or without /proc in seconds. This distinguishes it from a later process with the same pid. */
  readonly startTicks: number
}

/** On a busy machine, a process can wait this long for a CPU in the middle of `exec`. */
const EXEC_MS_MAX = 200

/** Whether processes and their sockets can be read from /proc, as on Linux. */
export function hasProc(): boolean {
  return existsSync('/proc/self/status')
}

export function readProcess(pid: number): ProcessInfo | undefined {
  if (!hasProc()) return infoOf(findProcess(pid))
  const status = readText(`/proc/${pid}/status`)
  const processId = Number(/^Tgid:\s+(\d+)$/m.exec(status)?.[1])
  const uid = Number(/^Uid:\s+(\d+)/m.exec(status)?.[1])
  const [state = '', ...fields] = statFields(`/proc/${processId}/stat`)
  const startTicks = Number(fields[18])
  if (Number.isNaN(processId) || !Number.isFinite(startTicks)) return undefined
  const [parentPid, sessionId] = [Number(fields[0]), Number(fields[2])]
  // The state is that of the main thread, which may exit while the others go on.
  const isZombie = 'ZXx'.includes(state) && Number(fields[16]) <= 1
  return { pid: processId, parentPid, sessionId, uid, isZombie, startTicks }
}

function infoOf(row: PsRow | undefined): ProcessInfo | undefined {
  if (row === undefined) return undefined
  const { pid, parentPid, groupId, uid, state, startS } = row
  return { pid, parentPid, sessionId: groupId, uid, isZombie: state === 'Z', startTicks: startS }
}

export function listPids(): number[] {
  if (!hasProc()) return listProcesses().map(({ pid }) => pid)
  return namesIn('/proc').map(Number).filter(Number.isInteger)
}

/** Changes whenever a process or thread starts or ends. Undefined if the kernel does not provide the counters. */
export function readProcessTableVersion(): string | undefined {
  const lastPid = Number(readText('/proc/sys/kernel/ns_last_pid'))
  const tasks = Number(/\/(\d+)/.exec(readText('/proc/loadavg'))?.[1])
  return lastPid > 0 && tasks > 0 ? `${lastPid} ${tasks}` : undefined
}

/** One variable of the environment that a process started with. Undefined for other users' processes. */
export function readVariable(pid: number, name: string): string | undefined {
  const entries = readEnvironment(pid).split('\0')
  return entries.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1)
}

/**
 * While a process replaces its program, it has neither an environment nor arguments for a moment. A read that spans that moment
 * is empty too, so only an empty environment that is read after the arguments are there is really empty.
 */
function readEnvironment(pid: number): string {
  const read = (): string => readText(`/proc/${pid}/environ`)
  const environment = read()
  if (environment !== '') return environment
  const untilMs = performance.now() + EXEC_MS_MAX
  // A kernel thread and a zombie have no program, and that of another user cannot be read.
  const isStarting = (): boolean =>
    readText(`/proc/${pid}/cmdline`) === '' && executableOf(pid) !== undefined
  while (hasProc() && isStarting() && performance.now() < untilMs) pauseBriefly()
  return read()
}

function pauseBriefly(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
}

/** Whether this process is still running, as opposed to another that has since reused its pid. */
export function isRunning({ pid, startTicks }: Pick<ProcessInfo, 'pid' | 'startTicks'>): boolean {
  const current = readProcess(pid)
  return current !== undefined && current.startTicks === startTicks && !current.isZombie
}

/** The arguments that the process started with, or the title with which it has overwritten them. */
export function readCommandLine(pid: number): readonly string[] {
  if (!hasProc()) return findProcess(pid)?.words ?? ['']
  return readText(`/proc/${pid}/cmdline`).replace(/\0+$/, '').split('\0')
}

/** A thread's scheduling policy (SCHED_OTHER is 0) and nice value. Undefined if it has exited. */
export function readScheduling(
  pid: number,
  tid: number,
): { readonly policy: number; readonly nice: number } | undefined {
  const fields = statFields(`/proc/${pid}/task/${tid}/stat`)
  const [nice, policy] = [Number(fields[16]), Number(fields[38])]
  return Number.isNaN(policy) ? undefined : { policy, nice }
}

export function readThreads(
  pid: number,
): readonly { readonly tid: number; readonly name: string }[] {
  return namesIn(`/proc/${pid}/task`).map((name) => {
    return { tid: Number(name), name: readText(`/proc/${pid}/task/${name}/comm`).trimEnd() }
  })
}

/** Whether one of its threads is running, or waits for a CPU or a disk. */
export function isRunnable(pid: number): boolean {
  return namesIn(`/proc/${pid}/task`).some((tid) =>
    /[RD]/.test(statFields(`/proc/${pid}/task/${tid}/stat`)[0] ?? ''),
  )
}

/** Whether a signal or a tracer has stopped it. */
export function isStopped(pid: number): boolean {
  return /[Tt]/.test(statFields(`/proc/${pid}/stat`)[0] ?? '')
}

/** The current descendants of a process. */
export function descendantsOf(pid: number): ProcessInfo[] {
  if (!hasProc()) return descendantsIn(listProcesses(), pid)
  return readThreads(pid).flatMap(({ tid }) => {
    const children = readText(`/proc/${pid}/task/${tid}/children`).trim().split(' ')
    return children.flatMap((child) => {
      const info = child === '' ? undefined : readProcess(Number(child))
      return info === undefined ? [] : [info, ...descendantsOf(info.pid)]
    })
  })
}

function descendantsIn(rows: readonly PsRow[], pid: number): ProcessInfo[] {
  const children = rows.filter((row) => row.parentPid === pid && row.pid !== pid)
  return children.flatMap((child) => [infoOf(child) ?? [], descendantsIn(rows, child.pid)].flat())
}

/** Signals this process, and never another that has since reused its pid. */
export function killProcess(target: ProcessInfo, signal: NodeJS.Signals = 'SIGKILL'): void {
  if (isRunning(target)) unlessGone(false, () => process.kill(target.pid, signal))
}

/** Whether this user may inspect the process, which any tool needs in order to attach to it. */
export function canInspectProcess(pid: number): boolean {
  if (!hasProc()) return unlessGone(false, () => process.kill(pid, 0))
  return unlessGone(undefined, () => readdirSync(`/proc/${pid}/fd`)) !== undefined
}

/** The fields after the command name, which may contain any character, including spaces and parentheses. */
export function statFields(path: string): string[] {
  const stat = readText(path)
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

export function namesIn(folder: string): string[] {
  return unlessGone([], () => readdirSync(folder))
}

export function readText(path: string): string {
  return unlessGone('', () => readFileSync(path, 'utf8'))
}

/** Undefined when the process is gone or belongs to another user. */
export function executableOf(pid: number): string | undefined {
  if (!hasProc()) return basename(readCommandLine(pid)[0] ?? '') || undefined
  return unlessGone(undefined, () => basename(readlinkSync(`/proc/${pid}/exe`)))
}

/** Returns `fallback` if `access` fails, because its process or file is gone or belongs to another user. */
export function unlessGone<T>(fallback: T, access: () => T): T {
  try {
    return access()
  } catch {
    return fallback
  }
}
