/** Connects a library function to the terminal: progress on stderr, Ctrl-C, and the live page of --ui. */
import { plainText, type Text } from '../../../analysis/documents/document.ts'
import { maskSecrets } from '../../machine/credentials.ts'
import {
  INTERRUPTED_EXIT_CODE,
  interrupted,
  isInterruption,
  UserError,
} from '../../machine/errors.ts'
import { listenForInterruption } from '../../machine/interruption.ts'
import type { Context } from '../../measurements/experiment/engine.ts'
import type { Session } from '../../measurements/session.ts'
import type { LivePage, LivePageOptions } from '../../run/live/live-page.ts'
import type { RunObserver } from '../../run/run-options.ts'
import {
  type ProgressDisplay,
  progressDisplay,
  silentProgress,
} from '../terminal/progress-display.ts'

export type TerminalOptions = {
  readonly quiet?: boolean | undefined
  readonly ui?: boolean | undefined
  readonly uiAt?: LivePageOptions['at']
}

type Display = { note(text: Text): void; close(): void }

export class TerminalSession implements Session, AsyncDisposable {
  page: LivePage | undefined
  failOn: Session['failOn']
  onStored: Session['onStored']
  /** Answers the first Ctrl-C. */
  onInterruption = (): void =>
    this.note('Stopping; the results so far are kept. Press Ctrl-C again to exit immediately.')
  readonly isLive: boolean
  readonly #command: string
  readonly #options: TerminalOptions
  readonly #runDisplay: ProgressDisplay
  #display: Display
  readonly #interruption = listenForInterruption(() => this.onInterruption())
  readonly signal = this.#interruption.signal

  constructor(command: string, options: TerminalOptions) {
    this.#command = command
    this.#options = options
    this.isLive = options.ui === true
    this.#runDisplay = options.quiet ? silentProgress : progressDisplay(process.stderr)
    this.#display = this.#runDisplay
  }

  note(text: string): void {
    this.#display.note(text)
  }

  runObserver(): Promise<RunObserver> {
    return this.#attachDisplay(this.#runDisplay)
  }

  async experimentContext(): Promise<Context> {
    this.#interruption.discardsRuns()
    const { experimentProgress } = await import('../terminal/experiment-progress.ts')
    const display = this.#options.quiet ? silentProgress : experimentProgress(process.stderr)
    return { signal: this.signal, observer: await this.#attachDisplay(display) }
  }

  /** Waits for the command's work. Ctrl-C also ends the programs that it runs, so any failure after it is an interruption. */
  async conclude<Result>(work: Promise<Result>): Promise<Result> {
    try {
      return await work
    } catch (cause) {
      if (!this.signal.aborted || isInterruption(cause)) throw cause
      if (!(cause instanceof UserError)) throw interrupted('interrupted', cause)
      const { message, suggestion } = cause
      const exitCode = INTERRUPTED_EXIT_CODE
      throw new UserError(`interrupted: ${message}`, { suggestion, exitCode, cause })
    } finally {
      this.closeDisplay()
    }
  }

  /** Clears the progress lines, so that a report or an error can follow. */
  closeDisplay(): void {
    this.#display.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _interruption = this.#interruption
    await this.page?.[Symbol.asyncDispose]()
  }

  async #attachDisplay<Shown extends Display>(display: Shown): Promise<Shown> {
    this.#display = display
    const command = this.#command
    // A fault injected into one side would bias a comparison.
    const hasHands = command !== 'compare'
    const page = await openLivePage(this.#options, { command, hasHands }, (text) => this.note(text))
    this.page = page
    if (page === undefined) return display
    const note = (text: Text): void => {
      display.note(text)
      page.note(maskSecrets([text].flat().map(plainText).join('')))
    }
    return { ...display, spectator: page, note }
  }
}

/** Opens the live page and prints its address. Returns undefined without --ui. */
export async function openLivePage(
  { ui, uiAt }: TerminalOptions,
  options: Omit<LivePageOptions, 'at'>,
  note: (text: string) => void,
): Promise<LivePage | undefined> {
  if (!ui) return undefined
  const { LivePage } = await import('../../run/live/live-page.ts')
  const page = await LivePage.open({ ...options, at: uiAt }, note)
  note(`Live page${options.hasHands ? ' with fault injection' : ''}: ${page.address}`)
  return page
}
