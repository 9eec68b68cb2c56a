/**
 * Chooses the wording that reports a death, among all that name the victim after its crash. A wrong choice gives a wrong
 * detection time in every later run, so in doubt none is chosen.
 */
import { canCombine, WORDS } from '../draft-patterns.ts'
import type { FailedControl, Wording } from './death-controls.ts'
import { MEANINGS } from './line-meaning.ts'
import type { TrialLog } from './trial-log.ts'

/** Why a wording was not chosen. `../death-check.ts` has a sentence for each. */
export type Objection =
  | FailedControl
  | 'suspicion'
  | 'symptom'
  | 'premature'
  | 'still-contacted'
  | 'immediate'
  | 'unconfirmed'
  | 'ambiguous'
  | 'cleanup'
  | 'one-survivor'
  | 'earlier'
  | 'simultaneous'
  | 'later'

export type Rival = Wording & { readonly objection: Objection }

/**
 * What supports the chosen wording besides the controls. `packets`: the survivors stopped sending at it. `explicit`: it
 * states a death, and nothing speaks against it. `words`: it is only the best worded, so the user has to check it.
 */
export type Basis = 'packets' | 'explicit' | 'words'

export type DeathChoice = {
  /** Several, if survivors word it differently, such as when gossip tells them. Empty if nothing was proved. */
  readonly chosen: readonly Wording[]
  /** The other wordings, the earliest first. */
  readonly rivals: readonly Rival[]
  readonly basis: Basis | undefined
}

/** A closed socket is noticed within this time, without any failure detection. */
const IMMEDIATE_MS = 250
const SIMULTANEOUS_MS = 100
/** Packets are counted twice a second, and the last probe may still time out afterwards. */
const CONTACT_SLACK_MS = 1500
/** A probe or an update that was under way at a death may still cause a line about a suspicion. */
export const STALE_SUSPICION_MS = 3000
const QUIET_MS_MIN = 3000
/** Gossip about a death may go to the dead member too, for about this long. */
const LAST_GOSSIP_MS = 2000

/** `witnessCount` survivors are known to have had the victim as a peer. */
export function chooseDead(
  log: TrialLog,
  wordings: readonly Wording[],
  witnessCount: number,
): DeathChoice {
  const objections = new Map(wordings.map((one) => [one, objectionTo(log, one, wordings)]))
  const ranked = wordings
    .filter((one) => objections.get(one) === undefined)
    .sort((a, b) => compareWordings(log, a, b))
  const best = withOtherSurvivors(ranked)
  // A run would report a missed crash for every survivor that stays silent. A star has only one that can tell.
  const isShared = survivorsOf(best).length > 1 || witnessCount === 1
  const chosen = isShared && !isContested(log, ranked) ? best : []
  const rivals = wordings
    .filter((one) => !chosen.includes(one))
    .map((one) => ({ ...one, objection: objections.get(one) ?? relationTo(chosen[0], one) }))
  return {
    chosen,
    rivals: rivals.sort((a, b) => a.delayMs - b.delayMs),
    basis: chosen[0] && basisOf(log, chosen[0], wordings),
  }
}

/** Whether a line passed the experiment, and lost only by its words or the packets. The user may know better. */
export function mayBeDeath({ failedControl, objection }: Rival): boolean {
  const otherEvents: readonly Objection[] = ['suspicion', 'symptom', 'immediate', 'simultaneous']
  return failedControl === undefined && !otherEvents.includes(objection)
}

function basisOf(log: TrialLog, chosen: Wording, all: readonly Wording[]): Basis {
  if (endsContact(log, chosen)) return 'packets'
  const isExplicit =
    chosen.meaning === 'dead' || (chosen.meaning === 'failed' && followsSuspicion(chosen, all))
  const isAlternative = (one: Wording): boolean =>
    one.failedControl === undefined &&
    !['suspicion', 'symptom'].includes(one.meaning) &&
    !areSimultaneous(one, chosen) &&
    (endsContact(log, one) || (one.meaning === 'failed' && precedes(one, chosen)))
  return isExplicit && !all.some(isAlternative) ? 'explicit' : 'words'
}

/** If the program has another line for its suspicion, this one is not that. Only the first survivor may log it. */
export function followsSuspicion({ delayMs }: Wording, all: readonly Wording[]): boolean {
  return all.some((one) => one.meaning === 'suspicion' && one.delayMs < delayMs - SIMULTANEOUS_MS)
}

/**
 * Whether another wording may as well be the death as the best one, which the packets do not favour: a later one that is
 * just as explicit, or a removal long before it.
 */
function isContested(log: TrialLog, [best, ...others]: readonly Wording[]): boolean {
  if (best === undefined || endsContact(log, best)) return false
  const isEarlyRemoval = (one: Wording): boolean =>
    one.meaning === 'removed' &&
    one.delaysMs.size > 1 &&
    best.delayMs > lastDelayMs(one) + QUIET_MS_MIN
  if (others.some(isEarlyRemoval)) return true
  return others.some(
    (one) =>
      one.meaning === best.meaning &&
      one.delayMs > lastDelayMs(best) + QUIET_MS_MIN &&
      (endsContact(log, one) || (one.delaysMs.size > 1 && precedes(best, one))),
  )
}

