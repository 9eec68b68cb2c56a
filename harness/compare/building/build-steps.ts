/** Runs the programs that make a build, one after the other, and keeps what they say for the log. */
import { delimiter, dirname } from 'node:path'
import { type RunningCommand, startCommand } from '../../machine/command.ts'
import { UnmeasurableError } from './unmeasurable-error.ts'

const LAST_LINES = 12
const LOG_CHARS_MAX = 1024 * 1024
const STOP_GRACE_MS = 5000
const TICK_MS = 200

/** Who is told of a build. */
export interface BuildObserver {
  note(text: string): void
  /** What goes on right now, told again and again as long as it does; nothing when it is over. */
  busy?(text: string | undefined): void
}

export class BuildSteps {
  readonly #tree: string
  readonly #logPath: string
  readonly #signal: AbortSignal
  readonly #observer: BuildObserver
  #log = ''

  constructor(tree: string, logPath: string, signal: AbortSignal, observer: BuildObserver) {
    this.#observer = observer
    this.#tree = tree
    this.#logPath = logPath
    this.#signal = signal
  }

  get log(): string {
    return this.#log
  }

  /**
   * Runs a program in the checkout. `doing` is told while it runs, and `failure` begins the error message if it
   * does not succeed.
   */
  async run(
    { doing, failure }: { readonly doing: string; readonly failure: string },
    file: string,
    args: readonly string[],
    cwd = this.#tree,
  ): Promise<void> {
    this.#signal.throwIfAborted()
    this.#write(`$ ${file} ${args.join(' ')}\n`)
    await using step = await startCommand(file, args, {
      cwd,
      environment: {
        // npm runs scripts with the Node that the agents will run on.
        PATH: [dirname(process.execPath), process.env['PATH']].join(delimiter),
      },
      ...(file === 'npm' && { install: 'Building commits requires npm, which comes with Node.' }),
    })
    const stop = () => void step.stop(STOP_GRACE_MS)
    this.#signal.addEventListener('abort', stop)
    const beganAtMs = performance.now()
    const tick = () => {
      const seconds = Math.floor((performance.now() - beganAtMs) / 1000)
      this.#observer.busy?.(`${doing}  ${seconds}s`)
    }
    const ticking = setInterval(tick, TICK_MS)
    try {
      const said = await this.#listen(step)
      this.#signal.throwIfAborted()
      const exit = await step.exited
      if (exit.code === 0) return
      const how = exit.signal === undefined ? `exit code ${exit.code}` : exit.signal
      const last = said.trimEnd().split('\n').slice(-LAST_LINES).join('\n')
      throw new UnmeasurableError(`${failure} (${how})\n${last}`, {
        suggestion: `The full build log is in ${this.#logPath}`,
      })
    } finally {
      clearInterval(ticking)
      this.#observer.busy?.(undefined)
      this.#signal.removeEventListener('abort', stop)
    }
  }

  /** What the program says: stdout, then the end of stderr. What it leaves running is not waited for. */
  async #listen(step: RunningCommand): Promise<string> {
    let said = ''
    step.stdout.setEncoding('utf8').on('data', (text: string) => {
      said = (said + text).slice(-LOG_CHARS_MAX)
    })
    await step.exited
    const lastWords = await step.lastWords()
    said += lastWords
    this.#write(said)
    return said
  }

  #write(text: string): void {
    this.#log = (this.#log + text).slice(-LOG_CHARS_MAX)
  }
}
