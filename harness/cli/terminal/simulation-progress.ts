/**
 * What simulated runs come to so far, and how many are finished, in lines of a terminal that are redrawn; nothing where
 * nobody redraws them. So the answer is there after the first runs, and the others make it surer.
 */

import { formatDurationShort, plural } from '../../../analysis/figures/format.ts'
import type { SurveyPoint } from '../../../analysis/figures/survey.ts'
import type { RunRecord } from '../../../analysis/records/run-record.ts'
import type { Block } from '../../../analysis/reports/document.ts'
import { surveyFigures } from '../../../analysis/reports/survey-document.ts'
import type { AdviceObserver } from '../../compare/advising/advise.ts'
import { withoutDetails } from '../../records/store/survey-store.ts'
import { LiveLine, type LiveStream } from './live-line.ts'
import { progressBar } from './progress-bar.ts'
import { renderDocument } from './render-document.ts'
import { joinFitting, widthOf } from './text.ts'

export type SimulationDisplay = AdviceObserver & Disposable
type Point = Pick<SurveyPoint, 'side' | 'settings'>

/** Figures change no faster than somebody can read them, and take this share of the time at most. */
const FIGURES_EVERY_MS = 1000
const FIGURES_SHARE_MAX = 0.05

export const silentSimulation: SimulationDisplay = {
  ran() {},
  note() {},
  [Symbol.dispose]() {},
}

/** `points`: those whose figures are shown; none where they are found on the way. */
export function simulationProgress(
  stream: LiveStream,
  points: readonly Point[],
): SimulationDisplay {
  const live = new LiveLine(stream)
  const startedMs = performance.now()
  const runs = { here: 0, finished: 0, planned: 0 }
  const draw = () =>
    live.redraw((paint, columns, screenRows) => {
      const { here, finished, planned } = runs
      const leftS = ((performance.now() - startedMs) / here / 1000) * (planned - finished)
      const left = leftS > 0 ? `about ${formatDurationShort(Math.ceil(leftS))} left` : ''
      const count = `${finished} of ${plural(planned, 'run')}`
      const line = joinFitting([count, left, progressBar(finished, planned, paint)], '  ', columns)
      const { blocks } = figures
      const told = { command: 'simulate', title: '', about: [], blocks } as const
      const all = ['', ...renderDocument(told, { columns, paint }).split('\n'), '', line]
      // Lines that the terminal breaks could not be taken away again.
      const fits = all.length < screenRows && all.every((one) => widthOf(one) <= columns)
      return blocks.length > 0 && fits ? all.join('\n') : line
    })
  const figures = new FiguresSoFar(live.isRedrawn ? points : [], draw)
  return {
    had: (point, record) => figures.add(point, record),
    ran({ seed, point }, told, finished, planned) {
      Object.assign(runs, { here: runs.here + 1, finished, planned })
      if (typeof told === 'string') live.note(`seed ${seed}: ${told}`)
      else figures.add(point, told)
      draw()
    },
    note: (text) => live.note(text),
    [Symbol.dispose]() {
      figures[Symbol.dispose]()
      live.close()
    },
  }
}

class FiguresSoFar implements Disposable {
  blocks: readonly Block[] = []
  readonly #points: readonly (Point & { readonly records: RunRecord[] })[]
  readonly #changed: () => void
  #dueMs = Number.NEGATIVE_INFINITY
  #timer: NodeJS.Timeout | undefined

  /** `changed`: they were worked out again some time after a run was added. */
  constructor(points: readonly Point[], changed: () => void) {
    this.#points = points.map((point) => ({ ...point, records: [] }))
    this.#changed = changed
  }

  add(point: number, record: RunRecord): void {
    const of = this.#points[point]
    if (of === undefined) return
    of.records.push(withoutDetails(record))
    if (this.#timer !== undefined) return
    const leftMs = this.#dueMs - performance.now()
    if (leftMs <= 0) this.#workOut()
    else this.#timer = setTimeout(() => this.#catchUp(), leftMs).unref()
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #catchUp(): void {
    this.#timer = undefined
    this.#workOut()
    this.#changed()
  }

  #workOut(): void {
    const begunMs = performance.now()
    this.blocks = surveyFigures(this.#points)
    const endedMs = performance.now()
    const pauseMs = (endedMs - begunMs) / FIGURES_SHARE_MAX
    this.#dueMs = endedMs + Math.max(FIGURES_EVERY_MS, pauseMs)
  }
}
