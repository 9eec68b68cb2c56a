/**
 * Chooses the log lines from which an adapter's patterns are made. Keywords only propose candidates. Each is tested by
 * replaying a trial's whole log through it, as a run would read it, against what is known to have happened: all members
 * were alive, until one of them was killed.
 */
import { PeerReports } from '../../cluster/adapted/peer-reports.ts'
import { shapeOf } from '../../cluster/members/log-budget.ts'
import {
  canCombine,
  type Example,
  type Examples,
  ID_WORD,
  mentions,
  patternOf,
  patternsOf,
  rttExampleIn,
  SIGNS_OF_LIFE,
  signOfLife,
  WORDS,
} from '../../subjects/draft-patterns.ts'
import { peerIn } from '../../subjects/log-patterns.ts'

export type LogLine = { readonly member: string; readonly text: string; readonly atMs: number }

export type TrialLog = {
  /** The seed comes first, and the victim last. */
  readonly members: readonly string[]
  readonly lines: readonly LogLine[]
  /** When the victim was killed. Infinite until then. */
  readonly crashedAtMs: number
}

/** A member, and a peer that it reports. */
export type Pair = readonly [observer: string, peer: string]

export type Choice = {
  readonly examples: Examples
  /** The pairs in which the peer was not reported alive before the crash. */
  readonly unseen: readonly Pair[]
  /** The survivors whose last report of the victim is its death. */
  readonly detectedBy: readonly string[]
}

/** How the log names the victim: by its address, or by an id. `ready` is set if each member announces its own id. */
type Naming = { readonly id?: string; readonly ready?: Example }
type Report = { readonly pair: Pair; readonly state: string; readonly atMs: number }

/** These lines tell of a failure or an attempt, and so not that the peer has joined or answered. */
const NOT_ALIVE = /\b(?:unable|cannot|could ?n|not?\b|err|fail|refus|time[d ]*out)/i
const ATTEMPT = /\b(?:send(?:s|ing)?\b|sent\b|try|attempt|joining|connecting|waiting)/i
/** These lines tell of a single probe or packet, which says nothing about the peer's state. */
const PROBE_FAILURE = /\b(?:ping|probe|ack|(?:send|read)(?:ing)?\b|connect|dial|writ|communicat)/i
/** Words that mean a death even beside a probe or a suspicion, as in "suspicion expired, marking X dead". */
const DECLARED_DEAD =
  /(?:dead|died|deceased|faulty)(?!\W{1,2}\d{1,3}(?![\d.]))|\b(?:mark|declar|confirm).*\b(?:failed|down|offline)\b/i
const NOT_YET = /\b(?:will|if|may|might|unless|possibl[ey]|until)\b/i
const LISTENING = /listen|bound|ready|serving|accepting/i
const START_LINES = 20
const CANDIDATES_MAX = 30
const WORDINGS_MAX = 4
/** A message that the victim sent before its crash has been logged by then. */
const IN_FLIGHT_MS = 2000

export function chooseExamples(log: TrialLog): Choice {
  const byAddress = chooseFor(log, {})
  const isComplete = ({ examples }: Choice): boolean =>
    examples.alive !== undefined && (examples.dead !== undefined || log.crashedAtMs === Infinity)
  if (isComplete(byAddress)) return byAddress
  return (
    idNamings(log)
      .map((naming) => chooseFor(log, naming))
      .find(isComplete) ?? byAddress
  )
}

/** What the survivors logged about the victim after its crash, one line of each shape. */
export function linesAfterCrash(log: TrialLog): string[] {
  return distinct(afterCrash(log).filter((text) => mentions(text, victimOf(log))))
}

