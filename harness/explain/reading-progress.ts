/** Shows how much of a long input has been read. Short inputs show nothing. */
import { formatBytes, plural } from '../../analysis/formatting/format.ts'
import type { OnCollect } from './kubernetes/collect-pods.ts'

type ReadingProgress = Disposable & {
  readonly update: (progress: { readonly bytes: number }) => void
  readonly collected: OnCollect
}

const CLEAR_LINE = '\r\u001b[K'
const INTERVAL_MS = { terminal: 1000, log: 10_000 }

export function readingProgress(
  stream: NodeJS.WritableStream & { readonly isTTY?: boolean },
): ReadingProgress {
  const intervalMs = stream.isTTY ? INTERVAL_MS.terminal : INTERVAL_MS.log
  let dueMs = performance.now() + intervalMs
  let isShown = false
  const show = (text: string, isDue = performance.now() >= dueMs): void => {
    if (!isDue) return
    dueMs = performance.now() + intervalMs
    isShown = true
    stream.write(stream.isTTY ? CLEAR_LINE + text : `${text}\n`)
  }
  return {
    update: ({ bytes }) => show(`Read ${formatBytes(bytes)}`),
    collected({ done, total, bytes }) {
      if (done === 0) show(`Collecting ${plural(total, 'log')} with kubectl`, true)
      else show(`Collected ${done} of ${plural(total, 'log')}, ${formatBytes(bytes)}`)
    },
    [Symbol.dispose]() {
      if (isShown && stream.isTTY) stream.write(CLEAR_LINE)
    },
  }
}
