/**
 * The only file that starts processes. Arguments are passed as a list, never through a shell. Every process can be
 * stopped: first with SIGTERM, then with SIGKILL if that takes too long. `guard.ts` kills any that remain when this
 * process ends, even by SIGKILL.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { accessSync, constants, existsSync } from 'node:fs'
import type { Server, Socket } from 'node:net'
import { delimiter, extname, join, resolve as resolvePath } from 'node:path'
import type { Readable, Writable } from 'node:stream'
import { StringDecoder } from 'node:string_decoder'
import { fileURLToPath } from 'node:url'
import type { MemoryStop } from '../../analysis/records/member-exit.ts'
import { confinedAt } from './confinement/confinement.ts'
import { systemCode, ToolUnavailableError, UserError } from './errors.ts'
import { withoutRepositoryVariables } from './git-variables.ts'
import { type EndGuarding, type MemoryRole, memoryGuard } from './memory/guard-memory.ts'
import type { ProcessInfo } from './process-info.ts'
import { ProcessTree, TREE_MARKER } from './process-tree.ts'
import {
  handOverRootFiles,
  mergeRootFiles,
  type RootFiles,
  rootFilesOf,
} from './sudo/root-files.ts'
import { type Launch, launchAs, type RunsAs } from './sudo/runs-as.ts'
import { sudoUser } from './sudo/sudo-user.ts'
import { inViewAt, onDisk, viewAround } from './views/view.ts'
import { onlyOnce } from './wait.ts'

export type CommandOptions = {
  /** If it is in the checkout of a side, the program is confined, and runs in the side's view. */
  readonly cwd?: string
  /** Added to this process's environment. */
  readonly environment?: Readonly<Record<string, string>>
  readonly stdin?: 'pipe' | 'ignore'
  /** Starts the program in its own session, so that Ctrl-C in the terminal does not reach it; the harness stops it. */
  readonly bound?: boolean
  /** Signals reach all of the program's descendants, and it counts as exited once they are gone. Implies `bound`. */
  readonly wholeTree?: boolean
  /** The program is killed before memory runs out, and its exit then has `memory`. */
  readonly memoryRole?: MemoryRole
  /** The program may outlive this process, as a browser does, so the guard does not kill it. */
  readonly outlives?: boolean
  /** The number of further pipes for output, from descriptor 3 on. */
  readonly pipes?: number
  /** An IPC channel, over which the program can pass a socket. */
  readonly ipc?: boolean
  /** Whose program it is under sudo. Default: ours, with the user's id and the privileges that instruments need. */
  readonly runsAs?: RunsAs | undefined
  /** Installation advice, shown when the program is missing. */
  readonly install?: string
}

/** How a process ended. Exactly one of `code` and `signal` is defined. */
export type Exit = {
  readonly code: number | undefined
  readonly signal: NodeJS.Signals | undefined
  /** When the exit was noticed, on CLOCK_MONOTONIC. */
  readonly atNs: number
  /** Set if it was killed for lack of memory. */
  readonly memory?: MemoryStop
  /** Set if it exited with code 0 while processes that it had started were still running, as a daemon does. */
  readonly hasForked?: true
}

export type CommandResult = {
  readonly stdout: string
  readonly stderr: string
  readonly exit: Exit
  /** The program was stopped because it took too long, or wrote more than allowed. */
  readonly cutShort: boolean
}

const STDERR_TAIL_CHARS = 64 * 1024
const PIPE_DRAIN_MS_MAX = 500
const UNREAD_INPUT_BYTES_MAX = 4 * 1024 * 1024
const LINE_CHARS_MAX = 16 * 1024 * 1024
/** The exit code of a shell whose child got SIGKILL. */
const CHILD_KILLED_EXIT_CODE = 137

type SpawnWrapper = <T>(start: () => T) => T
const NO_WRAPPER: SpawnWrapper = (start) => start()
let wrapSpawn = NO_WRAPPER

/** Wraps every later spawn in `next`, to control what children inherit. Returns a function that removes the wrapper. */
export function wrapSpawns(next: SpawnWrapper): () => void {
  wrapSpawn = next
  return () => {
    wrapSpawn = NO_WRAPPER
  }
}