function chooseFor(log: TrialLog, naming: Naming): Choice {
  const ready = naming.ready ?? readyExample(log)
  const joins = aliveCandidates(log, naming)
  const dead = chooseDead(log, naming, { ready, alive: chooseAlive(log, joins, { ready }) })
  const alive = chooseAlive(log, joins, { ready, dead })
  const reports = replay(log, { ready, alive, dead })
  const detectedBy = detectorsIn(log, reports)
  const suspicion = aboutVictim(log, naming).find(({ line }) => WORDS.suspect.test(line))
  const texts = log.lines.map(({ text }) => text)
  return {
    examples: {
      ready,
      alive,
      suspect: suspicion?.line === dead?.line ? undefined : suspicion,
      dead: detectedBy.length > 0 ? dead : undefined,
      rtt: log.crashedAtMs === Infinity ? undefined : rttExampleIn(texts, log.members),
    },
    unseen: unseenIn(log, reports),
    detectedBy,
  }
}

/** A line of the seed whose pattern matches a line of every member. */
function readyExample(log: TrialLog): Example | undefined {
  const [seed = ''] = log.members
  const lines = startLines(log, seed).filter(
    (line) => !log.members.slice(1).some((peer) => mentions(line, peer)),
  )
  const listening = lines.filter((line) => LISTENING.test(line))
  const candidates = [
    ...[...listening, ...lines].filter((line) => WORDS.ready.test(line) && mentions(line, seed)),
    ...listening,
  ]
  return candidates
    .map((line) => ({ line, address: seed }))
    .find((one) => announcements(log, one).every(Boolean))
}

/** Each member's first match of the pattern for `ready`. */
function announcements(log: TrialLog, ready: Example): (RegExpExecArray | undefined)[] {
  const pattern = patternOf(ready, 'ready')
  return log.members.map((member) =>
    startLines(log, member)
      .map((line) => pattern.exec(line))
      .find((match) => match !== null),
  )
}

/** The victim's possible ids: words that only it announces, and words that its peers log only beside its address. */
function idNamings(log: TrialLog): Naming[] {
  const address = victimOf(log)
  const announced = (member: string): string[] =>
    startLines(log, member).filter((line) => WORDS.ready.test(line))
  const ofOthers = new Set(log.members.slice(0, -1).flatMap(announced).flatMap(wordsOf))
  const own = announced(address)
    .flatMap((line) => wordsOf(line).map((id) => ({ id, ready: { line, address, id } })))
    .filter(({ id, ready }) => !ofOthers.has(id) && announcements(log, ready).every(Boolean))
  const besideAddress = [...wordsOnlyBeside(log, address)].map((id) => ({ id }))
  return [...besideAddress, ...own].slice(0, CANDIDATES_MAX)
}

/** The words that occur in lines about this member's joining, and in no line about another: its name or id, if any. */
function wordsOnlyBeside(log: TrialLog, address: string): Set<string> {
  const words = new Set<string>()
  const ofOthers = new Set<string>()
  for (const { member, text } of beforeCrash(log).filter((one) => WORDS.alive.test(one.text))) {
    const peers = log.members.filter((peer) => peer !== member && mentions(text, peer))
    if (peers.length !== 1) continue
    for (const word of wordsOf(text)) (peers[0] === address ? words : ofOthers).add(word)
  }
  return new Set([...words].filter((word) => !ofOthers.has(word) && !WORDS.alive.test(word)))
}

/** Lines about a join, and for programs that do not log each, lines about a received message or a probe. */
function aliveCandidates(log: TrialLog, { id, ready }: Naming): Example[] {
  const peers = id === undefined ? log.members : [victimOf(log)]
  const lines = beforeCrash(log).filter(
    ({ text }) => !NOT_ALIVE.test(text) && !WORDS.suspect.test(text) && !DECLARED_DEAD.test(text),
  )
  return SIGNS_OF_LIFE.flatMap((sign) => {
    const examples = lines
      .filter(({ text }) => signOfLife(text) === sign && (sign === 'probed' || !ATTEMPT.test(text)))
      .filter(({ text }) => id === undefined || wordsOf(text).includes(id))
      .flatMap(({ member, text }) =>
        peers
          .filter((peer) => peer !== member && (ready !== undefined || mentions(text, peer)))
          .map((address) => ({ line: text, address, id })),
      )
    return withoutNames(log, distinctExamples(examples))
  })
}

