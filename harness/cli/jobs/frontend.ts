/** What a job needs from its caller, which is either the terminal or a program using the library. */
import type { SurveyPlan } from '../../records/store/survey-store.ts'
import type { LivePage, LivePageOptions } from '../../run/live/live-page.ts'
import type { BlocksDisplay } from '../terminal/blocks-progress.ts'
import type { ProgressDisplay } from '../terminal/progress-display.ts'
import type { SimulationDisplay } from '../terminal/simulation-progress.ts'
import type { SurveyDisplay } from '../terminal/survey-progress.ts'

export type DisplayFlags = {
  readonly quiet: boolean
  readonly ui: boolean
  readonly 'ui-at'?: LivePageOptions['at']
}

export type Points = readonly Pick<SurveyPlan['points'][number], 'side' | 'settings'>[]

/** The frontend closes the displays and the page that it opens. */
export interface Frontend {
  readonly signal: AbortSignal
  note(text: string): void
  runDisplay(flags: DisplayFlags): ProgressDisplay
  blocksDisplay(flags: DisplayFlags): Promise<BlocksDisplay>
  sweepDisplay(flags: DisplayFlags, points: Points): Promise<SurveyDisplay>
  simulationDisplay(flags: DisplayFlags, points: Points): Promise<SimulationDisplay>
  livePage(flags: DisplayFlags, options: Omit<LivePageOptions, 'at'>): Promise<LivePage | undefined>
}
