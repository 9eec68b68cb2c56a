/**
 * The life of a tool's process while it watches others. It is started, awaited until it watches, and
 * interrupted in the end, so that it can write what it has. The processes that it watched run on, whatever
 * becomes of the tool.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { type RunningCommand, startCommand } from '../command.ts'
import { messageOf, UserError } from '../errors.ts'
import { isRegular } from '../files/read.ts'
import { rewriteLines } from '../files/rewrite-lines.ts'
import { refuseFullDisk } from '../files/writable.ts'
import type { Attachment, AttachOptions } from './tool.ts'

/** bpftrace first compiles its program, which takes seconds on a busy machine. */
const ATTACH_MS_MAX = 30_000
const LOOK_EVERY_MS = 10
/** How long a tool may take to write what it still holds. */
const DETACH_MS = 3000
/** How long a tool has to notice that nobody is left whom it could watch. */
const ENDS_BY_ITSELF_MS = 500
const LAST_WORDS = 3
/** States of a process, as /proc has them. */
const STOPPED = ['T', 't']
const GONE = ['Z', 'X']

export type AttachedCommand = {
  readonly file: string
  readonly args: readonly string[]
  readonly environment?: Readonly<Record<string, string>>
  /** How to get the program when it is missing. */
  readonly install: string
  /** Whether the tool, whose pid this is, watches all processes by now. */
  readonly isWatching: (pid: number) => boolean
  /** Advice for when it ends instead of watching. */
  readonly suggestion: string
  /** How long it may take to write what it still holds, if longer than usual. */
  readonly detachMs?: number
  /** Applied to each line of the capture once the tool has ended. */
  readonly maskLine?: (line: string) => string
}

export async function attachCommand(
  command: AttachedCommand,
  { pids, signal, capturePath }: AttachOptions,
): Promise<Attachment> {
  signal.throwIfAborted()
  const { file, args, environment = {}, install } = command
  const running = await startCommand(file, args, { bound: true, install, environment })
  running.stdout.resume()
  const attachment = new RunningAttachment(command, running, pids, capturePath)
  try {
    await untilWatching(command, running, signal)
  } catch (error) {
    await attachment.stop()
    await refuseFullDisk(capturePath)
    throw error
  }
  return attachment
}

async function untilWatching(
  { file, isWatching, suggestion }: AttachedCommand,
  running: RunningCommand,
  signal: AbortSignal,
): Promise<void> {
  const deadlineMs = performance.now() + ATTACH_MS_MAX
  for (;;) {
    // Asked first: a tool that has just attached is not wanted any more after Ctrl-C.
    signal.throwIfAborted()
    if (isWatching(running.pid)) return
    if (running.exit !== undefined) {
      throw new UserError(`${file} could not attach: ${lastWords(running)}`, { suggestion })
    }
    if (performance.now() > deadlineMs) {
      throw new UserError(`${file} did not attach within ${ATTACH_MS_MAX / 1000} s`, { suggestion })
    }
    await sleep(LOOK_EVERY_MS, undefined, { signal })
  }
}

class RunningAttachment implements Attachment {
  readonly pid: number
  readonly #command: AttachedCommand
  readonly #running: RunningCommand
  readonly #pids: readonly number[]
  readonly #capturePath: string
  #stopped: Promise<readonly string[]> | undefined

  constructor(
    command: AttachedCommand,
    running: RunningCommand,
    pids: readonly number[],
    capturePath: string,
  ) {
    this.#capturePath = capturePath
    this.pid = running.pid
    this.#command = command
    this.#running = running
    this.#pids = pids
  }

  get ended(): 'tool' | undefined {
    return this.#running.exit === undefined ? undefined : 'tool'
  }

  stop(): Promise<readonly string[]> {
    this.#stopped ??= this.#stop().then(async (problems) => [
      ...problems,
      ...(await this.#diskProblems()),
      ...(await this.#mask()),
    ])
    return this.#stopped
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  get #isAllGone(): boolean {
    return this.#pids.every((pid) => GONE.includes(stateOf(pid)))
  }

  /** Some tools keep running, and say nothing, when their writes fail. */
  #diskProblems(): Promise<readonly string[]> {
    return refuseFullDisk(this.#capturePath).then(
      () => [],
      () => [`the disk is full, so ${this.#capturePath} is incomplete`],
    )
  }

  async #mask(): Promise<readonly string[]> {
    const { maskLine } = this.#command
    if (maskLine === undefined || !isRegular(this.#capturePath)) return []
    return rewriteLines(this.#capturePath, maskLine).then(
      () => [],
      (error) => [`the capture may still contain credentials: ${messageOf(error)}`],
    )
  }

  async #stop(): Promise<readonly string[]> {
    const { file, detachMs = DETACH_MS } = this.#command
    const running = this.#running
    // Interrupted while the threads of a killed process end, strace waits for the first of them for ever.
    if (this.#isAllGone) await Promise.race([running.exited, sleep(ENDS_BY_ITSELF_MS)])
    const isToEnd = running.signal('SIGINT')
    const exit = await running.endWithin(detachMs)
    // strace first tries tracing on a child. Ended in that moment, it leaves the child stopped, with our pipes.
    await running.lastWords()
    if (!isToEnd) {
      // A tool ends when all processes that it watches have ended, and that is no problem.
      return this.#isAllGone ? [] : [`${file} exited unexpectedly: ${lastWords(running)}`]
    }
    if (exit.signal !== 'SIGKILL') return []
    // The kernel detaches a killed tool, but a process that the tool has stopped may stay stopped.
    for (const pid of this.#pids) if (STOPPED.includes(stateOf(pid))) resume(pid)
    return [`${file} did not stop in time, so the end of the capture may be missing`]
  }
}

function lastWords({ stderrTail, exit }: RunningCommand): string {
  const words = stderrTail.trim().split('\n').slice(-LAST_WORDS).join('; ')
  return words === '' ? `exit code ${exit?.code ?? exit?.signal}` : words
}

/** The kernel's letter for the state of a process; `X` when there is no such process. */
function stateOf(pid: number): string {
  try {
    return /^State:\s+(\w)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 'X'
  } catch {
    return 'X'
  }
}

function resume(pid: number): void {
  try {
    process.kill(pid, 'SIGCONT')
  } catch {
    // Gone since it was looked at.
  }
}
