/** Shows the progress stream of an experiment on stderr: a line per step, and on a terminal a redrawn status below. */

import type { Block, Text } from '../../../analysis/documents/document.ts'
import { plural } from '../../../analysis/formatting/format.ts'
import {
  type ExperimentObserver,
  type Position,
  roughly,
} from '../../measurements/experiment/progress.ts'
import { LiveLine, type LiveStream } from './live-line.ts'
import { columnsOf, plain } from './paint.ts'
import { paintText } from './paint-text.ts'
import { progressBar, progressLine } from './progress-display.ts'
import { renderDocument } from './render-document.ts'
import { joinFitting, truncate, widthOf } from './text.ts'

/** Where the status is not redrawn, it is printed after this long without output. */
const SILENCE_MS_MAX = 15_000
/** Interim metrics are redrawn no faster than they can be read, and take at most this share of the time. */
const METRICS_EVERY_MS = 1000
const METRICS_SHARE_MAX = 0.05

export function experimentProgress(stream: LiveStream): ExperimentObserver & { close(): void } {
  const live = new LiveLine(stream)
  let heading: string | undefined
  let printedAtMs = performance.now()
  let interim = { blocks: [] as readonly Block[], dueMs: 0 }
  const note = (text: Text): void => {
    // In a log, a heading after every note would outnumber the rows.
    if (live.isRedrawn) heading = undefined
    printedAtMs = performance.now()
    live.note(text)
  }
  const noteRow = (table: { readonly heading: string; readonly row: Text }): void => {
    if (heading !== table.heading) note({ text: table.heading, look: 'quiet' })
    note(table.row)
    heading = table.heading
  }
  const refreshInterim = (figures: () => readonly Block[]): void => {
    const nowMs = performance.now()
    if (nowMs < interim.dueMs) return
    const blocks = figures()
    const pauseMs = (performance.now() - nowMs) / METRICS_SHARE_MAX
    interim = { blocks, dueMs: nowMs + Math.max(METRICS_EVERY_MS, pauseMs) }
  }
  return {
    note,
    close: () => live.close(),
    progress: (progress) => live.redraw((paint, columns) => progressLine(progress, paint, columns)),
    busy(text = '') {
      live.redraw((_, columns) => truncate(paintText(text, plain), columns))
      if (!live.isRedrawn && text && performance.now() - printedAtMs > SILENCE_MS_MAX) note(text)
    },
    // A step leaves a table's row or a note on the screen. If it has neither, it only updates the status.
    step({ line: lasting, figures, ...position }) {
      if (typeof lasting === 'function') return noteRow(lasting(columnsOf(stream)))
      if (lasting !== undefined) return note(lasting)
      if (!live.isRedrawn) return
      if (figures !== undefined) refreshInterim(figures)
      drawStatus(live, position, interim.blocks)
    },
  }
}

function drawStatus(live: LiveLine, position: Position, blocks: readonly Block[]): void {
  const { finished, planned, leftMs } = position
  live.redraw((paint, columns, screenRows) => {
    const count = `${finished} of ${plural(planned, 'run')}`
    const timeLeftText = leftMs > 0 ? `about ${roughly(Math.max(1000, leftMs))} left` : ''
    const bar = joinFitting(
      [count, timeLeftText, progressBar(finished, planned, paint)],
      '  ',
      columns,
    )
    const document = { command: 'simulate', title: '', about: [], blocks } as const
    const statusLines = ['', ...renderDocument(document, { columns, paint }).split('\n'), '', bar]
    // Lines that the terminal wraps could not be erased again.
    const fits =
      statusLines.length < screenRows && statusLines.every((one) => widthOf(one) <= columns)
    return blocks.length > 0 && fits ? statusLines.join('\n') : bar
  })
}
