/** Recognizes output that a program holds back. A run times a line by its arrival, so such a line would be late. */
import { burstOf, type LogLine, type TrialLog } from './trial-log.ts'

/** Slightly below the smallest usual buffer, 4 KiB, because the line at its end arrives with the next one. */
const BLOCK_CHARS = 3800
const CLOCK = /^.{0,40}?(?<![\d:])\d\d:(\d\d):(\d\d)(?:[.,](\d+))?(?!\d)/
const HOUR_MS = 3_600_000
/** A clock in whole seconds accounts for one second. */
const LAG_MS_MAX = 2000
/** A verbose program can print a block's worth at once, but its timestamps are then closer than this. */
const BLOCK_SPAN_MS = 500

export function isHeldBack(log: TrialLog, line: LogLine): boolean {
  // Catching up after a stall takes less time than the stall did.
  const followsStall = log.stalls.some(
    ({ fromMs, toMs }) => line.atMs >= toMs && line.atMs - toMs < (toMs - fromMs) / 2,
  )
  if (followsStall) return false
  return isBlock(burstOf(log, line)) || lagsBehindItsClock(log, line)
}

function isBlock(burst: readonly LogLine[]): boolean {
  if (burst.reduce((sum, { text }) => sum + text.length + 1, 0) < BLOCK_CHARS) return false
  const [firstOffsetMs, ...offsetsMs] = burst.flatMap((line) => clockOffsetMs(line) ?? [])
  return firstOffsetMs === undefined || offsetsMs.some((ms) => firstOffsetMs - ms > BLOCK_SPAN_MS)
}

/** Whether another line took much less time to arrive, going by the timestamps in both. */
function lagsBehindItsClock({ lines }: TrialLog, line: LogLine): boolean {
  const ownOffsetMs = clockOffsetMs(line)
  if (ownOffsetMs === undefined) return false
  return lines.some((other) => {
    const differenceMs = ownOffsetMs - (clockOffsetMs(other) ?? ownOffsetMs)
    return differenceMs - HOUR_MS * Math.round(differenceMs / HOUR_MS) > LAG_MS_MAX
  })
}

/** The arrival time minus the line's own time within its hour. */
function clockOffsetMs({ text, atMs }: LogLine): number | undefined {
  const [, minutes, seconds, fraction = 0] = CLOCK.exec(text) ?? []
  if (minutes === undefined) return undefined
  return atMs - (Number(minutes) * 60 + Number(`${seconds}.${fraction}`)) * 1000
}