export function survivorsOf(wordings: readonly Wording[]): string[] {
  return [...new Set(wordings.flatMap(({ delaysMs }) => [...delaysMs.keys()]))]
}

/** The time from the crash to the last survivor's line. */
export function lastDelayMs({ delaysMs }: Wording): number {
  return Math.max(...delaysMs.values())
}

/**
 * When the survivors gave up sending to the victim, as the earliest and latest time after the crash. Undefined if they
 * still send, or if their packets were not seen.
 */
export function endOfContact(
  log: TrialLog,
): { readonly fromMs: number; readonly toMs: number } | undefined {
  const { contactsAtMs, crashedAtMs } = log
  const lastAtMs = contactsAtMs.at(-1)
  if (lastAtMs === undefined) return undefined
  const gapMs = Math.max(
    ...contactsAtMs.map((atMs, at) => atMs - (contactsAtMs[at - 1] ?? crashedAtMs)),
  )
  const quietMs = Math.min(log.nowMs, log.restartedAtMs) - lastAtMs
  if (quietMs < Math.max(QUIET_MS_MIN, 2 * gapMs)) return undefined
  const lastMs = lastAtMs - crashedAtMs
  return { fromMs: lastMs - CONTACT_SLACK_MS, toMs: lastMs + gapMs + CONTACT_SLACK_MS }
}

/** Whether the survivors stopped sending to the victim when they logged this. Many programs go on after a death. */
export function endsContact(log: TrialLog, wording: Wording): boolean {
  const end = endOfContact(log)
  return end !== undefined && lastDelayMs(wording) >= end.fromMs && wording.delayMs <= end.toMs
}

/** The less explicit a wording is, the more evidence it needs. */
function objectionTo(
  log: TrialLog,
  wording: Wording,
  all: readonly Wording[],
): Objection | undefined {
  const { failedControl, meaning, delayMs } = wording
  const isConfirmed = endsContact(log, wording)
  // A program with fast timers or without suspicion really does declare a paused member dead.
  const mayBeFast =
    meaning === 'dead' || (isConfirmed && (meaning === 'failed' || meaning === 'removed'))
  if (meaning === 'suspicion' && failedControl !== 'healthy') return meaning
  if (failedControl !== undefined && !(failedControl === 'pause' && mayBeFast)) return failedControl
  if (meaning === 'symptom') return meaning
  if (!isConfirmed && isPremature(wording, all)) return 'premature'
  if (!isConfirmed && followsUnusableDeath(wording, all)) return 'cleanup'
  if (meaning !== 'unclear' && followsSilentEnd(log, wording, all)) return 'cleanup'
  if (meaning === 'dead')
    return !isConfirmed && followsFailure(log, wording, all) ? 'cleanup' : undefined
  if (delayMs < IMMEDIATE_MS && !isConfirmed) return 'immediate'
  if (meaning !== 'unclear' && precedesEnd(log, wording, all)) return 'still-contacted'
  if (meaning === 'failed') return undefined
  if (isCleanup(log, wording, all)) return 'cleanup'
  if (meaning === 'removed') return undefined
  if (!isConfirmed) return 'unconfirmed'
  // This may be a death and then a cleanup, or the suspicion of a program that sends nothing to suspects and then a death.
  const hasSequel = all.some((one) => one.failedControl === undefined && precedes(wording, one))
  return hasSequel ? 'ambiguous' : undefined
}

/** Whether the survivors went on sending after this line, and gave up at a later step. It may then be their suspicion. */
function precedesEnd(log: TrialLog, wording: Wording, all: readonly Wording[]): boolean {
  const end = endOfContact(log)
  if (end === undefined || endsContact(log, wording) || followsSuspicion(wording, all)) return false
  const isLaterStep = (one: Wording): boolean =>
    one.failedControl === undefined &&
    one.meaning !== 'symptom' &&
    precedes(wording, one) &&
    endsContact(log, one)
  return lastDelayMs(wording) + LAST_GOSSIP_MS < end.fromMs || all.some(isLaterStep)
}

/**
 * Whether the survivors gave up sending long before this line, which may have been their unlogged death. A refused
 * connection right after the crash explains such an end too, and so does a line of that time, such as a suspicion.
 */
function followsSilentEnd(log: TrialLog, wording: Wording, all: readonly Wording[]): boolean {
  const end = endOfContact(log)
  if (end === undefined || end.fromMs <= 0 || wording.delayMs <= end.toMs) return false
  return !all.some(
    (one) =>
      (one.meaning === 'suspicion' || one.failedControl === undefined) && endsContact(log, one),
  )
}

/**
 * Lines that are logged together report one event. If one of them stands as a death, rejecting the other could leave only
 * the wording of the survivors that were told by gossip, and lose the first detection.
 */
function isPremature(wording: Wording, all: readonly Wording[]): boolean {
  const vouches = (one: Wording): boolean =>
    one.meaning === 'dead' &&
    one.failedControl === undefined &&
    one.delaysMs.size > 1 &&
    areSimultaneous(one, wording) &&
    !isStillSuspected(one, all)
  return isStillSuspected(wording, all) && !all.some(vouches)
}

