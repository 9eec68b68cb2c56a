/** Finds failures caused by a failure domain ("place") or by the whole network, before single members are blamed. */
import {
  burstsOf,
  byTime,
  during,
  hasPurpose,
  only,
  REFUSALS,
  secondsOf,
  spanOf,
  widened,
} from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event } from '../model/event.ts'
import type { Place } from '../model/problem.ts'
import { BULK } from './hubs.ts'

export type Widespread = {
  /** Undefined for the whole cluster. */
  readonly place: Place | undefined
  readonly symptoms: readonly Event[]
  /** The share of the observed links that are affected. */
  readonly linkShare: number
}

/** In a smaller cluster, a few faulty members look like a faulty network. */
export const MEMBERS_MIN = 6
/** Fewer failed links do not show a pattern. */
const ATTEMPTS_MIN = 4
const CLUSTER_ATTEMPTS_MIN = 10
/**
 * The gap that separates two periods of failures. Under light packet loss, one observer sees a failure only every
 * minute or two.
 */
export const QUIET_S = 180
/** The minimum duration of a network fault. A shorter burst of failures is a stall or a restart. */
const LASTING_S = 15
/** One failed probe is reported up to three times within this time: by UDP, by TCP and as a suspicion. */
const SAME_PROBE_S = 5
/** The significance threshold, as -ln(p): chance produces such a pattern less than once in 50 times. */
const SURPRISE_MIN = 4
/**
 * The share of failures that must cross a boundary. The rest are second-hand: in a state sync, members adopt suspicions
 * from across the boundary as their own.
 */
const CROSSING_MIN = 0.8
/** A member with this many times its share of the failures has a fault of its own. */
const OUTLIER_FACTOR = 3
/** The share of observers that must be affected. With loss on every link, nearly all observers see failures. */
const AFFECTED_MIN = 0.75
/**
 * The failures must involve at least this share of the members that random failures would involve. A few faulty members
 * in one failure domain stay below this threshold.
 */
const SPREAD_MIN = 0.55

export function widespreadIn(failures: readonly Event[], history: History): Widespread[] {
  if (history.members.size < MEMBERS_MIN) return []
  const { members } = history
  const links = failures.filter(
    (event) =>
      event.observer !== event.subject &&
      // A log known only by an id belongs to some member, although it is not counted as one.
      (members.has(event.observer) || history.writers.has(event.observer)) &&
      members.has(event.subject) &&
      !REFUSALS.includes(event.signal) &&
      !hasPurpose(event, 'join'),
  )
  if (links.length < ATTEMPTS_MIN) return []
  const hosts = captureHosts(history)
  const faults = burstsOf(links, QUIET_S).flatMap((period): Widespread | [] => {
    const attempts = failedAttemptsOf(period)
    if (attempts.length < ATTEMPTS_MIN) return []
    const observedLinks = new ObservedLinks(history, history.membersDuring(spanOf(period)), hosts)
    const outliers = observedLinks.outliersIn(attempts)
    const involvesNoOutlier = (event: Event): boolean =>
      !outliers.has(event.observer) && !outliers.has(event.subject)
    const withoutOutliers = attempts.filter(involvesNoOutlier)
    const areObserversKnown = attempts.every(({ observer }) => members.has(observer))
    const placeOfAll = areObserversKnown ? observedLinks.placeOf(attempts) : undefined
    const place =
      placeOfAll ??
      (areObserversKnown && outliers.size > 0 ? observedLinks.placeOf(withoutOutliers) : undefined)
    if (place !== undefined) {
      const symptoms = placeOfAll ? period : period.filter(involvesNoOutlier)
      return { place, symptoms, linkShare: observedLinks.crossingShare(place) }
    }
    return observedLinks.isEverywhere(withoutOutliers)
      ? { place, symptoms: period.filter(involvesNoOutlier), linkShare: 1 }
      : []
  })
  // A log excerpt may not map these addresses to members, so these stalls cannot be used to detect a fault. Add them to
  // any fault found around the same time.
  const stallsWithUnknownPeers = only(failures, 'stream:stalled').filter(
    ({ subject }) => !members.has(subject),
  )
  return faults.map((fault) => {
    const nearbyStalls = during(stallsWithUnknownPeers, widened(spanOf(fault.symptoms), LASTING_S))
    return { ...fault, symptoms: fault.symptoms.concat(nearbyStalls).sort(byTime) }
  })
}

