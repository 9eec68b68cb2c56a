/** Groups all reports about a member into episodes: from the first suspicion to its refutation or return. */
import type { Event, Span } from '../model/event.ts'
import { compareText, overlaps, widened } from './events.ts'
import type { History } from './history.ts'

export class Episode {
  /** The first and the latest report. */
  readonly first: Event
  latest: Event
  /** One per reporter. The observer is empty if the reporter is unknown. */
  suspicions: Event[] = []
  /** The first declaration of death. */
  death: Event | undefined
  /** The most peer confirmations that any log reports. */
  confirmations = 0
  /** Whether a log shows its own suspicion timer expiring. Otherwise the logs learned of the death by gossip. */
  hasTimeout = false
  /** The refutation, rejoin, restart or graceful leave that ended it. */
  end: Event | undefined
  /** The member's next episode. */
  next: Episode | undefined

  constructor(report: Event) {
    this.first = report
    this.latest = report
  }

  get member(): string {
    return this.first.subject
  }

  get fromS(): number {
    return this.first.atS
  }

  get toS(): number {
    return this.latest.atS
  }
}

/** Timestamp tolerance. Many logs have whole seconds only, so a refutation can appear to precede its suspicion. */
const CLOCK_ERROR_S = 1.1
/** In probe intervals: a probe that began before a death may fail this much later. */
const IN_FLIGHT_INTERVALS = 15
/** In probe intervals: memberlist's longest suspicion timeout for up to ten members, with a margin. */
const SUSPICION_TIMEOUT_INTERVALS = 37
/** How long an outdated update may keep circulating. */
const STALE_S = 60

/** Returns all episodes in time order. `isDeath` decides whether a departure of unknown kind was a failure. */
export function episodesOf(history: History, isDeath: (event: Event) => boolean): Episode[] {
  return [...new Set([...history.members, ...history.writers])]
    .flatMap((member) => {
      const [lan, wan] = [new EpisodeTracker(member, history), new EpisodeTracker(member, history)]
      for (const event of history.of(member)) {
        const isFailure = event.signal === 'membership:gone' && isDeath(event)
        if (event.traits.isWan || event.signal === 'started') wan.observe(event, isFailure)
        if (!event.traits.isWan) lan.observe(event, isFailure)
      }
      // A Consul server's failure appears in both the LAN pool and, later, the slower WAN pool. Count it once.
      const duplicatesLanEpisode = (episode: Span): boolean =>
        lan.episodes.some((other) => overlaps(episode, widened(other, STALE_S)))
      return lan.episodes.concat(wan.episodes.filter((episode) => !duplicatesLanEpisode(episode)))
    })
    .sort((one, other) => one.fromS - other.fromS || compareText(one.member, other.member))
}

/** How long the member was affected. A death lasts until the member returns. */
export function durationOf({ fromS, toS, death, end, next }: Episode): Span {
  return {
    fromS,
    toS: end?.atS ?? (death === undefined ? toS : (next?.fromS ?? Number.POSITIVE_INFINITY)),
  }
}

export function isRestart({ signal, traits }: Event): boolean {
  return signal === 'started' || (traits.kind === 'membership' && traits.isRestart === true)
}

export function isConfirmation({ traits }: Event): boolean {
  return traits.kind === 'suspicion' && traits.isConfirmation === true
}

class EpisodeTracker {
  readonly episodes: Episode[] = []
  readonly #member: string
  readonly #history: History
  /** The members that suspected this member. This field and the following ones describe the latest episode. */
  readonly #reporters = new Set<string>()
  /** By observer: its report that the member is dead. */
  readonly #declarers = new Map<string, Event>()
  /** The observers that declared the member dead and later saw it alive. */
  readonly #sawReturn = new Set<string>()
  #incarnation: number | undefined

  constructor(member: string, history: History) {
    this.#member = member
    this.#history = history
  }