/** Starts a program. Its stdout must be read through `lines`, or it will block when the pipe is full. */
export async function startCommand(
  file: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<RunningCommand> {
  const guardVariable = options.outlives ? { [GUARD_VARIABLE]: undefined } : guardEnvironment()
  const treeMarker = options.wholeTree ? randomUUID() : undefined
  // An invalid memory limit must be refused before there is a process.
  const memory = options.memoryRole && { role: options.memoryRole, guard: memoryGuard() }
  const asGiven = { words: [file, ...args], variables: options.environment ?? {} }
  const confined = confinedAt(options.cwd, asGiven, options.runsAs)
  const launch = launchOf(confined.words, options)
  const own = { words: launch.words, variables: { ...launch.variables, ...confined.variables } }
  const inView = inViewAt(options.cwd, own)
  const { words, variables } = inView ?? own
  const child = wrapSpawn(() =>
    spawn(words[0] ?? file, words.slice(1), {
      ...(options.cwd === undefined || inView ? {} : { cwd: options.cwd }),
      env: {
        ...withoutRepositoryVariables(process.env),
        ...variables,
        ...guardVariable,
        ...(treeMarker && { [TREE_MARKER]: treeMarker }),
      },
      detached: options.bound === true || options.wholeTree === true,
      stdio: [
        options.stdin ?? 'ignore',
        'pipe',
        'pipe',
        ...Array<'pipe'>(options.pipes ?? 0).fill('pipe'),
        ...(options.ipc ? (['ipc'] as const) : []),
      ],
    }),
  )
  const tree =
    treeMarker && child.pid ? new ProcessTree(child.pid, treeMarker, announceToGuard) : undefined
  const kill = (): void => void running.signal('SIGKILL')
  const endGuarding = child.pid ? memory?.guard.add(child.pid, memory.role, kill) : undefined
  const running = new RunningCommand(child, tree, endGuarding)
  await new Promise<void>((resolve, reject) => {
    child.once('spawn', resolve)
    child.once('error', (error) => reject(startFailure(file, error, options.install)))
  })
  return running
}

let rootFiles: RootFiles | undefined

/** Under sudo, gives the program its identity. */
function launchOf(words: readonly string[], options: CommandOptions): Launch {
  const { runsAs, cwd } = options
  const user = sudoUser()
  // A missing program must fail to start, and not look like a program that has failed.
  if (user === undefined || runsAs === undefined || isMissing(words[0] ?? '', options))
    return { words, variables: {}, isRoot: false }
  const launch = launchAs(runsAs, user, words)
  if (launch.isRoot) {
    if (rootFiles === undefined) process.once('exit', handOverFilesOfRoot)
    const files = rootFilesOf(user, runsAs !== 'root', cwd)
    rootFiles = mergeRootFiles(rootFiles, files)
    announceToGuard({ rootFiles: files })
  }
  return launch
}

function isMissing(file: string, { cwd = '.', environment }: CommandOptions): boolean {
  const path = environment?.['PATH'] ?? process.env['PATH'] ?? ''
  const folders = file.includes('/') ? [''] : path.split(delimiter)
  return !folders.some((folder) =>
    existsSync(onDisk(resolvePath(cwd, folder, file), viewAround(cwd))),
  )
}

/** Gives the user what programs have made as root. The guard does that if this process is killed. */
function handOverFilesOfRoot(): void {
  const user = sudoUser()
  if (user !== undefined && rootFiles !== undefined) handOverRootFiles(rootFiles, user)
}

/** Runs a program until it exits, and returns its output. A non-zero exit code is a result, not an error. */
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
  const stopEarly = () => {
    cutShort = true
    void running.stop(500)
  }
  using _timer = setTimeout(stopEarly, options.timeoutMs ?? 60_000)
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of running.stdout as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes <= outputBytesMax) chunks.push(chunk)
    else if (!cutShort) stopEarly()
  }
  const exit = await running.exited
  const stdout = Buffer.concat(chunks).toString('utf8')
  return { stdout, stderr: await running.lastWords(), exit, cutShort }
}