/** The links that the input can show: those of members that wrote a log or whose traffic was captured. */
class ObservedLinks {
  readonly #members: ReadonlySet<string>
  readonly #places: readonly Place[]
  readonly #observers: ReadonlySet<string>
  /** A capture at one member also shows a sample of all other links, as ping requests and gossip. */
  readonly #isCapture: boolean

  constructor(history: History, members: ReadonlySet<string>, hosts: readonly string[]) {
    this.#members = members
    this.#places = history.places.map((place) => ({
      ...place,
      members: new Set([...place.members].filter((one) => members.has(one))),
    }))
    this.#isCapture = hosts.length > 0
    const knownObservers = new Set([...hosts, ...history.writers].filter((one) => members.has(one)))
    this.#observers = knownObservers.size === 0 || history.hasAllProbes ? members : knownObservers
  }

  /**
   * Returns the failure domain whose boundary nearly all failures cross, unless chance or a few faulty members explain
   * that.
   */
  placeOf(attempts: readonly Event[]): Place | undefined {
    if (attempts.length < ATTEMPTS_MIN || secondsOf(attempts) < LASTING_S) return undefined
    if (this.#observers.size > 1 && this.#isOneObserver(attempts)) return undefined
    const candidates = this.#places.flatMap((place) => {
      const { members } = place
      const crossing = attempts.filter(
        (one) => members.has(one.observer) !== members.has(one.subject),
      )
      const [share, expectedShare] = [crossing.length / attempts.length, this.crossingShare(place)]
      if (members.size < 2 || share < CROSSING_MIN || share <= expectedShare) return []
      const surprise = attempts.length * divergence(share, expectedShare)
      const isSpread = [true, false].every((side) => this.#isSpread(crossing, place, side))
      return surprise >= SURPRISE_MIN && isSpread ? { place, surprise } : []
    })
    // A failure domain and the rest of the cluster share a boundary and score the same, so prefer the smaller one.
    const observersIn = ({ members }: Place): number =>
      [...this.#observers].filter((one) => members.has(one)).length
    candidates.sort(
      (a, b) =>
        Math.round(b.surprise - a.surprise) ||
        a.place.members.size - b.place.members.size ||
        observersIn(a.place) - observersIn(b.place),
    )
    return candidates[0]?.place
  }

  /** The share of the observed links that cross the boundary of a place. */
  crossingShare({ members: inside }: Place): number {
    const { size } = this.#members
    let peers = 0
    for (const one of this.#observers) peers += inside.has(one) ? size - inside.size : inside.size
    return peers / this.#observers.size / (size - 1)
  }

  outliersIn(attempts: readonly Event[]): Set<string> {
    const { size } = this.#members
    const outliers = [...countByMember(attempts)].filter(([member, count]) => {
      const observerShare = this.#observers.has(member) ? 1 / this.#observers.size : 0
      const share = count / attempts.length
      const expectedShare = observerShare + (this.#isCapture ? 2 : 1) / size
      const surprise = attempts.length * divergence(share, expectedShare)
      return share > OUTLIER_FACTOR * expectedShare && surprise > Math.log(size) + SURPRISE_MIN
    })
    return new Set(outliers.map(([member]) => member))
  }

  /** Whether the failures are spread too widely for the observers or a few other members to be their cause. */
  isEverywhere(attempts: readonly Event[]): boolean {
    const observers = this.#observers
    const isPartial = observers.size * 2 < this.#members.size
    const informative =
      this.#isCapture && isPartial
        ? attempts.filter((one) => !observers.has(one.observer) && !observers.has(one.subject))
        : attempts
    if (informative.length < CLUSTER_ATTEMPTS_MIN || secondsOf(informative) < LASTING_S)
      return false
    if (!this.#isCapture) {
      const affected = [...countByMember(attempts).keys()].filter((one) =>
        observers.has(one),
      ).length
      if (this.#isOneObserver(attempts) || affected < AFFECTED_MIN * observers.size) return false
    }
    // Under random loss, the worst fifth of the members take part in little more than half of the failures.
    const worst = [...countByMember(informative)]
      .filter(([member]) => !isPartial || !observers.has(member))
      .sort(([, one], [, other]) => other - one)
      .slice(0, Math.max(2, this.#members.size / 5))
    const worstMembers = new Set(worst.map(([member]) => member))
    const covered = informative.filter(
      (one) => worstMembers.has(one.observer) || worstMembers.has(one.subject),
    )
    return covered.length < BULK * informative.length
  }

  #isOneObserver(attempts: readonly Event[]): boolean {
    return [...countByMember(attempts)].some(
      ([member, count]) => this.#observers.has(member) && count >= BULK * attempts.length,
    )
  }

  /** Whether the failures involve about as many members on one side of the boundary as random failures would. */
  #isSpread(crossing: readonly Event[], { members: inside }: Place, isInside: boolean): boolean {
    const isOnSide = (member: string): boolean => inside.has(member) === isInside
    // If all observers are on this side, the input cannot show failures of its other members, so skip the test.
    const hasAllObservers = [...this.#observers].every(isOnSide)
    if (hasAllObservers) return true
    const size = isInside ? inside.size : this.#members.size - inside.size
    const counts = [...countByMember(crossing)].filter(([member]) => isOnSide(member))
    const isSelf = ([member]: [string, number]): boolean =>
      this.#observers.size * 2 < this.#members.size && this.#observers.has(member)
    const peerCounts = counts.filter((one) => !isSelf(one)).map(([, count]) => count)
    const total = peerCounts.reduce((sum, count) => sum + count, 0)
    let [membersNeeded, covered] = [0, 0]
    for (peerCounts.sort((a, b) => b - a); covered < BULK * total; membersNeeded++)
      covered += peerCounts[membersNeeded] ?? 0
    const expected = size * (1 - (1 - 1 / size) ** total)
    return membersNeeded >= SPREAD_MIN * expected && counts.length >= Math.min(3, size)
  }
}

/** Infers where the capture was taken: at the members involved in far more than their share of the captured probes. */
function captureHosts({ events, members, hasAllProbes }: History): string[] {
  const acked = hasAllProbes ? [] : only(events, 'probe:acked')
  const limit = Math.min(0.75, (OUTLIER_FACTOR * 2) / members.size) * acked.length
  const hosts = [...countByMember(acked)]
    .filter(([, count]) => count >= limit)
    .map(([member]) => member)
  return hosts.length > 0 || acked.length === 0 ? hosts : [...members]
}

/** One event per failed probe or connection. */
function failedAttemptsOf(events: readonly Event[]): Event[] {
  const lastS = new Map<string, number>()
  return events.filter(({ observer, subject, atS }) => {
    const link = `${observer} ${subject}`
    if (atS - (lastS.get(link) ?? Number.NEGATIVE_INFINITY) <= SAME_PROBE_S) return false
    lastS.set(link, atS)
    return true
  })
}

/** By member: in how many of the events it takes part. */
function countByMember(events: readonly Event[]): Map<string, number> {
  const counts = new Map<string, number>()
  for (const { observer, subject } of events) {
    counts.set(observer, (counts.get(observer) ?? 0) + 1)
    counts.set(subject, (counts.get(subject) ?? 0) + 1)
  }
  return counts
}

/** The Kullback-Leibler divergence of two Bernoulli distributions: the exponent per draw in Chernoff's bound. */
export function divergence(share: number, expectedShare: number): number {
  const term = (p: number, q: number): number => (p === 0 ? 0 : p * Math.log(p / q))
  return term(share, expectedShare) + term(1 - share, 1 - expectedShare)
}
