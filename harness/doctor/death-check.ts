/** Shows the line that was chosen for a death and its delay after the crash, and the other lines with theirs. */
import { formatDuration, formatDurationShort } from '../../analysis/formatting/format.ts'
import { QUIET_ADVICE } from '../cluster/processes/startup-advice.ts'
import { type DoctorCheck, doctorCheck } from '../machine/doctor/doctor-check.ts'
import { type LearntLog, PAUSE_MS } from './log-trial.ts'
import { type Basis, mayBeDeath, type Objection, type Rival } from './patterns/choose-dead.ts'
import { MEANINGS } from './patterns/line-meaning.ts'

export const SHOWN_CHARS_MAX = 200
const RIVALS_SHOWN = 4
/** Of the lines with one objection within this time, only one is shown. */
const ALIKE_MS = 1000
const CHOOSE = 'use its pattern as patterns.dead: the adapter has it as a comment.'
const PAUSE = formatDurationShort(PAUSE_MS / 1000)

/** Each completes "not chosen, because". The closest rivals come first, and are the ones shown. */
const REASONS: Readonly<Record<Objection, string>> = {
  earlier: 'the chosen line is better evidence of a death',
  later: 'it follows the chosen line',
  ambiguous: 'a line at another time fits as well',
  'one-survivor': 'only one survivor logged it',
  premature: 'the survivors still only suspected the victim afterwards',
  'still-contacted': 'the survivors gave up sending only later, so it may be a suspicion',
  cleanup: 'it may be a cleanup after an earlier death',
  buffered: 'it waited in an output buffer, so its time is unknown',
  suspicion: 'it reports only a suspicion',
  unconfirmed: 'neither its words nor the packets show a death',
  immediate: 'it came at once, like the report of a closed socket',
  table: 'it is part of a member list, which may be printed long after a change',
  pause: `a pause of ${PAUSE} causes it too`,
  inseparable: 'its pattern would also match a suspicion or a failed probe',
  restart: 'a restart causes it too',
  repeated: 'it is logged more than once',
  symptom: 'it is about a probe or a connection',
  simultaneous: 'it comes together with the chosen line',
  healthy: 'it is also logged about healthy members',
}

/** Each completes "chosen because". */
const BASES: Readonly<Record<Basis, string>> = {
  packets: 'the survivors stopped sending to the victim at that time',
  explicit: 'it states a death, and no other line fits as well',
  words: 'its words fit best, although the packets do not confirm it',
}

export function deathCheck({
  death,
  detectedBy,
  outageMs,
  starRemedy,
  survivors,
}: Pick<LearntLog, 'survivors' | 'death' | 'detectedBy' | 'outageMs' | 'starRemedy'>): DoctorCheck {
  const { chosen, basis } = death
  const rivals = shownRivals(death.rivals).flatMap(rivalLines)
  if (basis === undefined) {
    const waited = formatDurationShort(Math.round(outageMs / 1000))
    const answer = `failure detection is unknown: no line proved to report a death within ${waited} of a crash`
    const advice = [
      ...(rivals.length > 0 ? [`If one of these lines does report it, ${CHOOSE}`] : []),
      `The program may need longer than ${waited} to detect a crash: shorten its timeouts for this trial, or write patterns.dead yourself.`,
      QUIET_ADVICE,
    ]
    return doctorCheck('dead', 'warn', [answer, ...rivals].join('\n'), advice.join(' '))
  }
  const firstMs = Math.min(...chosen.map(({ delayMs }) => delayMs))
  const delay = formatDuration(firstMs / 1000)
  const detail = [
    `${detectedBy.length} of ${survivors} survivors logged the death, the first ${delay} after the crash:`,
    ...chosen.map(({ line }) => quoted(line)),
    `chosen because ${BASES[basis]}`,
    ...rivals,
  ].join('\n')
  if (chosen.some(({ failedControl }) => failedControl === 'pause'))
    return doctorCheck(
      'dead',
      'warn',
      detail,
      `A pause of ${PAUSE} causes the chosen line too. Check that it means a death.`,
    )
  const hasLaterDeath = death.rivals.some(
    ({ meaning, objection }) => meaning === 'dead' && objection === 'cleanup',
  )
  if (basis === 'words' || (hasLaterDeath && chosen[0]?.meaning !== 'dead')) {
    const advice = `The experiment cannot tell this line from a suspicion or a cleanup. Check that ${delay} fits the program's timeouts, and otherwise change patterns.dead.`
    return doctorCheck('dead', 'warn', detail, advice)
  }
  const earlier = death.rivals.find((one) => mayBeDeath(one) && one.delayMs < firstMs - ALIKE_MS)
  if (earlier !== undefined && chosen[0]?.meaning !== 'dead') {
    const advice = `If the line after ${formatDuration(earlier.delayMs / 1000)} is your program's detection, ${CHOOSE}`
    return doctorCheck('dead', 'warn', detail, advice)
  }
  // In a star, which has a check of its own, only the seed knew the victim.
  if (detectedBy.length === survivors || starRemedy !== undefined)
    return doctorCheck('dead', 'ok', detail)
  const advice =
    'The others did not know the victim, or word its death differently. Check with run --scenario crash.'
  return doctorCheck('dead', 'warn', detail, advice)
}

/** Everyday lines, and those that would give the same time as the chosen one, are left out. */
export function shownRivals(rivals: readonly Rival[]): Rival[] {
  const closeness = ({ objection }: Rival): number => Object.keys(REASONS).indexOf(objection)
  return rivals
    .filter(
      ({ objection, meaning }) =>
        objection !== 'simultaneous' && (objection !== 'healthy' || meaning === 'dead'),
    )
    .sort(
      (a, b) =>
        closeness(a) - closeness(b) || MEANINGS.indexOf(a.meaning) - MEANINGS.indexOf(b.meaning),
    )
    .filter((one, at, all) => all.findIndex((other) => isAlike(one, other)) === at)
    .slice(0, RIVALS_SHOWN)
    .sort((a, b) => a.delayMs - b.delayMs)
}

function rivalLines({ line, delayMs, objection }: Rival): string[] {
  return [
    `after ${formatDuration(delayMs / 1000)}, not chosen because ${REASONS[objection]}:`,
    quoted(line),
  ]
}

function isAlike(one: Rival, other: Rival): boolean {
  return one.objection === other.objection && Math.abs(one.delayMs - other.delayMs) < ALIKE_MS
}

function quoted(line: string): string {
  return `  ${line.trim().slice(0, SHOWN_CHARS_MAX)}`
}
