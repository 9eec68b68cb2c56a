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
import {
  areSimultaneous,
  chooseDead,
  type DeathChoice,
  mayBeDeath,
  type Rival,
  survivorsOf,
} from './choose-dead.ts'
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
  const lastJoins = log.members.flatMap(
    (one) => reports.findLast(({ member, state }) => member === one && state === 'alive') ?? [],
  )
  return {
    examples: {
      ready,
      alive,
      suspect: suspicionBefore(death)?.example,
      dead,
      rtt: rttExample(log),
    },
    death,
    unseen: unseenIn(log, reports),
    detectedBy: survivorsOf(death.chosen),
    rejoinSeenBy: rejoinWitnesses(log, reports),
    isBuffered: lastJoins.length > 0 && lastJoins.every((line) => isHeldBack(log, line)),
  }
}

/**
 * Whether members that joined through the seed did not learn of each other. The pause does not count, because its indirect
 * probes may introduce some of them. A member that reports the victim's death knew it, even if it logged no join.
 */
export function isStar(log: TrialLog, { examples, unseen, detectedBy }: Choice): boolean {
  const [seed = '', ...joiners] = log.members
  const { ready, alive } = examples
  const early = replay(log, { ready, alive }).filter(({ atMs }) => atMs < log.pausedAtMs)
  const strangers = unseenIn(log, early).filter((pair) => !pair.includes(seed))
  const unaware = unseen.flatMap(([one, peer]) =>
    one !== seed && peer === victimOf(log) ? one : [],
  )
  return (
    alive !== undefined &&
    strangers.length === joiners.length * (joiners.length - 1) &&
    detectedBy.includes(seed) &&
    unaware.length > 0 &&
    !unaware.some((one) => detectedBy.includes(one))
  )
}

/**
 * The step before the chosen death: a line that is worded as a suspicion, or else one that passed the experiment as the
 * death did. Of lines that are logged together, the last states the change and the others its cause.
 */
function suspicionBefore({ chosen: [dead], rivals }: DeathChoice): Rival | undefined {
  const earlier = rivals.filter(
    (one) => dead && one.delayMs < dead.delayMs && !areSimultaneous(one, dead),
  )
  const worded = earlier.filter(({ objection }) => objection === 'suspicion')
  const steps = worded.length > 0 ? worded : earlier.filter(mayBeDeath)
  return steps.findLast((one) => steps[0] && areSimultaneous(one, steps[0]))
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

/** A survivor that names the victim only in a probe after its crash may merely have been asked for an indirect one. */
function witnessCount(log: TrialLog): number {
  const victim = victimOf(log)
  const lines = log.lines.filter(
    ({ member, text, atMs }) =>
      member !== victim && atMs < log.restartedAtMs && mentions(text, victim),
  )
  const isKnownBeforeCrash = lines.some(({ atMs }) => atMs < log.crashedAtMs)
  const telling = lines.filter(
    ({ text, atMs }) => atMs < log.crashedAtMs || meaningOf(text) !== 'symptom',
  )
  return isKnownBeforeCrash ? new Set(telling.map(({ member }) => member)).size : 0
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
