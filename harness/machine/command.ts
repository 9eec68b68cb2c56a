/**
 * The only file that starts processes. Arguments are passed as a list, never through a shell. Every process
 * that was started can be stopped: it is asked to end first, and killed when that takes too long. Whatever is
 * left when this process ends, even by SIGKILL, is killed by `guard.ts`.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { accessSync, constants } from 'node:fs'
import type { Server, Socket } from 'node:net'
import { delimiter, extname, join, resolve as resolvePath } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { fileURLToPath } from 'node:url'
import { systemCode, ToolUnavailableError, UserError } from './errors.ts'
import type { ProcessInfo } from './process-info.ts'
import { ProcessTree, TREE_MARKER } from './process-tree.ts'

export type CommandOptions = {
  readonly cwd?: string
  /** Added to this process's environment. */
  readonly environment?: Readonly<Record<string, string>>
  readonly stdin?: 'pipe' | 'ignore'
  /** Ctrl-C in the terminal does not reach it: it ends when it is told to by us. */
  readonly bound?: boolean
  /** Signals reach everything it starts, and it counts as exited once all of that is gone. Implies `bound`. */
  readonly wholeTree?: boolean
  /** It is not ours any more once it runs, as a browser is not. */
  readonly outlives?: boolean
  /** A fourth descriptor: a pipe for more output, or a channel on which it may hand a socket over. */
  readonly fourth?: 'pipe' | 'ipc'
  /** How to get the program when it is missing. */
  readonly install?: string
}

/** How a process ended; exactly one of `code` and `signal` is there. */
export type Exit = {
  readonly code: number | undefined
  readonly signal: NodeJS.Signals | undefined
  /** When it was noticed, CLOCK_MONOTONIC. */
  readonly atNs: number
}

export type CommandResult = {
  readonly stdout: string
  readonly stderr: string
  readonly exit: Exit
  /** It was stopped because it took too long, or wrote more than allowed. */
  readonly cutShort: boolean
}

const STDERR_TAIL_CHARS = 64 * 1024
const LAST_WORDS_MS_MAX = 500
const LINE_CHARS_MAX = 16 * 1024 * 1024

type Around = <T>(start: () => T) => T
const NOTHING_AROUND: Around = (start) => start()
let around = NOTHING_AROUND

/** For what processes would inherit and must not: from now on each is started within `next`, until the end. */
export function startWithin(next: Around): () => void {
  around = next
  return () => {
    around = NOTHING_AROUND
  }
}

