/**
 * Tests one wording against what is known to have happened. A death is not logged in a healthy cluster, after a short
 * pause or at a restart. After a crash, a survivor logs it once, about the victim.
 */
import { type Example, type Examples, mentions } from '../draft-patterns.ts'
import { isHeldBack } from './buffering.ts'
import { type Meaning, meaningOf } from './line-meaning.ts'
import {
  beforeCrash,
  burstOf,
  fixedWords,
  isDuringOutage,
  type LogLine,
  pausedMemberOf,
  peersIn,
  type Report,
  replay,
  type TrialLog,
  victimOf,
} from './trial-log.ts'

/** `inseparable`: its pattern also matches lines that mean something else. */
export type FailedControl =
  'healthy' | 'table' | 'repeated' | 'restart' | 'buffered' | 'inseparable' | 'pause'

export type Wording = {
  readonly example: Example
  readonly meaning: Meaning
  /** Its first line after the crash, and that line's delay. */
  readonly line: string
  readonly delayMs: number
  /** By survivor: the time from the crash to its first such line. */
  readonly delaysMs: ReadonlyMap<string, number>
  /** The same for its last such line before the restart. */
  readonly finalDelaysMs: ReadonlyMap<string, number>
  readonly failedControl: FailedControl | undefined
}

/** One event may be logged twice at once, as by a library and by its application. */
const SAME_EVENT_MS = 50
/** A program may log each copy of an update that gossip brings, but those end soon. */
const GOSSIP_COPIES = { withinMs: 5000, quietMs: 2000 }
/** The rows of a list differ in a state. Beside "X failed", "Y pinged" is only the next step of the same timer. */
const ACTIVITY =
  /^(?:ping|pong|prob|n?ack|sen[dt]|rec(?:ei)?v|repl[iy]|answered|gossip|heartbeat|sync(?:ing)?$|check|contact|poll|quer|request|select|pick|timeout)/i

/**
 * `context` has the patterns that link ids to members. The usual short pattern is tried first, and then one of the whole
 * message. Undefined if a run could not tell whom the line is about.
 */
export function testWording(
  log: TrialLog,
  example: Example,
  context: Examples,
): Wording | undefined {
  const short = testPattern(log, example, context)
  if (short !== undefined && (short.failedControl === undefined || isWarning(short.meaning)))
    return short
  const whole = testPattern(log, { ...example, isWhole: true }, context)
  const isBetter = whole?.failedControl !== short?.failedControl || whole?.line !== short?.line
  return whole !== undefined && isBetter ? whole : short
}

function testPattern(log: TrialLog, example: Example, context: Examples): Wording | undefined {
  const reports = replay(log, { ...context, dead: example }).filter(({ state }) => state === 'dead')
  const ofCrash = reports.filter((one) => one.peer === victimOf(log) && isDuringOutage(log, one))
  const [first] = ofCrash
  if (first === undefined) return undefined
  const meaning = meaningOf(example.line)
  const bySurvivor = [...Map.groupBy(ofCrash, ({ member }) => member).values()]
  const firsts = bySurvivor.flatMap((lines) => lines.slice(0, 1))
  const controls: readonly (readonly [FailedControl, () => boolean])[] = [
    ['table', () => holdsForMost(firsts, (line) => isInTable(log, line))],
    ['healthy', () => accusesHealthyMembers(log, reports, meaning, first.atMs)],
    ['repeated', () => holdsForMost(bySurvivor, (lines) => isRepeated(log, lines, meaning))],
    ['restart', () => firsts.every(({ member }) => recursAtRestart(log, reports, member))],
    ['buffered', () => holdsForMost(firsts, (line) => isHeldBack(log, line))],
    [
      'inseparable',
      () => firsts.some(({ text }) => isWarning(meaningOf(text)) && !isWarning(meaning)),
    ],
    [
      'pause',
      () => reports.some((report) => report.atMs < first.atMs && followsPause(log, report)),
    ],
  ]
  return {
    example,
    meaning,
    line: first.text,
    delayMs: first.atMs - log.crashedAtMs,
    delaysMs: new Map(firsts.map(({ member, atMs }) => [member, atMs - log.crashedAtMs])),
    finalDelaysMs: new Map(ofCrash.map(({ member, atMs }) => [member, atMs - log.crashedAtMs])),
    failedControl: controls.find(([, fails]) => fails())?.[0],
  }
}