/** An application may write a suspect off while its failure detector still waits for it. */
function isStillSuspected({ delaysMs }: Wording, all: readonly Wording[]): boolean {
  const suspicions = all.filter(
    ({ meaning, line }) => meaning === 'suspicion' || WORDS.suspect.test(line),
  )
  const doubters = [...delaysMs].filter(([survivor, delayMs]) =>
    suspicions.some(
      ({ finalDelaysMs }) => (finalDelaysMs.get(survivor) ?? 0) > delayMs + STALE_SUSPICION_MS,
    ),
  )
  return 2 * doubters.length > delaysMs.size
}

/** A repeated or buffered line gives no exact time, but still shows that the death had been declared by then. */
function followsUnusableDeath(wording: Wording, all: readonly Wording[]): boolean {
  const isUnusable = ({ failedControl }: Wording): boolean =>
    failedControl === 'repeated' || failedControl === 'buffered'
  return all.some((one) => one.meaning === 'dead' && isUnusable(one) && precedes(one, wording))
}

/** Some programs give a peer up as "failed" or "removed", and call it "dead" only when they forget it. */
function followsFailure(log: TrialLog, wording: Wording, all: readonly Wording[]): boolean {
  return all.some(
    (one) =>
      (one.meaning === 'failed' || one.meaning === 'removed') &&
      one.failedControl === undefined &&
      precedes(one, wording) &&
      endsContact(log, one),
  )
}

/** Whether the death seems to have come before this line, even if no usable line reports it. */
function isCleanup(log: TrialLog, wording: Wording, all: readonly Wording[]): boolean {
  const earlier = all.filter((one) => precedes(one, wording))
  const statesDeath = ({ meaning, failedControl }: Wording): boolean =>
    (meaning === 'dead' || meaning === 'failed') && failedControl !== 'healthy'
  if (earlier.some(statesDeath)) return true
  const isAfterContact = wording.delayMs > (endOfContact(log)?.toMs ?? Infinity)
  // Some programs send nothing to a suspect.
  return (
    isAfterContact && !earlier.some((one) => one.meaning === 'suspicion' && endsContact(log, one))
  )
}

function vagueness({ meaning }: Wording): number {
  return MEANINGS.indexOf(meaning)
}

function compareWordings(log: TrialLog, a: Wording, b: Wording): number {
  const failsPause = ({ failedControl }: Wording): number => Number(failedControl === 'pause')
  const isBacked = (one: Wording): number => Number(one.meaning === 'dead' || endsContact(log, one))
  return (
    vagueness(a) - vagueness(b) ||
    failsPause(a) - failsPause(b) ||
    isBacked(b) - isBacked(a) ||
    a.delayMs - b.delayMs
  )
}

/**
 * The best wording, and those that add survivors. Among lines that are logged together, the most widespread is taken, and
 * then the last. A line about the cause, such as a timeout, precedes the change of state, and is missing whenever gossip
 * is the cause.
 */
function withOtherSurvivors(ranked: readonly Wording[]): Wording[] {
  const [best] = ranked
  if (best === undefined) return []
  const [first = best] = ranked
    .filter((one) => areSimultaneous(one, best))
    .sort(
      (a, b) =>
        b.delaysMs.size - a.delaysMs.size || vagueness(a) - vagueness(b) || b.delayMs - a.delayMs,
    )
  const chosen = [first]
  for (const one of ranked) {
    const addsSurvivor = survivorsOf([...chosen, one]).length > survivorsOf(chosen).length
    // Gossip may bring the update back to the member that detected the death, so an equally explicit line may be later.
    const isSameEvent =
      !precedes(one, first) && (one.meaning === first.meaning || !precedes(first, one))
    const fits =
      one.example.id === first.example.id && canCombine(one.example, first.example, 'dead')
    if (addsSurvivor && isSameEvent && fits) chosen.push(one)
  }
  return chosen
}

/** For each survivor that logged both: how much later it logged the second. */
function gapsMs(first: Wording, second: Wording): number[] {
  return [...first.delaysMs].flatMap(([survivor, firstMs]) => {
    const secondMs = second.delaysMs.get(survivor)
    return secondMs === undefined ? [] : [secondMs - firstMs]
  })
}

function precedes(first: Wording, second: Wording): boolean {
  const gaps = gapsMs(first, second)
  return gaps.length > 0 && gaps.every((gapMs) => gapMs > SIMULTANEOUS_MS)
}

export function areSimultaneous(one: Wording, other: Wording): boolean {
  const gaps = gapsMs(one, other)
  return gaps.length > 0 && gaps.every((gapMs) => Math.abs(gapMs) <= SIMULTANEOUS_MS)
}

function relationTo(chosen: Wording | undefined, rival: Wording): Objection {
  if (chosen === undefined) return rival.delaysMs.size === 1 ? 'one-survivor' : 'ambiguous'
  if (areSimultaneous(chosen, rival)) return 'simultaneous'
  return rival.delayMs < chosen.delayMs ? 'earlier' : 'later'
}