/** Adds wordings as long as each shows more pairs. All messages count alike, because a peer may send any of them first. */
function chooseAlive(
  log: TrialLog,
  candidates: readonly Example[],
  others: Examples,
): Example | undefined {
  const tested = candidates
    .map((alive) => ({ alive, reports: replay(log, { ...others, alive }) }))
    .filter(({ alive, reports }) => !revivesVictim(log, alive, reports, others))
    .map(({ alive, reports }) => ({ alive, unseen: unseenIn(log, reports).length }))
    .filter(({ unseen }) => unseen < pairsOf(log).length)
    .sort((a, b) => rankOf(a.alive) - rankOf(b.alive) || a.unseen - b.unseen)
  const chosen: Example[] = []
  let unseenCount = Infinity
  for (const { alive } of tested) {
    if (!canAdd(chosen, alive, 'alive')) continue
    const together = combined([...chosen, alive])
    const count = unseenIn(log, replay(log, { ...others, alive: together })).length
    if (count >= unseenCount && !(isMessage(alive) && chosen.some(isMessage))) continue
    chosen.push(alive)
    unseenCount = count
  }
  return combined(chosen)
}

function isMessage({ line }: Example): boolean {
  return signOfLife(line) === 'received'
}

function rankOf({ line }: Example): number {
  return SIGNS_OF_LIFE.indexOf(signOfLife(line) ?? 'probed')
}

/** Whether the wording calls the victim alive when it can no longer send, or after the observer has declared it dead. */
function revivesVictim(
  log: TrialLog,
  alive: Example,
  reports: readonly Report[],
  others: Examples,
): boolean {
  const ofVictim = reports.filter(({ pair: [, peer] }) => peer === victimOf(log))
  const isLate = ({ state, atMs }: Report): boolean =>
    state === 'alive' && atMs > log.crashedAtMs + IN_FLIGHT_MS
  if (isMessage(alive) && ofVictim.some(isLate)) return true
  if (others.dead === undefined) return false
  const detectors = detectorsIn(log, reports)
  const deaths = ofVictim.filter(({ state, atMs }) => state === 'dead' && atMs >= log.crashedAtMs)
  const hidesDeath = patternOf(alive, 'alive').test(others.dead.line)
  return hidesDeath || deaths.some(({ pair: [observer] }) => !detectors.includes(observer))
}

/** The earliest wording that passes, and those of survivors that word it differently, such as when gossip tells them. */
function chooseDead(log: TrialLog, naming: Naming, others: Examples): Example | undefined {
  const isDeath = ({ line }: Example): boolean =>
    WORDS.dead.test(line) &&
    !NOT_YET.test(line) &&
    (DECLARED_DEAD.test(line) || !(WORDS.suspect.test(line) || PROBE_FAILURE.test(line)))
  const chosen: Example[] = []
  const detectors = new Set<string>()
  const candidates = withoutNames(log, distinctExamples(aboutVictim(log, naming).filter(isDeath)))
  for (const dead of candidates) {
    const deaths = replay(log, { ...others, dead }).filter(({ state }) => state === 'dead')
    const isTrue = ({ pair: [, peer], atMs }: Report): boolean =>
      peer === victimOf(log) && atMs >= log.crashedAtMs
    // The program may well declare one healthy member dead. A wording that does so for several means something else.
    const wronged = new Set(deaths.filter((one) => !isTrue(one)).map(({ pair: [, peer] }) => peer))
    if (wronged.size > 1 || wronged.has(victimOf(log)) || !canAdd(chosen, dead, 'dead')) continue
    const observers = deaths.filter(isTrue).map(({ pair: [observer] }) => observer)
    if (observers.every((one) => detectors.has(one))) continue
    chosen.push(dead)
    for (const observer of observers) detectors.add(observer)
  }
  return combined(chosen)
}

function aboutVictim(log: TrialLog, { id }: Naming): Example[] {
  const address = victimOf(log)
  return afterCrash(log)
    .filter((line) => (id === undefined ? mentions(line, address) : wordsOf(line).includes(id)))
    .map((line) => ({ line, address, id }))
}

