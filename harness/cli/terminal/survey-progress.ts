/** Shows a survey while it goes on, on stderr: a line for each run that is over, and the one under way below them. */

import { formatDuration, formatDurationShort } from '../../../analysis/figures/format.ts'
import { healthyDeaths } from '../../../analysis/figures/repeated-runs.ts'
import type { BuildObserver } from '../../compare/building/build-steps.ts'
import type { SurveyObserver } from '../../compare/survey/perform-survey.ts'
import { maskCommand } from '../../machine/credentials.ts'
import type { SurveyPlan } from '../../records/store/survey-store.ts'
import type { LiveStream } from './live-line.ts'
import { type ProgressDisplay, progressDisplay, silentProgress } from './progress-display.ts'

export type SurveyDisplay = ProgressDisplay & BuildObserver & SurveyObserver

export const silentSurvey: SurveyDisplay = { ...silentProgress, ran() {} }

export function surveyProgress(
  stream: LiveStream,
  points: readonly Pick<SurveyPlan['points'][number], 'side' | 'settings'>[],
): SurveyDisplay {
  const display = progressDisplay(stream)
  const startedMs = performance.now()
  let here = 0
  let atOnce = 1
  return {
    ...display,
    // The phases of every run would bury what matters in a log file.
    progress: stream.isTTY === true ? (progress) => display.progress(progress) : () => {},
    ran({ point }, told, finished, planned) {
      here += 1
      // Parallel runs finish in waves, so the first to finish stands for its whole wave.
      if (typeof told !== 'string') atOnce = Math.max(atOnce, told.parallel?.clusters ?? 1)
      const leftS =
        ((performance.now() - startedMs) / Math.max(here, atOnce) / 1000) * (planned - finished)
      const { side = '', settings = {} } = points[point] ?? {}
      const what = [
        maskCommand(side),
        ...Object.entries(settings).map((pair) => pair.join(' ')),
      ].join(', ')
      const left = leftS > 0 ? `  ${formatDurationShort(Math.round(leftS))} left` : ''
      display.note(`${finished} of ${planned}  ${what}${foundIn(told)}${left}`)
    },
  }
}

/** What failure detection came to in a run. */
function foundIn(told: Parameters<SurveyObserver['ran']>[1]): string {
  if (typeof told === 'string') return `: ${told}`
  const known = told.detection.flatMap(({ allDeadS }) => allDeadS ?? [])
  const longest =
    known.length === 0 ? '' : `, full detection within ${formatDuration(Math.max(...known))}`
  const deaths = healthyDeaths(told)
  const wrong = deaths === null ? '' : `, ${deaths} healthy declared dead`
  return `: ${known.length} of ${told.detection.length} crashes${longest}${wrong}`
}