  observe(event: Event, isFailure: boolean): void {
    const { signal, observer, subject } = event
    if (observer === this.#member && signal === 'refutation') this.#onRefutation(event)
    if (observer === this.#member && signal === 'started') this.#endEpisode(event)
    if (subject !== this.#member) return
    if (signal === 'membership:alive') this.#onAlive(event)
    if (signal === 'membership:left' && !this.episodes.at(-1)?.death) this.#endEpisode(event)
    if (observer === this.#member) return
    if (signal === 'suspicion') this.#onSuspicion(event)
    if (signal === 'membership:dead' || isFailure) this.#onDeath(event)
  }

  #onSuspicion(event: Event): void {
    const last = this.episodes.at(-1)
    if (last?.end !== undefined && this.#isLate(event, last.end)) {
      if (!last.death && event.atS - last.end.atS <= CLOCK_ERROR_S) this.#addSuspicion(last, event)
      return
    }
    // A member does not probe a peer that it considers dead, so the peer must have returned without a log line.
    const sinceDeathS = event.atS - (this.#declarers.get(event.observer)?.atS ?? event.atS)
    const hasReturned =
      event.value === undefined &&
      sinceDeathS > IN_FLIGHT_INTERVALS * this.#history.probeIntervalS(event)
    const episode =
      (hasReturned ? undefined : this.#currentEpisode(event)) ?? this.#startEpisode(event)
    episode.latest = event
    this.#incarnation = event.value ?? this.#incarnation
    if (episode.death === undefined || this.#history.isFirstHand(event))
      this.#addSuspicion(episode, event)
  }

  #onDeath(event: Event): void {
    const { observer, traits, atS } = event
    const last = this.episodes.at(-1)
    const earlierDeath = this.#declarers.get(observer)
    const isNewDeath =
      this.#sawReturn.has(observer) ||
      (earlierDeath !== undefined &&
        isTimeout(earlierDeath) &&
        isTimeout(event) &&
        atS > earlierDeath.atS + 1)
    const episode =
      last?.end !== undefined && this.#isStaleDeath(event, last, isNewDeath)
        ? last
        : ((isNewDeath ? undefined : this.#currentEpisode(event)) ?? this.#startEpisode(event))
    if (episode.end === undefined) episode.latest = event
    this.#incarnation ??= event.value
    episode.death ??= event
    episode.hasTimeout ||= isTimeout(event)
    if (traits.kind === 'membership') {
      episode.confirmations = Math.max(episode.confirmations, traits.confirmations ?? 0)
    }
    if (!this.#declarers.has(observer) || isTimeout(event)) this.#declarers.set(observer, event)
  }

  /** A refutation proves a suspicion, even if the reporter's log is missing. */
  #onRefutation(event: Event): void {
    if (event.traits.kind !== 'refutation' || event.traits.of === 'alive') return
    const reporter = event.subject === this.#member ? '' : event.subject
    const last = this.episodes.at(-1)
    const sinceEndS = event.atS - (last?.end?.atS ?? Number.NEGATIVE_INFINITY)
    const isKnownReporter =
      reporter === '' || this.#reporters.has(reporter) || last?.death !== undefined
    const isRepeat = isKnownReporter && sinceEndS <= CLOCK_ERROR_S
    const episode = this.#currentEpisode(event)
    if (event.traits.isLogged && !isRepeat && (episode === undefined || !isKnownReporter)) {
      const impliedSuspicion: Event = {
        ...event,
        signal: 'suspicion',
        observer: reporter,
        subject: this.#member,
      }
      this.#addSuspicion(episode ?? this.#startEpisode(impliedSuspicion), impliedSuspicion)
    }
    this.#endEpisode(event)
  }

  #onAlive(event: Event): void {
    const { observer, value } = event
    const isInvolved = this.#declarers.has(observer) || this.#reporters.has(observer)
    const isNewer = value !== undefined && value > (this.#incarnation ?? -1)
    if (this.#declarers.has(observer)) this.#sawReturn.add(observer)
    if (isInvolved || isNewer || isRestart(event)) this.#endEpisode(event)
  }

  #endEpisode(event: Event): void {
    const episode = this.#currentEpisode(event)
    if (episode !== undefined) episode.end = event
    if (isRestart(event)) this.#incarnation = undefined
  }

  /** Whether a report is about the episode that `end` closed. */
  #isLate({ value, atS }: Event, end: Event): boolean {
    if (value === undefined || this.#incarnation === undefined)
      return atS - end.atS <= CLOCK_ERROR_S
    const hasAdvanced = end.value === undefined || end.value > this.#incarnation
    return hasAdvanced && value <= this.#incarnation && atS - end.atS <= STALE_S
  }

  /** Whether the observer reports a death only because it has not yet learned that the episode ended. */
  #isStaleDeath(event: Event, { end, death }: Episode, isNewDeath: boolean): boolean {
    if (end === undefined || event.atS - end.atS > STALE_S) return false
    if (event.value !== undefined) return this.#isLate(event, end)
    return !isNewDeath && (death !== undefined || this.#reporters.has(event.observer))
  }

  /** The open episode, unless its suspicions must have timed out by now. */
  #currentEpisode(event: Event): Episode | undefined {
    const last = this.episodes.at(-1)
    if (last === undefined || last.end !== undefined) return undefined
    const { members, hasRoster } = this.#history
    const scale = Math.max(hasRoster ? 1 : 2, Math.log10(members.size))
    const timeoutS = SUSPICION_TIMEOUT_INTERVALS * scale * this.#history.probeIntervalS(event)
    const isOpen = last.death !== undefined || !event.traits.isLogged
    return isOpen || event.atS - last.toS <= timeoutS ? last : undefined
  }

  #startEpisode(report: Event): Episode {
    for (const state of [this.#reporters, this.#declarers, this.#sawReturn]) state.clear()
    this.#incarnation = undefined
    const episode = new Episode(report)
    const last = this.episodes.at(-1)
    if (last !== undefined) last.next = episode
    this.episodes.push(episode)
    return episode
  }

  #addSuspicion(episode: Episode, event: Event): void {
    if (this.#reporters.has(event.observer)) {
      if (event.traits.isLogged) return
      const index = episode.suspicions.findIndex(
        (one) => one.observer === event.observer && isConfirmation(one),
      )
      if (index >= 0) episode.suspicions[index] = event
      return
    }
    this.#reporters.add(event.observer)
    // The first push would make V8 reserve room for 17 elements, which adds up over many short episodes.
    if (episode.suspicions.length === 0) episode.suspicions = [event]
    else episode.suspicions.push(event)
  }
}

function isTimeout({ traits }: Event): boolean {
  return traits.kind === 'membership' && traits.isTimeout === true && traits.isLogged
}
