/** Shows how much of a long input has been read. Short inputs show nothing. */
import { formatBytes } from '../../../analysis/figures/format.ts'
import type { LiveStream } from './live-line.ts'

type ReadingProgress = Disposable & {
  readonly update: (progress: { readonly bytes: number }) => void
}

const CLEAR_LINE = '\r\u001b[K'
const INTERVAL_MS = { terminal: 1000, log: 10_000 }

export function readingProgress(stream: LiveStream): ReadingProgress {
  const intervalMs = stream.isTTY ? INTERVAL_MS.terminal : INTERVAL_MS.log
  let dueMs = performance.now() + intervalMs
  let isShown = false
  return {
    update({ bytes }) {
      if (performance.now() < dueMs) return
      dueMs = performance.now() + intervalMs
      isShown = true
      const text = `Read ${formatBytes(bytes)}`
      stream.write(stream.isTTY ? CLEAR_LINE + text : `${text}\n`)
    },
    [Symbol.dispose]() {
      if (isShown && stream.isTTY) stream.write(CLEAR_LINE)
    },
  }
}
