/**
 * Shows a run while it goes on, on stderr: one line redrawn in place on a terminal, plain lines at
 * phase changes and every few seconds elsewhere.
 */
import type { Text } from '../../../analysis/reports/document.ts'
import type { RunObserver, RunProgress } from '../../run/run-options.ts'
import { LiveLine, type LiveStream } from './live-line.ts'
import { plain } from './paint.ts'
import { paintText } from './paint-text.ts'
import { progressLine } from './progress-line.ts'
import { truncate } from './text.ts'

const PLAIN_LINE_EVERY_MS = 5000

export type ProgressDisplay = RunObserver & {
  note(text: Text): void
  /** Shows `text` in place of the progress of a run; nothing takes it away. */
  busy(text: string | undefined): void
  /** Takes the redrawn line away. Nothing is shown after this. */
  close(): void
}

export const silentProgress: ProgressDisplay = {
  progress() {},
  busy() {},
  note() {},
  close() {},
}

export function progressDisplay(stream: LiveStream): ProgressDisplay {
  const live = new LiveLine(stream)
  let last: RunProgress | undefined
  return {
    progress(progress) {
      live.redraw((paint, columns) => progressLine(progress, paint, columns))
      const waitedMs = progress.elapsedMs - (last?.elapsedMs ?? 0)
      if (progress.phase === last?.phase && waitedMs < PLAIN_LINE_EVERY_MS) return
      last = progress
      if (!live.isRedrawn) live.note(progressLine(progress, plain))
    },
    // Elsewhere, notes tell when it begins and when it is over.
    busy: (text = '') => live.redraw((_, columns) => truncate(paintText(text, plain), columns)),
    note: (text) => live.note(text),
    close: () => live.close(),
  }
}
