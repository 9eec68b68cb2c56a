/**
 * Chooses the wordings that report a peer as alive. They must appear when a peer joins or returns, and never bring the
 * victim back while it is down.
 */
import {
  canCombine,
  type Example,
  type Examples,
  patternOf,
  SIGNS_OF_LIFE,
  signOfLife,
} from '../draft-patterns.ts'
import { meaningOf } from './line-meaning.ts'
import { type Naming, withoutNames, wordsOf } from './namings.ts'
import {
  CANDIDATES_MAX,
  distinctExamples,
  isDuringOutage,
  type LogLine,
  peersIn,
  type Report,
  replay,
  type TrialLog,
  victimOf,
} from './trial-log.ts'

/** A member, and a peer that it reports. */
export type Pair = readonly [observer: string, peer: string]

/** These lines tell of a failure or an attempt, and so not that the peer has joined or answered. */
const NOT_ALIVE =
  /\b(?:unable|cannot|could ?n|not?\b|err|fail(?!ure.?detect)|refus|reject|ignor|left\b|remov|clean|deadline|time[d ]*out)/i
const ATTEMPT = /\b(?:send(?:s|ing)?\b|sent\b|try|attempt|joining|connecting|waiting)/i
/** A line with a former state, as in "DEAD -> ALIVE". */
const BECOMES_ALIVE = /(?:>|→|\bto|\bnow|\bas)\W+(?:alive|up)\b/i
const WORDINGS_MAX = 4
/** A message that the victim sent before its crash has been logged by then. */
const IN_FLIGHT_MS = 2000

/** Adds wordings as long as each shows more. All messages count alike, because a peer may send any of them first. */
export function chooseAlive(log: TrialLog, naming: Naming, others: Examples): Example | undefined {
  const shownBy = (reports: readonly Report[]): number =>
    pairsOf(log).length - unseenIn(log, reports).length + rejoinWitnesses(log, reports).length
  const tested = candidatesIn(log, naming)
    // Only the restart can prove a wording without a known word.
    .filter(({ line }) => log.restartedAtMs < Infinity || signOfLife(line) !== undefined)
    .flatMap((example) => {
      for (const alive of [example, { ...example, isWhole: true }]) {
        const reports = replay(log, { ...others, alive })
        if (passesControls(log, alive, reports, others)) return { alive, shown: shownBy(reports) }
      }
      return []
    })
    .filter(({ shown }) => shown > 0)
    .sort((a, b) => rankOf(a.alive) - rankOf(b.alive) || b.shown - a.shown)
  const chosen: Example[] = []
  let shownCount = 0
  let hasAllJoins = false
  for (const { alive } of tested) {
    if (!canAdd(chosen, alive)) continue
    // A member may exchange messages with a restarted peer that it still lists as dead.
    if (hasAllJoins && isTraffic(alive)) continue
    const reports = replay(log, { ...others, alive: combined([...chosen, alive]) })
    const count = shownBy(reports)
    if (count <= shownCount && !(isMessage(alive) && chosen.some(isMessage))) continue
    chosen.push(alive)
    shownCount = count
    hasAllJoins = !chosen.some(isTraffic) && unseenIn(log, reports).length === 0
  }
  return combined(chosen)
}

export function combined([first, ...alternatives]: readonly Example[]): Example | undefined {
  return first && { ...first, alternatives }
}

/** The pairs in which the peer was not reported alive before the crash. */
export function unseenIn(log: TrialLog, reports: readonly Report[]): Pair[] {
  const alive = reports.filter(({ state, atMs }) => state === 'alive' && atMs < log.crashedAtMs)
  const seen = new Set(alive.map(({ member, peer }) => [member, peer].join()))
  return pairsOf(log).filter((pair) => !seen.has(pair.join()))
}

/** The survivors that reported the victim as alive after its restart. */
export function rejoinWitnesses(log: TrialLog, reports: readonly Report[]): string[] {
  const rejoins = reports.filter(
    ({ peer, state, atMs }) =>
      peer === victimOf(log) && state === 'alive' && atMs >= log.restartedAtMs,
  )
  return [...new Set(rejoins.map(({ member }) => member))]
}

