/** Selects the events that need an explanation, leaving out the noise of starts and planned restarts. */
import type { Event, Signal } from '../model/event.ts'
import { type Episode, isRestart } from './episodes.ts'
import { byTime, hasPurpose, REFUSALS } from './events.ts'
import type { History } from './history.ts'
import type { Lifecycle } from './lifecycle.ts'

/** Deaths and refutations count once per episode instead. */
const NEUTRAL_KINDS = new Set([
  'identity',
  'self',
  'started',
  'stopping',
  'membership',
  'refutation',
  'advertises',
])
const CONTACTS: readonly Signal[] = ['probe:acked', 'stream:ok', 'membership:alive']
/** After a start, peers may still hold the previous process's state for this long. */
const STARTUP_S = 30
/** That state takes one refutation in each of the LAN and WAN pools. */
const STARTUP_REFUTATIONS_MAX = 2
/** A longer wait for a seed is not part of a normal start. */
const SEED_WAIT_S = 600

export function isPlanned(episode: Episode, history: History, lifecycle: Lifecycle): boolean {
  const { member, fromS, suspicions, death } = episode
  if (lifecycle.isAway(member, fromS)) return true
  if (death !== undefined) return false
  if (suspicions.every(({ observer, atS }) => lifecycle.isAway(observer, atS))) return true
  const isOnlyRefutation = suspicions.every(({ traits }) => traits.kind === 'refutation')
  if (!isOnlyRefutation || !hasJustStarted(member, fromS, history)) return false
  const refutations = history
    .of(member, { fromS: fromS - STARTUP_S, toS: fromS + STARTUP_S })
    .filter(({ observer, subject }) => observer === member && subject !== member)
    .filter(({ traits }) => traits.kind === 'refutation' && traits.of === 'suspect')
  return refutations.length <= STARTUP_REFUTATIONS_MAX
}

export function symptomsOf(
  history: History,
  lifecycle: Lifecycle,
  episodes: readonly Episode[],
): Event[] {
  const contacts = new Contacts(history)
  const symptoms = history.events.filter((event) => {
    const { signal, traits, observer, subject, atS } = event
    if (traits.kind === 'refutation' && traits.of === 'alive')
      return !hasJustStarted(observer, atS, history)
    if (NEUTRAL_KINDS.has(traits.kind) || CONTACTS.includes(signal)) return false
    if (signal === 'name-conflict' || traits.kind === 'rejection') return true
    if (signal === 'suspicion' && !traits.isLogged) return false
    if (lifecycle.isAway(observer, atS) || lifecycle.isAway(subject, atS)) return false
    if (['misdirected', 'suspicion', 'stream'].includes(traits.kind) && observer === subject) {
      return false
    }
    if (signal === 'unroutable') return !contacts.isInClusterAfter(observer, atS)
    return !((traits.kind === 'stream' || signal === 'port-closed') && contacts.excuses(event))
  })
  for (const { suspicions, death } of episodes) {
    if (death !== undefined) symptoms.push(death)
    for (const one of suspicions) {
      if (!one.traits.isLogged || one.traits.kind === 'refutation') symptoms.push(one)
    }
  }
  return symptoms.sort(byTime)
}

function hasJustStarted(member: string, atS: number, history: History): boolean {
  return history
    .of(member, { fromS: atS - STARTUP_S, toS: atS })
    .some((event) => isStart(event) && (event.subject || event.observer) === member)
}

/** A member logs its own join only when it starts. */
function isStart(event: Event): boolean {
  const { signal, traits, observer, subject } = event
  return (
    isRestart(event) || (signal === 'membership:alive' && traits.isLogged && observer === subject)
  )
}

/** When each member was first and last in contact with another. */
class Contacts {
  readonly #firstS = new Map<string, number>()
  readonly #lastS = new Map<string, number>()
  readonly #lastWanS = new Map<string, number>()
  readonly #history: History

  constructor(history: History) {
    this.#history = history
    if (history.isAlone) return
    for (const { signal, traits, observer, subject, atS } of history.events) {
      if (observer === subject || !CONTACTS.includes(signal)) continue
      for (const member of [observer, subject]) {
        if (!this.#firstS.has(member)) this.#firstS.set(member, atS)
        this.#lastS.set(member, atS)
        if (traits.isWan) this.#lastWanS.set(member, atS)
      }
    }
  }

  isInClusterAfter(member: string, atS: number, isWan = false): boolean {
    const lastS = (isWan ? this.#lastWanS : this.#lastS).get(member)
    return (lastS ?? Number.NEGATIVE_INFINITY) >= atS - 1
  }

  /** Whether a failed connection is normal: a seed that had not started yet, or a health check. */
  excuses(event: Event): boolean {
    const { signal, observer, subject, atS } = event
    const { members } = this.#history
    const client = hasPurpose(event, 'inbound') ? subject : observer
    if (signal === 'stream:closed' && !members.has(client)) return !event.traits.isLogged
    if (!hasPurpose(event, 'join') && !REFUSALS.includes(signal)) return false
    const isEarly = (member: string): boolean =>
      member !== '' && atS <= (this.#firstS.get(member) ?? Number.NEGATIVE_INFINITY) + 1
    if ((this.#firstS.get(observer) ?? atS) > atS + SEED_WAIT_S) return false
    if (isEarly(subject) || isEarly(observer)) return true
    const isStaleSeed = !members.has(subject) && signal !== 'stream:connect-timeout'
    return isStaleSeed && this.isInClusterAfter(observer, atS, event.traits.isWan)
  }
}
