/** How long the victim has to stay down before the log can be judged. */
import {
  endOfContact,
  endsContact,
  followsSuspicion,
  lastDelayMs,
  STALE_SUSPICION_MS,
} from './choose-dead.ts'
import type { Choice } from './choose-examples.ts'
import type { TrialLog } from './trial-log.ts'

/** The time that memberlist needs to declare a member dead when few others confirm the suspicion. */
const DETECTION_MS = 30_000
/** For a program that has logged a suspicion and still sends to the suspect, and so has a slower failure detector. */
const SUSPICION_MS = 90_000
/** A program that logs no peer has this long in all until the restart, but never less than the minimum after the crash. */
const SILENT = { totalMs: 52_000, outageMsMin: 15_000 }
/** Added to twice a line's delay. A line that leaves room for doubt waits longer for a more explicit one. */
const GRACE_MS = { certain: 2000, afterContact: 5000, doubtful: 12_000 }

/** Twice a line's delay shows whether it repeats, and what follows it. `spentMs` is the time that passed before the crash. */
export function outageMs(
  log: TrialLog,
  { death, detectedBy, examples }: Choice,
  spentMs: number,
): number {
  const [chosen] = death.chosen
  if (chosen !== undefined) {
    // A program may call a suspect "failed" and send it nothing, so its real death may be still to come.
    const isFinal =
      chosen.meaning === 'removed' ||
      (chosen.meaning === 'failed' && followsSuspicion(chosen, death.rivals))
    const isExplicit = chosen.meaning === 'dead' || (isFinal && endsContact(log, chosen))
    const isCertain = isExplicit && detectedBy.length === log.members.length - 1
    const watchedMs = Math.max(2 * chosen.delayMs, lastDelayMs(chosen) + STALE_SUSPICION_MS)
    return watchedMs + (isCertain ? GRACE_MS.certain : GRACE_MS.doubtful)
  }
  const isSuspected = death.rivals.some(({ objection }) => objection === 'suspicion')
  const end = endOfContact(log)
  if (isSuspected) return end === undefined ? SUSPICION_MS : Math.max(DETECTION_MS, end.toMs)
  const isSilent = examples.alive === undefined && death.rivals.length === 0
  const limitMs = isSilent ? Math.max(SILENT.outageMsMin, SILENT.totalMs - spentMs) : DETECTION_MS
  // A program may stop sending at the first refused connection, long before it declares a death.
  const afterContactMs =
    end === undefined
      ? Infinity
      : Math.max(SILENT.outageMsMin, end.fromMs + end.toMs + GRACE_MS.afterContact)
  return Math.min(DETECTION_MS, limitMs, afterContactMs)
}