function isWarning(meaning: Meaning): boolean {
  return meaning === 'suspicion' || meaning === 'symptom'
}

function holdsForMost<Item>(items: readonly Item[], holds: (item: Item) => boolean): boolean {
  return 2 * items.filter(holds).length >= items.length
}

/** On a busy machine a program may well declare one healthy member dead. A wording that does so for several means something else. */
function accusesHealthyMembers(
  log: TrialLog,
  reports: readonly Report[],
  meaning: Meaning,
  firstAtMs: number,
): boolean {
  // False deaths in the wake of a real one are a fault of the program, which later runs should show.
  const endMs = meaning === 'dead' ? firstAtMs + SAME_EVENT_MS : log.restartedAtMs
  const accused = reports
    .filter((one) => one.atMs < endMs && !followsPause(log, one))
    .filter(({ peer, atMs }) => peer !== victimOf(log) || atMs < log.crashedAtMs)
    .map(({ peer }) => peer)
  const toleratedCount = meaning === 'dead' || meaning === 'failed' ? 1 : 0
  return accused.includes(victimOf(log)) || new Set(accused).size > toleratedCount
}

/** The paused member also misses its peers' acks, and its timers may outlast the pause. */
function followsPause(log: TrialLog, { member, peer, atMs }: Report): boolean {
  if (atMs < log.pausedAtMs || atMs >= log.restartedAtMs) return false
  if (atMs < log.crashedAtMs) return true
  return peer !== victimOf(log) && [member, peer].includes(pausedMemberOf(log))
}

function isRepeated(log: TrialLog, lines: readonly LogLine[], meaning: Meaning): boolean {
  const [firstAtMs = 0, lastAtMs = 0] = [lines[0]?.atMs, lines.at(-1)?.atMs]
  const spanMs = lastAtMs - firstAtMs
  if (spanMs <= SAME_EVENT_MS) return false
  const quietMs = Math.min(log.nowMs, log.restartedAtMs) - lastAtMs
  const hasEnded = quietMs > Math.max(GOSSIP_COPIES.quietMs, spanMs)
  return !(meaning === 'dead' && spanMs <= GOSSIP_COPIES.withinMs && hasEnded)
}

function recursAtRestart(log: TrialLog, reports: readonly Report[], survivor: string): boolean {
  return reports.some(
    ({ member, peer, atMs }) =>
      member === survivor && peer === victimOf(log) && atMs >= log.restartedAtMs,
  )
}

/**
 * A member list shows a death only when it is next printed, which may be so rarely that the trial sees it once. So it is
 * recognized by its form: the line lists all peers, has similar rows beside it, or was an empty list before the crash.
 */
function isInTable(log: TrialLog, line: LogLine): boolean {
  if (peersIn(log, line).length === log.members.length - 1) return true
  const words = fixedWords(line.text)
  const isRow = (other: LogLine): boolean => {
    if (mentions(other.text, victimOf(log)) || peersIn(log, other).length === 0) return false
    const otherWords = fixedWords(other.text)
    const differences = otherWords.filter((word, at) => word !== words[at])
    const isAlike = otherWords.length === words.length && differences.length === 1
    return isAlike && !ACTIVITY.test(differences.join())
  }
  if (burstOf(log, line).some(isRow)) return true
  const isEmptyList = ({ member, text }: LogLine): boolean =>
    member === line.member && fixedWords(text).join() === words.join()
  return (
    mentions(line.text, victimOf(log)) &&
    beforeCrash(log).some((other) => isEmptyList(other) && peersIn(log, other).length === 0)
  )
}