/** A running process that we have started. */
export class RunningCommand implements AsyncDisposable {
  readonly pid: number
  readonly stdout: Readable
  readonly stdin: Writable | undefined
  /** The program's output on its further pipes. */
  readonly pipes: readonly Readable[]
  readonly exited: Promise<Exit>
  #child: ChildProcess
  readonly #tree: ProcessTree | undefined
  #hasSentKill = false
  exit: Exit | undefined
  /** The end of the process's stderr. */
  stderrTail = ''
  /** The text on stdout after the last line feed, as far as `lines` has read. */
  unfinishedLine = ''

  constructor(child: ChildProcess, tree?: ProcessTree, endGuarding?: EndGuarding) {
    this.#tree = tree
    this.#child = child
    this.pid = child.pid ?? 0
    this.stdout = child.stdout as Readable
    this.stdin = child.stdin ?? undefined
    this.pipes = child.stdio.slice(3) as Readable[]
    // Writing to a process that has ended is not an error. `exited` reports the exit.
    this.stdin?.on('error', () => {})
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.stderrTail = (this.stderrTail + text).slice(-STDERR_TAIL_CHARS)
    })
    this.exited = new Promise((resolve) => {
      child.once('exit', async (code, signal) => {
        const atNs = Number(process.hrtime.bigint())
        const hasForked = code === 0 && tree?.hasOutlivedRoot() === true
        if (tree !== undefined) await tree.close()
        const wasKilled = signal === 'SIGKILL' || code === CHILD_KILLED_EXIT_CODE
        const memory = endGuarding?.(wasKilled && !this.#hasSentKill)
        this.exit = {
          code: code ?? undefined,
          signal: signal ?? undefined,
          atNs,
          ...(memory && { memory }),
          ...(hasForked && { hasForked }),
        }
        resolve(this.exit)
      })
    })
  }

  /**
   * The end of stderr of a process that has exited, once all its output has been read. Processes that it left behind may
   * hold the pipes open, so they are closed after a short wait; otherwise they would keep this process alive.
   */
  async lastWords(): Promise<string> {
    const pipes = [this.stdout, this.#child.stderr].filter((pipe) => pipe !== null)
    const closing = pipes.filter(({ closed }) => !closed).map((pipe) => once(pipe, 'close'))
    const { promise: drainTimeout, resolve } = Promise.withResolvers<void>()
    using _timer = setTimeout(resolve, PIPE_DRAIN_MS_MAX)
    await Promise.race([Promise.all(closing), drainTimeout])
    for (const pipe of pipes) pipe.destroy()
    return this.stderrTail
  }

  /** Writes to stdin without waiting. Drops the text and returns false if much earlier input is still unread. */
  write(text: string): boolean {
    if (this.stdin === undefined || this.stdin.writableLength > UNREAD_INPUT_BYTES_MAX) return false
    this.stdin.write(text)
    return true
  }

  /** stdout, line by line. The process blocks if its lines are not read. */
  lines(): AsyncGenerator<string, void> {
    return linesOf(this.stdout, this)
  }

  /** Passes on each line of stderr, starting with what `stderrTail` already has. An overlong line loses its end. */
  readStderr(listener: (line: string) => void): void {
    let partialLine = ''
    const take = (text: string): void => {
      const lines = (partialLine + text).split(/\r?\n/)
      partialLine = (lines.pop() ?? '').slice(0, STDERR_TAIL_CHARS)
      for (const line of lines) listener(line)
    }
    const flush = (): void => take(partialLine === '' ? '' : '\n')
    take(this.stderrTail)
    if (this.#child.stderr?.closed) flush()
    else this.#child.stderr?.on('data', take).once('close', flush)
  }

  /** The server that the program passes with `process.send`. Rejects if the program exits without sending one. */
  async server(): Promise<Server> {
    const receivedServer = new Promise<Server>((resolve) => {
      this.#child.once('message', (_, server) => resolve(server as Server))
    })
    const ended = this.exited.then(() => {
      throw new Error(`the process did not open a socket: ${this.stderrTail}`)
    })
    return Promise.race([receivedServer, ended])
  }

  /** Returns whether there still was a process to signal. */
  signal(signal: NodeJS.Signals): boolean {
    if (this.exit !== undefined) return false
    if (signal === 'SIGKILL') this.#hasSentKill = true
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
    if (this.exit === undefined) await this.stop()
  }
}

/** The last few lines of a process's stderr, as one line for an error message. */
export function stderrSummary({ stderrTail }: Pick<RunningCommand, 'stderrTail'>): string {
  return stderrTail.trim().split('\n').slice(-3).join('; ')
}

/** Waits for a process to end by itself, wherever it runs, and kills it after `graceMs`. */
export async function endWithin(
  process: Pick<RunningCommand, 'signal' | 'exited'>,
  graceMs: number,
): Promise<Exit> {
  using _timer = setTimeout(() => process.signal('SIGKILL'), graceMs)
  return await process.exited
}

/** Splits a stream into lines. An overlong line is yielded in pieces, so that it cannot exhaust memory. */
async function* linesOf(
  stream: Readable,
  rest: { unfinishedLine: string },
): AsyncGenerator<string, void> {
  const decoder = new StringDecoder('utf8')
  let partialLine = ''
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    // Only the new chunk is split, so that the buffered text is not scanned again.
    const lines = decoder.write(chunk).split('\n')
    lines[0] = partialLine + lines[0]
    partialLine = lines.pop() ?? ''
    rest.unfinishedLine = partialLine
    for (const line of lines) yield line
    if (partialLine.length > LINE_CHARS_MAX) {
      yield partialLine
      partialLine = ''
    }
  }
  partialLine += decoder.end()
  if (partialLine !== '') yield partialLine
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

const GUARD_VARIABLE = 'SWIMBENCH_STARTED_BY'
let guardId: string | undefined
let guardInput: Socket | undefined
/** Closed once the guard is ready, or has failed to start. */
let guardOutput: Socket | undefined

/** A process for the guard to kill, a change to the folders that it removes, or files that it gives to the user. */
export type GuardMessage =
  | ProcessInfo
  | { readonly folder: string; readonly exists: boolean }
  | { readonly rootFiles: RootFiles }

/** Has the guard remove a folder if this process is killed. Call the result once the folder is gone. */
export function guardFolder(path: string): () => void {
  const folder = resolvePath(path)
  guardEnvironment()
  announceToGuard({ folder, exists: true })
  return () => announceToGuard({ folder, exists: false })
}

/**
 * Resolves when the guard can act. On a busy machine it takes seconds to start, and until then a signal that is sent to
 * all processes ends it too.
 */
export const untilGuarded: () => Promise<void> = onlyOnce(async () => {
  guardEnvironment()
  if (guardOutput?.closed === false) await once(guardOutput.ref(), 'close').catch(() => {})
})

function announceToGuard(message: GuardMessage): void {
  guardInput?.write(`${JSON.stringify(message)}\n`)
}

/**
 * The environment variable that marks a child to be killed with this process. The first call starts the guard. Without
 * /proc it cannot read environments, and kills only the members that were announced to it. Windows has not even `ps`.
 */
function guardEnvironment(): Readonly<Record<string, string>> {
  if (guardId === undefined) {
    guardId = randomUUID()
    if (process.platform !== 'win32') startGuard(`${GUARD_VARIABLE}=${guardId}`)
  }
  return { [GUARD_VARIABLE]: guardId }
}

function startGuard(variable: string): void {
  const entry = fileURLToPath(new URL(`./guard${extname(import.meta.url)}`, import.meta.url))
  const guard = spawn(process.execPath, [entry, variable], {
    cwd: '/',
    // The guard must not inherit this process's Node options, or be killed by a guard of this process's parent.
    env: { ...process.env, NODE_OPTIONS: undefined, [GUARD_VARIABLE]: undefined },
    detached: true,
    stdio: ['pipe', 'pipe', 'ignore'],
  })
  // If the guard cannot start, children can still be stopped normally.
  guard.on('error', () => {})
  guard.unref()
  const output = guard.stdout as Socket
  output
    .on('error', () => {})
    .once('data', () => output.destroy())
    .unref()
  guardOutput = output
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
