/**
 * Shows the progress of a run or capture on stderr: one line redrawn in place on a terminal, and elsewhere plain lines
 * at phase changes.
 */

import type { Text } from '../../../analysis/documents/document.ts'
import { formatDuration, plural } from '../../../analysis/formatting/format.ts'
import { timedNouns } from '../../../analysis/metrics/latency/rtt-assumptions.ts'
import type { CaptureObserver, CapturePhase } from '../../capture/capture-progress.ts'
import { writeDuration } from '../../machine/duration.ts'
import type { RunObserver, RunProgress } from '../../run/run-options.ts'
import { LiveLine, type LiveStream } from './live-line.ts'
import { type Paint, plain } from './paint.ts'
import { paintText } from './paint-text.ts'
import { joinFitting, truncate } from './text.ts'

const PLAIN_LINE_EVERY_MS = 5000

export type ProgressDisplay = RunObserver & {
  note(text: Text): void
  /** Shows `text` in place of the progress of a run. Undefined erases it. */
  busy(text: string | undefined): void
  /** Erases the status line. Nothing is shown after this. */
  close(): void
}

export const silentProgress = { progress() {}, busy() {}, note() {}, step() {}, close() {} }

export function progressDisplay(stream: LiveStream): ProgressDisplay {
  const live = new LiveLine(stream)
  let lastLogged: RunProgress | undefined
  return {
    progress(progress) {
      live.redraw((paint, columns) => progressLine(progress, paint, columns))
      const waitedMs = progress.elapsedMs - (lastLogged?.elapsedMs ?? 0)
      // A phase that begins again counts its time from zero.
      const isSamePhase = progress.phase === lastLogged?.phase && waitedMs >= 0
      if (isSamePhase && waitedMs < PLAIN_LINE_EVERY_MS) return
      lastLogged = progress
      if (!live.isRedrawn) live.note(progressLine(progress, plain))
    },
    // Without a terminal this prints nothing, because notes report the start and the end of the task.
    busy: (text = '') => live.redraw((_, columns) => truncate(paintText(text, plain), columns)),
    note: (text) => live.note(text),
    close: () => live.close(),
  }
}

/** Without a terminal, it prints one line per phase. */
export function captureProgress(
  stream: LiveStream,
): CaptureObserver & Pick<ProgressDisplay, 'note' | 'close'> {
  const live = new LiveLine(stream)
  let lastPhase: string | undefined
  return {
    progress(progress) {
      const { phase, plannedMs } = progress
      live.redraw((paint, columns) => captureLine(progress, paint, columns))
      if (!live.isRedrawn && phase !== lastPhase) {
        live.note(`${phase}${plannedMs === undefined ? '' : ` for ${writeDuration(plannedMs)}`}`)
      }
      lastPhase = phase
    },
    note: (text) => live.note(text),
    close: () => live.close(),
  }
}

function captureLine(
  { phase, elapsedMs, plannedMs }: CapturePhase,
  paint: Paint,
  columns: number,
): string {
  const elapsed = `${(elapsedMs / 1000).toFixed(1)}s`
  const parts =
    plannedMs === undefined
      ? [elapsedMs > 0 ? elapsed : '']
      : [`${elapsed} of ${writeDuration(plannedMs)}`, progressBar(elapsedMs, plannedMs, paint)]
  return joinFitting([paint('bold', phase), ...parts], '  ', columns)
}

/** Formats the progress of a run. Without `columns`, the line is for a log: it has no width limit and no bar. */
export function progressLine(
  progress: RunProgress,
  paint: Paint,
  columns = Number.POSITIVE_INFINITY,
): string {
  const phase = progress.phase === 'bare-rtt' ? 'baseline RTT' : progress.phase.replace('-', ' ')
  const parts = [
    paint('bold', truncate(phase, columns)),
    elapsedText(progress),
    progress.detail ?? '',
    memberCountText(progress),
    progress.probes > 0 ? plural(progress.probes, timedNouns(progress).probe) : '',
    progress.rttP50Ms === undefined ? '' : `p50 ${formatDuration(progress.rttP50Ms / 1000)}`,
    progress.rttP99Ms === undefined ? '' : `p99 ${formatDuration(progress.rttP99Ms / 1000)}`,
    columns === Number.POSITIVE_INFINITY ? '' : phaseBar(progress, paint),
  ]
  return joinFitting(parts, '  ', columns)
}

/** For convergence, `plannedMs` is a deadline and not the expected duration, so it is not shown. */
function hasExpectedDuration({ phase, plannedMs }: RunProgress): boolean {
  return plannedMs !== undefined && plannedMs > 0 && phase !== 'converging'
}

function elapsedText(progress: RunProgress): string {
  const { elapsedMs, plannedMs = 0 } = progress
  // A phase can slightly overrun its planned time while it ends.
  const shownMs = hasExpectedDuration(progress) ? Math.min(elapsedMs, plannedMs) : elapsedMs
  const elapsed = `${(shownMs / 1000).toFixed(1)}s`
  return hasExpectedDuration(progress) ? `${elapsed} of ${writeDuration(plannedMs)}` : elapsed
}

function memberCountText(progress: RunProgress): string {
  const { phase, agents, agentsRunning, membersAlive } = progress
  // Python is traced in a cluster of its own.
  if (phase === 'bare-rtt' || (phase === 'tracing' && agentsRunning === 0)) return ''
  if (phase === 'starting') return `${agentsRunning}/${agents} started`
  const total = Math.max(agents, agentsRunning)
  return progress.omitsJoins
    ? `${agentsRunning}/${total} running`
    : `${membersAlive}/${total} alive`
}

function phaseBar(progress: RunProgress, paint: Paint): string {
  if (!hasExpectedDuration(progress)) return ''
  const { elapsedMs, plannedMs = 0 } = progress
  return progressBar(elapsedMs, plannedMs, paint)
}

const BAR_CELLS = 16

export function progressBar(elapsedMs: number, plannedMs: number, paint: Paint): string {
  const filled = Math.round(Math.min(1, elapsedMs / plannedMs) * BAR_CELLS)
  return paint('green', '━'.repeat(filled)) + paint('dim', '─'.repeat(BAR_CELLS - filled))
}