/** Lines about a join, and for programs that do not log each, lines about a received message, a probe or anything else. */
function candidatesIn(log: TrialLog, naming: Naming): Example[] {
  const lines = log.lines.filter((line) => !isDuringOutage(log, line))
  const examples = naming.id === undefined ? aboutPeers(log, lines) : aboutId(log, lines, naming)
  return [...Map.groupBy(distinctExamples(examples), rankOf).values()].flatMap((group) =>
    withoutNames(log, group.filter(mayMeanAlive).slice(0, CANDIDATES_MAX)),
  )
}

/**
 * A line with two peers names a newcomer and the member that reported it. The newcomer is the one that the writer has
 * known for the shorter time, or the victim after its restart.
 */
function aboutPeers(log: TrialLog, lines: readonly LogLine[]): Example[] {
  const firstMentions = new Map<string, number>()
  return lines.flatMap((line, index) => {
    const peers = peersIn(log, line).map((address) => {
      const key = [line.member, address].join()
      if (!firstMentions.has(key)) firstMentions.set(key, index)
      const hasRestarted = address === victimOf(log) && line.atMs >= log.restartedAtMs
      return {
        address,
        knownSince: hasRestarted ? lines.length : (firstMentions.get(key) ?? index),
      }
    })
    const [newest, next] = peers.sort((a, b) => b.knownSince - a.knownSince)
    const isList = peers.length > 2
    if (newest === undefined || isList || newest.knownSince === next?.knownSince) return []
    return { line: line.text, address: newest.address }
  })
}

function aboutId(log: TrialLog, lines: readonly LogLine[], { id = '', ready }: Naming): Example[] {
  const address = victimOf(log)
  return lines
    .filter(
      ({ member, text }) => member !== address && text.includes(id) && wordsOf(text).includes(id),
    )
    .filter((line) => ready !== undefined || peersIn(log, line).includes(address))
    .map(({ text }) => ({ line: text, address, id }))
}

function mayMeanAlive({ line }: Example): boolean {
  if (BECOMES_ALIVE.test(line)) return true
  if (NOT_ALIVE.test(line) || (signOfLife(line) !== 'probed' && ATTEMPT.test(line))) return false
  return ['unclear', 'symptom'].includes(meaningOf(line))
}

function passesControls(
  log: TrialLog,
  alive: Example,
  reports: readonly Report[],
  { dead }: Examples,
): boolean {
  // A run tries `alive` first, so it would hide the death.
  const deaths = dead === undefined ? [] : [dead, ...(dead.alternatives ?? [])]
  if (deaths.some(({ line }) => patternOf(alive, 'alive').test(line))) return false
  const ofVictim = reports.filter(({ peer }) => peer === victimOf(log))
  const ofOutage = ofVictim.filter((one) => isDuringOutage(log, one))
  const revives = ({ member, state, atMs }: Report, index: number): boolean => {
    if (state !== 'alive') return false
    // Probes and gossip go on until the death is declared, but the victim's own messages end with the crash.
    if (dead === undefined || isMessage(alive)) return atMs > log.crashedAtMs + IN_FLIGHT_MS
    return ofOutage.slice(0, index).some((one) => one.member === member && one.state === 'dead')
  }
  if (ofOutage.some(revives)) return false
  if (signOfLife(alive.line) !== undefined) return true
  // Without a known word, it has to be logged exactly when the victim starts: at its restart, and at most once before.
  const joins = ofVictim.filter(({ state, atMs }) => state === 'alive' && atMs < log.restartedAtMs)
  const isOnce = new Set(joins.map(({ member }) => member)).size === joins.length
  const isSilentInOutage = joins.every(({ atMs }) => atMs < log.crashedAtMs)
  return isOnce && isSilentInOutage && rejoinWitnesses(log, reports).length > 1
}

function isMessage({ line }: Example): boolean {
  return signOfLife(line) === 'received'
}

function isTraffic(example: Example): boolean {
  return isMessage(example) || signOfLife(example.line) === 'probed'
}

function rankOf({ line }: Example): number {
  const sign = signOfLife(line)
  return sign === undefined ? SIGNS_OF_LIFE.length : SIGNS_OF_LIFE.indexOf(sign)
}

function canAdd(chosen: readonly Example[], example: Example): boolean {
  const { source } = patternOf(example, 'alive')
  const fits = (one: Example): boolean =>
    canCombine(one, example, 'alive') && patternOf(one, 'alive').source !== source
  return chosen.length < WORDINGS_MAX && chosen.every(fits)
}

function pairsOf({ members }: TrialLog): Pair[] {
  return members.flatMap((one) =>
    members.filter((peer) => peer !== one).map((peer) => [one, peer] as const),
  )
}
