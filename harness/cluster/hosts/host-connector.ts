/** Starts the runner on a host, and first installs swimbench there if this build is missing. */
import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type RunningCommand, startCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { onAbort } from '../../machine/wait.ts'
import { Host } from './host.ts'
import { requireSamePlatform } from './host-platform.ts'
import { MISSING, RUN, UNPACK } from './host-scripts.ts'
import type { Launcher } from './launchers/launcher.ts'
import { GREETING } from './messages.ts'
import { ownProgram, type PackedProgram } from './own-program.ts'

const CONNECT_MS_MAX = 30_000
const INSTALL_MS_MAX = 600_000

/** A started command, with its greeting (or its last line, if it sent none) and its further output. */
type StartedRunner = {
  readonly command: RunningCommand
  readonly lines: AsyncGenerator<string>
  readonly greeting: string
}

export class HostConnector implements AsyncDisposable {
  readonly #launcher: Launcher
  readonly #signal: AbortSignal
  readonly #program = ownProgram()
  readonly #stack = new AsyncDisposableStack()
  /** The paths of the archives, by digest. Each build is packed once, however many hosts need it. */
  readonly #archives = new Map<string, Promise<string>>()
  /** The installation on the first host that lacked this build. */
  #firstInstall: Promise<void> | undefined

  /** Aborting the signal cancels all pending connections. */
  constructor(launcher: Launcher, signal: AbortSignal) {
    this.#launcher = launcher
    this.#signal = signal
  }

  /** Resolves when the runner has started on the host and its clock offset is known. */
  async connect(name: string): Promise<Host> {
    let attempt = await this.#startRunner(name)
    if (attempt.greeting.startsWith(MISSING)) {
      requireSamePlatform(name, attempt.greeting.slice(MISSING.length + 1))
      attempt = await this.#installAndRun(name)
    }
    const { command, lines, greeting } = attempt
    try {
      if (greeting === GREETING) {
        return await this.#withTimeout(CONNECT_MS_MAX, command, () =>
          Host.open(name, command, lines),
        )
      }
    } catch (error) {
      await command.stop()
      this.#signal.throwIfAborted()
      throw error
    }
    await command.stop()
    this.#signal.throwIfAborted()
    const output = command.stderrTail.trim() || greeting
    throw new UserError(`host ${name} cannot be reached: ${output || 'no output'}`, {
      suggestion:
        'Check that you can run a command on this host without a password or host key prompt.',
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  /** Installs a build in the host's cache. */
  async install(host: string, program: PackedProgram): Promise<void> {
    const { digest } = program
    const packed = this.#archives.get(digest) ?? this.#pack(program)
    this.#archives.set(digest, packed)
    const archive = await packed
    const command = await this.#start(host, ['sh', '-c', UNPACK, 'sh', digest])
    command.stdout.resume()
    const { code } = await this.#withTimeout(INSTALL_MS_MAX, command, async () => {
      const stdin = command.stdin as Writable
      // If the remote command fails, its stderr gives the reason.
      await pipeline(createReadStream(archive), stdin).catch(() => {})
      return command.exited
    })
    this.#signal.throwIfAborted()
    if (code === 0) return
    throw new UserError(`could not install swimbench on ${host}: ${await command.lastWords()}`, {
      suggestion:
        'The host needs sh, tar, gzip, a C library recent enough for this Node version, and 300 MB free in ~/.cache (or XDG_CACHE_HOME).',
    })
  }

  /** Installs on one host first, because the others may share its home directory and need no copy. */
  async #installAndRun(name: string): Promise<StartedRunner> {
    if (this.#firstInstall === undefined) {
      this.#firstInstall = this.install(name, this.#program)
      await this.#firstInstall
      return this.#startRunner(name)
    }
    await this.#firstInstall.catch(() => {})
    const attempt = await this.#startRunner(name)
    if (!attempt.greeting.startsWith(MISSING)) return attempt
    await this.install(name, this.#program)
    return this.#startRunner(name)
  }

  /** Starts the runner, and waits for its greeting or for the message that swimbench is missing. */
  async #startRunner(host: string): Promise<StartedRunner> {
    const { digest, runner } = this.#program
    const command = await this.#start(host, ['sh', '-c', RUN, 'sh', digest, runner])
    const lines = command.lines()
    const greeting = await this.#withTimeout(CONNECT_MS_MAX, command, async () => {
      // Some hosts print a login banner first.
      for (let last = ''; ;) {
        const { value, done } = await lines.next()
        if (done === true) return last
        last = value
        if (last === GREETING || last.startsWith(MISSING)) return last
      }
    })
    return { command, lines, greeting }
  }

  /** Kills the command on timeout or interruption, which also ends the work that is waiting for it. */
  async #withTimeout<T>(ms: number, command: RunningCommand, work: () => Promise<T>): Promise<T> {
    const giveUp = () => void command.signal('SIGKILL')
    using _timer = setTimeout(giveUp, ms)
    using _abort = onAbort(this.#signal, giveUp)
    return await work()
  }

  async #pack(program: PackedProgram): Promise<string> {
    const { path } = this.#stack.use(await temporaryFolder())
    const archive = join(path, 'swimbench.tar.gz')
    await program.pack(archive)
    return archive
  }

  #start(host: string, program: readonly string[]): Promise<RunningCommand> {
    const { file, args } = this.#launcher.start(host, program)
    return startCommand(file, args, { stdin: 'pipe', bound: true, runsAs: 'root' })
  }
}
