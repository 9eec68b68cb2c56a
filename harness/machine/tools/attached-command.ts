/**
 * The life cycle of a tracing tool's process. It is started, awaited until it has attached, and finally interrupted so
 * that it can flush its data. The traced processes keep running, whatever happens to the tool.
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { type RunningCommand, startCommand, stderrSummary } from '../command.ts'
import { UserError } from '../errors.ts'
import { refuseFullDisk } from '../files/writable.ts'
import { readText, unlessGone } from '../process-info.ts'
import { startUnhinderedClock } from '../unhindered-time.ts'
import { onlyOnce } from '../wait.ts'
import type { Attachment, AttachOptions } from './tool.ts'

/** bpftrace first compiles its program, which takes several seconds of CPU time. */
const ATTACH_MS_MAX = 30_000
const POLL_MS = 10
/** How long a tool may take to flush its data. It is short, because a hung strace keeps its target stopped. */
const DETACH_MS = 3000
/** How long a tool gets to notice that all its targets have exited. */
const SELF_EXIT_MS = 500
/** Under sudo, capabilities are not enough for these. A perf without libcap would leave out the kernel's symbols. */
const CHECKS_USER_ID = ['bpftrace', 'perf']
/** Process states, as /proc reports them. */
const STOPPED = ['T', 't']
const GONE = ['Z', 'X']

export type AttachedCommand = {
  readonly file: string
  readonly args: readonly string[]
  readonly environment?: Readonly<Record<string, string>>
  /** How to get the program when it is missing. */
  readonly install: string
  /** Whether the tool with this pid has attached to all its targets. */
  readonly isWatching: (pid: number) => boolean
  /** The advice to show if the tool fails to attach. */
  readonly suggestion: string
  /** How long the tool may take to flush its data, if longer than the default. */
  readonly detachMs?: number
  /** Turns the tool's own file into the capture, after a tool that attached has ended. Returns a message per problem. */
  readonly convert?: () => Promise<readonly string[]>
}

export async function attachCommand(
  command: AttachedCommand,
  { pids, signal, capturePath }: AttachOptions,
): Promise<Attachment> {
  signal.throwIfAborted()
  const { file, args, environment = {}, install } = command
  const runsAs = CHECKS_USER_ID.includes(file) ? 'root' : undefined
  const running = await startCommand(file, args, { bound: true, install, environment, runsAs })
  running.stdout.resume()
  const end = async (): Promise<readonly string[]> => [
    ...(await detach(command, running, pids)),
    ...(await diskProblems(capturePath)),
  ]
  try {
    await waitUntilAttached(command, running, { signal, capturePath })
  } catch (error) {
    await end()
    await refuseFullDisk(capturePath)
    throw error
  }
  const stop = onlyOnce(async () => [...(await end()), ...((await command.convert?.()) ?? [])])
  return {
    pid: running.pid,
    get ended() {
      return running.exit === undefined ? undefined : 'tool'
    },
    stop,
    [Symbol.asyncDispose]: async () => void (await stop()),
  }
}

async function waitUntilAttached(
  { file, isWatching, suggestion }: AttachedCommand,
  running: RunningCommand,
  { signal, capturePath }: Pick<AttachOptions, 'signal' | 'capturePath'>,
): Promise<void> {
  const spentMs = startUnhinderedClock(running.pid)
  for (;;) {
    // Checked first, because after Ctrl-C even a tool that has just attached must be stopped.
    signal.throwIfAborted()
    if (isWatching(running.pid)) return
    if (running.exit !== undefined) {
      throw new UserError(`${file} could not attach: ${errorSummary(running)}`, { suggestion })
    }
    if (spentMs() > ATTACH_MS_MAX) {
      throw new UserError(`${file} did not attach within ${ATTACH_MS_MAX / 1000} s`, { suggestion })
    }
    // A tool that shows its readiness in its output would never seem ready.
    await refuseFullDisk(capturePath)
    await sleep(POLL_MS, undefined, { signal })
  }
}

async function detach(
  { file, detachMs = DETACH_MS }: AttachedCommand,
  running: RunningCommand,
  pids: readonly number[],
): Promise<readonly string[]> {
  const haveTargetsExited = () => pids.every((pid) => GONE.includes(stateOf(pid)))
  // If strace is interrupted while a killed process's threads are exiting, it waits forever for the first of them.
  if (haveTargetsExited()) await Promise.race([running.exited, sleep(SELF_EXIT_MS)])
  const wasRunning = running.signal('SIGINT')
  const spentMs = startUnhinderedClock(running.pid)
  while (running.exit === undefined && spentMs() < detachMs) await sleep(POLL_MS)
  running.signal('SIGKILL')
  const exit = await running.exited
  // At start-up, strace tests tracing on a child. If strace exits during that test, the child stays stopped and holds
  // the pipes open.
  await running.lastWords()
  if (!wasRunning) {
    // A tool normally exits once all its targets have exited.
    return haveTargetsExited() ? [] : [`${file} exited unexpectedly: ${errorSummary(running)}`]
  }
  if (exit.signal !== 'SIGKILL') return []
  // The kernel detaches a killed tool, but a process that the tool has stopped may stay stopped.
  for (const pid of pids) {
    if (STOPPED.includes(stateOf(pid))) unlessGone(false, () => process.kill(pid, 'SIGCONT'))
  }
  return [`${file} did not stop in time, so the end of the capture may be missing`]
}

/** Some tools keep running, and say nothing, when their writes fail. */
function diskProblems(capturePath: string): Promise<readonly string[]> {
  return refuseFullDisk(capturePath).then(
    () => [],
    () => [`the disk is full, so ${capturePath} is incomplete`],
  )
}

function errorSummary(running: RunningCommand): string {
  return stderrSummary(running) || `exit code ${running.exit?.code ?? running.exit?.signal}`
}

/** The kernel's letter for the state of a process; `X` when there is no such process. */
function stateOf(pid: number): string {
  return /^State:\s+(\w)/m.exec(readText(`/proc/${pid}/status`))?.[1] ?? 'X'
}
