/**
 * Chooses the log lines from which an adapter's patterns are made. Each candidate is tested by replaying a trial's whole
 * log through its pattern, as a run would read it. This folder is pure: `../log-trial.ts` performs the trial.
 */
import {
  type Example,
  type Examples,
  mentions,
  patternsOf,
  rttExampleIn,
} from '../draft-patterns.ts'
import { isHeldBack } from './buffering.ts'
import { chooseAlive, combined, type Pair, rejoinWitnesses, unseenIn } from './choose-alive.ts'
import { chooseDead, type DeathChoice, survivorsOf } from './choose-dead.ts'
import { testWording, type Wording } from './death-controls.ts'
import { MEANINGS, meaningOf } from './line-meaning.ts'
import {
  idNamings,
  type Naming,
  readyExample,
  withoutFormerState,
  withoutHostname,
  withoutNames,
  wordsOf,
} from './namings.ts'
import {
  beforeCrash,
  CANDIDATES_MAX,
  distinctExamples,
  isDuringOutage,
  replay,
  type TrialLog,
  victimOf,
} from './trial-log.ts'

export type Choice = {
  readonly examples: Examples
  readonly death: DeathChoice
  /** The pairs in which the peer was not reported alive before the crash. */
  readonly unseen: readonly Pair[]
  /** The survivors that reported the victim's death. */
  readonly detectedBy: readonly string[]
  /** The survivors that reported its return. */
  readonly rejoinSeenBy: readonly string[]
  /** Whether the lines that report a live peer arrive late, in blocks. */
  readonly isBuffered: boolean
}

/** These are only shown, and never chosen. */
const SYMPTOMS_MAX = 5
const BY_ADDRESS: Naming = {}

export function chooseExamples(log: TrialLog): Choice {
  const namings = [BY_ADDRESS, ...idNamings(log)]
  const namingOf = testWordings(log, namings)
  const death = chooseDead(log, [...namingOf.keys()], witnessCount(log))
  const dead = combined(death.chosen.map(({ example }) => example))
  // Both patterns must name a peer in the same way, or a run would take it for two.
  const naming =
    (death.chosen[0] && namingOf.get(death.chosen[0])) ??
    namings.find((one) => chooseAlive(log, one, { ready: one.ready })) ??
    BY_ADDRESS
  const ready = naming.ready ?? readyExample(log)
  const alive = chooseAlive(log, naming, { ready, dead })
  const reports = replay(log, { ready, alive, dead })
  const suspicion = death.rivals.find(({ objection }) => objection === 'suspicion')
  const lastJoins = log.members.flatMap(
    (one) => reports.findLast(({ member, state }) => member === one && state === 'alive') ?? [],
  )
  return {
    examples: { ready, alive, suspect: dead && suspicion?.example, dead, rtt: rttExample(log) },
    death,
    unseen: unseenIn(log, reports),
    detectedBy: survivorsOf(death.chosen),
    rejoinSeenBy: rejoinWitnesses(log, reports),
    isBuffered: lastJoins.length > 0 && lastJoins.every((line) => isHeldBack(log, line)),
  }
}

/** Tests every wording that names the victim while it is down, under the first naming that can read it. */
function testWordings(log: TrialLog, namings: readonly Naming[]): Map<Wording, Naming> {
  const address = victimOf(log)
  const lines = log.lines.filter((line) => isDuringOutage(log, line)).map(({ text }) => text)
  const tested = new Map<Wording, Naming>()
  for (const naming of namings) {
    const { id, ready } = naming
    const namesVictim = (line: string): boolean =>
      id === undefined
        ? mentions(line, address)
        : line.includes(id) && !mentions(line, address) && wordsOf(line).includes(id)
    const examples = distinctExamples(
      lines.filter(namesVictim).map((line) => ({ line: withoutFormerState(line), address, id })),
    )
    if (examples.length === 0) continue
    // An id that its member does not announce is known only from the line about its joining.
    const needsJoins = id !== undefined && ready === undefined
    const alive = needsJoins
      ? chooseAlive({ ...log, lines: beforeCrash(log) }, naming, {})
      : undefined
    for (const example of withoutNames(log, mostExplicit(examples))) {
      const wording = testWording(log, example, { ready, alive })
      const isNew = ![...tested.keys()].some(({ line }) => line === wording?.line)
      if (wording !== undefined && isNew) tested.set(wording, naming)
    }
  }
  return tested
}

/** Each meaning has its own limit, so that a verbose program's early lines cannot crowd out its death. */
function mostExplicit(examples: readonly Example[]): Example[] {
  const byMeaning = Map.groupBy(examples, ({ line }) => meaningOf(line))
  return MEANINGS.flatMap(
    (meaning) =>
      byMeaning.get(meaning)?.slice(0, meaning === 'symptom' ? SYMPTOMS_MAX : CANDIDATES_MAX) ?? [],
  )
}

function witnessCount(log: TrialLog): number {
  const victim = victimOf(log)
  const lines = log.lines.filter(
    ({ member, text, atMs }) =>
      member !== victim && atMs < log.restartedAtMs && mentions(text, victim),
  )
  const isKnownBeforeCrash = lines.some(({ atMs }) => atMs < log.crashedAtMs)
  return isKnownBeforeCrash ? new Set(lines.map(({ member }) => member)).size : 0
}

/** A line may name its writer too, which is not the peer that answered. */
function rttExample(log: TrialLog): Example | undefined {
  const [example] = log.members.flatMap((writer) => {
    const lines = log.lines.filter(({ member }) => member === writer).map(({ text }) => text)
    const peers = log.members.filter((member) => member !== writer)
    return rttExampleIn(lines, peers) ?? []
  })
  if (example === undefined || isRounded(log, example)) return undefined
  return { ...example, line: withoutHostname(log, example.line) }
}

/** A run prefers logged RTTs to its packets, which is wrong if most have one significant digit, as "0 ms" and "1 ms" do. */
function isRounded({ lines }: TrialLog, example: Example): boolean {
  const { rtt } = patternsOf({ rtt: example })
  const times = lines.flatMap(({ text }) => rtt?.exec(text)?.groups?.['rtt'] ?? [])
  return times.filter((time) => /[1-9]\.?\d/.test(time)).length < times.length / 2
}