/** Starts a program. Its stdout must be read through `lines`, or it will block when the pipe is full. */
export async function startCommand(
  file: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<RunningCommand> {
  const mark = options.outlives ? { [MARK]: undefined } : guarded()
  const marker = options.wholeTree ? randomUUID() : undefined
  const child = around(() =>
    spawn(file, args, {
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
      env: {
        ...process.env,
        ...options.environment,
        ...mark,
        ...(marker && { [TREE_MARKER]: marker }),
      },
      detached: options.bound === true || options.wholeTree === true,
      stdio: [
        options.stdin ?? 'ignore',
        'pipe',
        'pipe',
        ...(options.fourth ? [options.fourth] : []),
      ],
    }),
  )
  const tree = marker && child.pid ? new ProcessTree(child.pid, marker, announceToGuard) : undefined
  const running = new RunningCommand(child, tree)
  await new Promise<void>((resolve, reject) => {
    child.once('spawn', resolve)
    child.once('error', (error) => reject(startFailure(file, error, options.install)))
  })
  return running
}

/** Runs a program to its end and returns what it said. A failing exit code is a result, not an error. */
export async function runCommand(
  file: string,
  args: readonly string[],
  options: CommandOptions & {
    readonly timeoutMs?: number
    readonly outputBytesMax?: number
  } = {},
): Promise<CommandResult> {
  const running = await startCommand(file, args, options)
  const outputBytesMax = options.outputBytesMax ?? 16 * 1024 * 1024
  let cutShort = false
  const cut = () => {
    cutShort = true
    void running.stop(500)
  }
  const timer = setTimeout(cut, options.timeoutMs ?? 60_000)
  try {
    const chunks: Buffer[] = []
    let bytes = 0
    for await (const chunk of running.stdout as AsyncIterable<Buffer>) {
      bytes += chunk.length
      if (bytes <= outputBytesMax) chunks.push(chunk)
      else if (!cutShort) cut()
    }
    const exit = await running.exited
    const stdout = Buffer.concat(chunks).toString('utf8')
    return { stdout, stderr: await running.lastWords(), exit, cutShort }
  } finally {
    clearTimeout(timer)
  }
}

/** A running process that we have started. */
export class RunningCommand implements AsyncDisposable {
  readonly pid: number
  readonly stdout: Readable
  readonly stdin: Writable | undefined
  /** What it writes to its fourth descriptor, if that is a pipe. */
  readonly fourth: Readable | undefined
  readonly exited: Promise<Exit>
  #child: ChildProcess
  readonly #tree: ProcessTree | undefined
  #exit: Exit | undefined
  #stderrTail = ''

  constructor(child: ChildProcess, tree?: ProcessTree) {
    this.#tree = tree
    this.#child = child
    this.pid = child.pid ?? 0
    this.stdout = child.stdout as Readable
    this.stdin = child.stdin ?? undefined
    this.fourth = (child.stdio[3] as Readable | null | undefined) ?? undefined
    // Writing to a process that has ended is no error: `exited` tells that it has.
    this.stdin?.on('error', () => {})
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.#stderrTail = (this.#stderrTail + text).slice(-STDERR_TAIL_CHARS)
    })
    this.exited = new Promise((resolve) => {
      child.once('exit', async (code, signal) => {
        const atNs = Number(process.hrtime.bigint())
        if (tree !== undefined) await tree.close()
        this.#exit = { code: code ?? undefined, signal: signal ?? undefined, atNs }
        resolve(this.#exit)
      })
    })
  }

  get exit(): Exit | undefined {
    return this.#exit
  }

  /** The last of what the process wrote to stderr. */
  get stderrTail(): string {
    return this.#stderrTail
  }

  /**
   * The same of a process that has ended, as soon as all that it wrote is read. What it has left running may go on
   * writing; after a moment nobody listens to that any more, or it would keep this process.
   */
  async lastWords(): Promise<string> {
    const pipes = [this.stdout, this.#child.stderr].filter((pipe) => pipe !== null)
    const closing = pipes.filter(({ closed }) => !closed).map((pipe) => once(pipe, 'close'))
    const { promise: isLate, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, LAST_WORDS_MS_MAX)
    await Promise.race([Promise.all(closing), isLate])
    clearTimeout(timer)
    for (const pipe of pipes) pipe.destroy()
    return this.#stderrTail
  }

  /** stdout, line by line. The process has to wait when its lines are not read. */
  lines(): AsyncGenerator<string, void> {
    return linesOf(this.stdout)
  }

  /** The server that the program hands over with `process.send`; rejects when it ends without that. */
  async server(): Promise<Server> {
    const handedOver = new Promise<Server>((resolve) => {
      this.#child.once('message', (_, server) => resolve(server as Server))
    })
    const ended = this.exited.then(() => {
      throw new Error(`the process did not open a socket: ${this.stderrTail}`)
    })
    return Promise.race([handedOver, ended])
  }

  /** Returns whether there still was a process to signal. */
  signal(signal: NodeJS.Signals): boolean {
    if (this.#exit !== undefined) return false
    if (this.#tree === undefined) return this.#child.kill(signal)
    this.#tree.signal(signal)
    return true
  }

  /** SIGTERM, and SIGKILL if that is not enough. Resolves when the process is gone. */
  async stop(graceMs = 2000): Promise<Exit> {
    this.signal('SIGTERM')
    return this.endWithin(graceMs)
  }

  /** Waits for the process to end by itself, and kills it after `graceMs`. */
  async endWithin(graceMs: number): Promise<Exit> {
    return endWithin(this, graceMs)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#exit === undefined) await this.stop()
  }
}

/** Waits for a process to end by itself, wherever it runs, and kills it after `graceMs`. */
export async function endWithin(
  process: Pick<RunningCommand, 'signal' | 'exited'>,
  graceMs: number,
): Promise<Exit> {
  const timer = setTimeout(() => process.signal('SIGKILL'), graceMs)
  try {
    return await process.exited
  } finally {
    clearTimeout(timer)
  }
}

/** Splits a stream into lines; one that never ends is cut into pieces instead of filling memory. */
async function* linesOf(stream: Readable): AsyncGenerator<string, void> {
  const decoder = new StringDecoder('utf8')
  let rest = ''
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    // What is there already is not looked through again.
    const lines = decoder.write(chunk).split('\n')
    lines[0] = rest + lines[0]
    rest = lines.pop() ?? ''
    yield* lines
    if (rest.length > LINE_CHARS_MAX) {
      yield rest
      rest = ''
    }
  }
  rest += decoder.end()
  if (rest !== '') yield rest
}

function startFailure(file: string, error: Error, install: string | undefined): UserError {
  const code = systemCode(error)
  if (code === 'ENOENT' || code === 'EACCES') {
    const reason = code === 'ENOENT' ? 'is not installed' : 'cannot be executed (permission denied)'
    const suggestion = install ?? `Check that ${file} is installed and on the PATH.`
    return new ToolUnavailableError(`${file} ${reason}`, { suggestion, cause: error })
  }
  return new UserError(`${file} could not be started: ${error.message}`, { cause: error })
}

const MARK = 'SWIMBENCH_STARTED_BY'
let markOfOurs: string | undefined
let guardInput: Socket | undefined

/** A process for the guard to kill, or a change to the folders that it removes. */
export type GuardMessage = ProcessInfo | { readonly folder: string; readonly exists: boolean }

/** Has the guard remove a folder if this process is killed. Call the result once the folder is gone. */
export function guardFolder(path: string): () => void {
  const folder = resolvePath(path)
  guarded()
  announceToGuard({ folder, exists: true })
  return () => announceToGuard({ folder, exists: false })
}

function announceToGuard(message: GuardMessage): void {
  guardInput?.write(`${JSON.stringify(message)}\n`)
}

/**
 * What a process has in its environment that is to end with this one. The first time, it starts the guard; only
 * Linux shows it the environments of others, and elsewhere agents still end with their stdin.
 */
function guarded(): Readonly<Record<string, string>> {
  if (markOfOurs === undefined) {
    markOfOurs = randomUUID()
    if (process.platform === 'linux') startGuard(`${MARK}=${markOfOurs}`)
  }
  return { [MARK]: markOfOurs }
}

function startGuard(variable: string): void {
  const entry = fileURLToPath(new URL(`./guard${extname(import.meta.url)}`, import.meta.url))
  const guard = spawn(process.execPath, [entry, variable], {
    cwd: '/',
    // Options for this process are not for the guard, and whoever guards this process must not end the guard.
    env: { ...process.env, NODE_OPTIONS: undefined, [MARK]: undefined },
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  // Without it, what we start still ends when we tell it to.
  guard.on('error', () => {})
  guard.unref()
  guardInput = guard.stdin as Socket
  guardInput.on('error', () => {}).unref()
}

/** The file that would run as `name`, looked up along the PATH. */
export function findProgram(name: string): string | undefined {
  for (const folder of (process.env['PATH'] ?? '').split(delimiter)) {
    if (folder === '') continue
    try {
      accessSync(join(folder, name), constants.X_OK)
      return join(folder, name)
    } catch {
      // Not here; the next folder may have it.
    }
  }
  return undefined
}
