/** Has this program run on a host, and brings it there first when the host has never had it. */
import { createReadStream } from 'node:fs'
import { join } from 'node:path'
import type { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type RunningCommand, startCommand } from '../../machine/command.ts'
import { UserError } from '../../machine/errors.ts'
import { temporaryFolder } from '../../machine/files/temporary-folder.ts'
import { Host } from './host.ts'
import { requireSamePlatform } from './host-platform.ts'
import { MISSING, RUN, UNPACK } from './host-scripts.ts'
import type { Launcher } from './launchers/launcher.ts'
import { GREETING } from './messages.ts'
import { ownProgram, type PackedProgram } from './own-program.ts'

const REACH_MS_MAX = 30_000
const BRING_MS_MAX = 600_000

/** What a host said first, and what it goes on to say. */
type Greeted = {
  readonly command: RunningCommand
  readonly lines: AsyncGenerator<string>
  readonly said: string
}

export class HostReacher implements AsyncDisposable {
  readonly #launcher: Launcher
  readonly #signal: AbortSignal
  readonly #program = ownProgram()
  readonly #stack = new AsyncDisposableStack()
  /** By digest: each is packed once, however many hosts need it. */
  readonly #archives = new Map<string, Promise<string>>()
  /** When the first host has this program that had not. */
  #first: Promise<void> | undefined

  /** With the signal, whatever is being reached is given up. */
  constructor(launcher: Launcher, signal: AbortSignal) {
    this.#launcher = launcher
    this.#signal = signal
  }

  /** Resolves when this program runs there, and our clocks are in step. */
  async reach(name: string): Promise<Host> {
    let greeted = await this.#run(name)
    if (greeted.said.startsWith(MISSING)) {
      requireSamePlatform(name, greeted.said.slice(MISSING.length + 1))
      greeted = await this.#bringOwn(name)
    }
    const { command, lines, said } = greeted
    try {
      if (said === GREETING) {
        return await this.#within(REACH_MS_MAX, command, () => Host.open(name, command, lines))
      }
    } catch (error) {
      await command.stop()
      this.#signal.throwIfAborted()
      throw error
    }
    await command.stop()
    this.#signal.throwIfAborted()
    const words = command.stderrTail.trim() || said
    throw new UserError(`host ${name} cannot be reached: ${words || 'no output'}`, {
      suggestion:
        'Check that you can run a command on this host without a password or host key prompt.',
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  /** Puts it where hosts look for programs. */
  async bring(host: string, program: PackedProgram): Promise<void> {
    const { digest } = program
    const packed = this.#archives.get(digest) ?? this.#pack(program)
    this.#archives.set(digest, packed)
    const archive = await packed
    const command = await this.#start(host, ['sh', '-c', UNPACK, 'sh', digest])
    command.stdout.resume()
    const { code } = await this.#within(BRING_MS_MAX, command, async () => {
      const stdin = command.stdin as Writable
      // When the other side gives up, its words say why.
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

  /** One host gets it first: others may have the same home, and find it there. */
  async #bringOwn(name: string): Promise<Greeted> {
    if (this.#first === undefined) {
      this.#first = this.bring(name, this.#program)
      await this.#first
      return this.#run(name)
    }
    await this.#first.catch(() => {})
    const greeted = await this.#run(name)
    if (!greeted.said.startsWith(MISSING)) return greeted
    await this.bring(name, this.#program)
    return this.#run(name)
  }

  /** Starts this program there, and waits for its greeting, or for the word that it is missing. */
  async #run(host: string): Promise<Greeted> {
    const { digest, runner } = this.#program
    const command = await this.#start(host, ['sh', '-c', RUN, 'sh', digest, runner])
    const lines = command.lines()
    const said = await this.#within(REACH_MS_MAX, command, async () => {
      // Some hosts greet whoever logs in.
      for (let last = ''; ; ) {
        const { value, done } = await lines.next()
        if (done === true) return last
        last = value
        if (last === GREETING || last.startsWith(MISSING)) return last
      }
    })
    return { command, lines, said }
  }

  /** When it takes too long, or somebody interrupts, the command ends, and whatever waits for it. */
  async #within<T>(ms: number, command: RunningCommand, work: () => Promise<T>): Promise<T> {
    const giveUp = () => void command.signal('SIGKILL')
    const timer = setTimeout(giveUp, ms)
    this.#signal.addEventListener('abort', giveUp)
    if (this.#signal.aborted) giveUp()
    try {
      return await work()
    } finally {
      clearTimeout(timer)
      this.#signal.removeEventListener('abort', giveUp)
    }
  }

  async #pack(program: PackedProgram): Promise<string> {
    const { path } = this.#stack.use(await temporaryFolder())
    const archive = join(path, 'swimbench.tar.gz')
    await program.pack(archive)
    return archive
  }

  #start(host: string, program: readonly string[]): Promise<RunningCommand> {
    const { file, args } = this.#launcher.start(host, program)
    return startCommand(file, args, { stdin: 'pipe', bound: true })
  }
}
