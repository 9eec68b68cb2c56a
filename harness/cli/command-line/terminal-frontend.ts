/** Connects a job to the terminal: progress on stderr, Ctrl-C, and the live page of --ui. */
import type { LivePage, LivePageOptions } from '../../run/live/live-page.ts'
import type { DisplayFlags, Frontend, Points } from '../jobs/frontend.ts'
import type { BlocksDisplay } from '../terminal/blocks-progress.ts'
import {
  type ProgressDisplay,
  progressDisplay,
  silentProgress,
} from '../terminal/progress-display.ts'
import type { SimulationDisplay } from '../terminal/simulation-progress.ts'
import type { SurveyDisplay } from '../terminal/survey-progress.ts'
import { listenForInterruption } from './interruption.ts'
import { openLivePage } from './live-page.ts'

type Display = { note(text: string): void; close(): void }

export class TerminalFrontend implements Frontend, AsyncDisposable {
  page: LivePage | undefined
  #display: Display
  readonly #interruption = listenForInterruption(() =>
    this.note('Stopping; the results so far are kept. Press Ctrl-C again to exit immediately.'),
  )
  readonly signal = this.#interruption.signal

  /** `log` prints notes until the job opens a display. */
  constructor(log: (text: string) => void) {
    this.#display = { note: log, close() {} }
  }

  note(text: string): void {
    this.#display.note(text)
  }

  runDisplay({ quiet }: DisplayFlags): ProgressDisplay {
    return this.#use(quiet ? silentProgress : progressDisplay(process.stderr))
  }

  async blocksDisplay({ quiet }: DisplayFlags): Promise<BlocksDisplay> {
    const { blocksProgress, silentBlocks } = await import('../terminal/blocks-progress.ts')
    return this.#use(quiet ? silentBlocks : blocksProgress(process.stderr))
  }

  async sweepDisplay({ quiet }: DisplayFlags, points: Points): Promise<SurveyDisplay> {
    const { silentSurvey, surveyProgress } = await import('../terminal/survey-progress.ts')
    return this.#use(quiet ? silentSurvey : surveyProgress(process.stderr, points))
  }

  async simulationDisplay({ quiet }: DisplayFlags, points: Points): Promise<SimulationDisplay> {
    const { silentSimulation, simulationProgress } = await import(
      '../terminal/simulation-progress.ts'
    )
    const display = quiet ? silentSimulation : simulationProgress(process.stderr, points)
    return this.#use({ ...display, close: () => display[Symbol.dispose]() })
  }

  async livePage(
    flags: DisplayFlags,
    options: Omit<LivePageOptions, 'at'>,
  ): Promise<LivePage | undefined> {
    this.page = await openLivePage(flags, options, (text) => this.note(text))
    return this.page
  }

  /** Clears the progress lines, so that a report or an error can follow. */
  closeDisplay(): void {
    this.#display.close()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    using _interruption = this.#interruption
    await this.page?.[Symbol.asyncDispose]()
  }

  #use<D extends Display>(display: D): D {
    this.#display = display
    return display
  }
}