/** Reads the log as a run does. */
function replay(log: TrialLog, { ready, alive, dead }: Examples): Report[] {
  const { members, lines } = log
  const patterns = patternsOf({ alive, dead })
  const ids = ready?.id === undefined ? [] : announcements(log, ready)
  const directory = {
    memberAt: (text: string) => members.find((member) => mentions(text, member)),
    addressOf: (id: string) => members[ids.findIndex((match) => match?.groups?.['id'] === id)],
  }
  const resolvers = new Map(members.map((member) => [member, new PeerReports(directory)]))
  return lines.flatMap(({ member, text, atMs }) => {
    const reported = peerIn(text, patterns)
    const report = reported && resolvers.get(member)?.resolve(reported)
    if (report === undefined || report.peer === member) return []
    return { pair: [member, report.peer], state: report.state, atMs }
  })
}

function unseenIn(log: TrialLog, reports: readonly Report[]): Pair[] {
  const alive = reports.filter(({ state, atMs }) => state === 'alive' && atMs < log.crashedAtMs)
  const seen = new Set(alive.map(({ pair }) => pair.join()))
  return pairsOf(log).filter((pair) => !seen.has(pair.join()))
}

function detectorsIn(log: TrialLog, reports: readonly Report[]): string[] {
  return log.members.filter((member) => {
    const last = reports.findLast(({ pair }) => pair[0] === member && pair[1] === victimOf(log))
    return last?.state === 'dead' && last.atMs >= log.crashedAtMs
  })
}

/** A pattern has a wildcard for each word with a digit. So a member's name is replaced by a digit, unless it is captured. */
function withoutNames(log: TrialLog, examples: readonly Example[]): Example[] {
  const addresses = new Set(examples.map(({ address }) => address))
  const names = new Map([...addresses].map((one) => [one, wordsOnlyBeside(log, one)]))
  return examples.map((example) => {
    // The seed's lines differ from the others' by its role too.
    const isName = (word: string): boolean =>
      example.address !== log.members[0] &&
      word !== example.id &&
      !/\d/.test(word) &&
      names.get(example.address)?.has(word) === true
    return {
      ...example,
      line: example.line.replaceAll(ID_WORD, (word) => (isName(word) ? '0' : word)),
    }
  })
}

function canAdd(chosen: readonly Example[], example: Example, name: 'alive' | 'dead'): boolean {
  const { source } = patternOf(example, name)
  const fits = (one: Example): boolean =>
    canCombine(one, example, name) && patternOf(one, name).source !== source
  return chosen.length < WORDINGS_MAX && chosen.every(fits)
}

function combined([first, ...alternatives]: readonly Example[]): Example | undefined {
  return first && { ...first, alternatives }
}

function distinctExamples(examples: readonly Example[]): Example[] {
  const byShape = Map.groupBy(examples, ({ line }) => shapeOf(line))
  return [...byShape.values()].flatMap((group) => group.slice(0, 1)).slice(0, CANDIDATES_MAX)
}

function distinct(lines: readonly string[]): string[] {
  return [...Map.groupBy(lines, shapeOf).values()].flatMap((group) => group.slice(0, 1))
}

function pairsOf({ members }: TrialLog): Pair[] {
  return members.flatMap((one) =>
    members.filter((peer) => peer !== one).map((peer) => [one, peer] as const),
  )
}

function startLines(log: TrialLog, member: string): string[] {
  const own = beforeCrash(log).filter((line) => line.member === member)
  return own.slice(0, START_LINES).map(({ text }) => text)
}

function beforeCrash({ lines, crashedAtMs }: TrialLog): LogLine[] {
  return lines.filter(({ atMs }) => atMs < crashedAtMs)
}

function afterCrash(log: TrialLog): string[] {
  return log.lines
    .filter(({ member, atMs }) => atMs >= log.crashedAtMs && member !== victimOf(log))
    .map(({ text }) => text)
}

function wordsOf(line: string): string[] {
  return line.match(ID_WORD) ?? []
}

function victimOf({ members }: TrialLog): string {
  return members.at(-1) ?? ''
}
