/** What /proc says about processes. Any of them may end at any moment: then there is nothing to return. */
import { readdirSync, readFileSync } from 'node:fs'

export type ProcessInfo = {
  /** Of the process, also when asked about one of its threads. */
  readonly pid: number
  readonly parentPid: number
  readonly sessionId: number
  readonly uid: number
  /** It has ended, but its parent has not asked for its exit code yet. */
  readonly isZombie: boolean
  /** When it started, in clock ticks since boot: tells a process from a later one of the same pid. */
  readonly startTicks: number
}

export function readProcess(pid: number): ProcessInfo | undefined {
  const status = readText(`/proc/${pid}/status`)
  const owner = Number(/^Tgid:\s+(\d+)$/m.exec(status)?.[1])
  const uid = Number(/^Uid:\s+(\d+)/m.exec(status)?.[1])
  const [state = '', ...fields] = statFields(`/proc/${owner}/stat`)
  const startTicks = Number(fields[18])
  if (Number.isNaN(owner) || !Number.isFinite(startTicks)) return undefined
  const [parentPid, sessionId] = [Number(fields[0]), Number(fields[2])]
  return { pid: owner, parentPid, sessionId, uid, isZombie: 'ZXx'.includes(state), startTicks }
}

export function listPids(): number[] {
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
  const entries = readText(`/proc/${pid}/environ`).split('\0')
  return entries.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1)
}

/** Whether this very process still runs, and not another one that has got its pid since. */
export function isRunning({ pid, startTicks }: Pick<ProcessInfo, 'pid' | 'startTicks'>): boolean {
  const now = readProcess(pid)
  return now !== undefined && now.startTicks === startTicks && !now.isZombie
}

/** The arguments that it was started with, or what it has written over them since. */
export function readCommandLine(pid: number): readonly string[] {
  return readText(`/proc/${pid}/cmdline`).replace(/\0+$/, '').split('\0')
}

/** How a thread runs beside others: SCHED_OTHER is 0. Undefined when it is gone. */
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

/** Its children and theirs, as they are now. */
export function descendantsOf(pid: number): ProcessInfo[] {
  return readThreads(pid).flatMap(({ tid }) => {
    const children = readText(`/proc/${pid}/task/${tid}/children`).trim().split(' ')
    return children.flatMap((child) => {
      const info = child === '' ? undefined : readProcess(Number(child))
      return info === undefined ? [] : [info, ...descendantsOf(info.pid)]
    })
  })
}

/** Signals this very process, and never another one that has got its pid since. */
export function killProcess(one: ProcessInfo, signal: NodeJS.Signals = 'SIGKILL'): void {
  if (!isRunning(one)) return
  try {
    process.kill(one.pid, signal)
  } catch {
    // Gone since it was looked at.
  }
}

/** Whether this user may look into the process, as any tool must that attaches to it. */
export function isOpenToUs(pid: number): boolean {
  try {
    readdirSync(`/proc/${pid}/fd`)
    return true
  } catch {
    return false
  }
}

/** What follows the command name, which may hold anything, spaces and parentheses too. */
function statFields(path: string): string[] {
  const stat = readText(path)
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

export function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
  } catch {
    return []
  }
}

export function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
