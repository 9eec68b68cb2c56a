/** The symptoms of a history, and which of them still lack an explanation. */
import { type Episode, episodesOf } from '../history/episodes.ts'
import { byMember, during, rangeOf } from '../history/events.ts'
import type { History } from '../history/history.ts'
import { Lifecycle } from '../history/lifecycle.ts'
import { isPlanned, mayFollowCrash, symptomsOf, unsettledErrors } from '../history/symptoms.ts'
import type { Event, Signal, Span } from '../model/event.ts'
import { HubFinder } from './hubs.ts'

const FAILURE_KINDS = new Set(['probe', 'stream', 'port-closed', 'ping-req', 'late-ack'])

export class Investigation {
  readonly history: History
  readonly lifecycle: Lifecycle
  readonly hubs: HubFinder
  /** All episodes, including those caused by planned restarts. */
  readonly allEpisodes: readonly Episode[]
  /** The episodes that no planned start, leave or restart explains. */
  readonly episodes: readonly Episode[]
  /** Errors that are too recent to count as symptoms, and are not known to have stopped. */
  readonly unsettled: ReadonlySet<Event>
  readonly #symptoms: readonly Event[]
  readonly #byMember: ReadonlyMap<string, readonly Event[]>
  /** By event id. */
  readonly #isExplained: Uint8Array
  readonly #isSymptom: Uint8Array

  constructor(history: History) {
    this.history = history
    this.lifecycle = new Lifecycle(history)
    this.hubs = new HubFinder(history)
    this.allEpisodes = episodesOf(history, (event) => this.lifecycle.isFailure(event))
    this.episodes = this.allEpisodes.filter(
      (episode) => !isPlanned(episode, history, this.lifecycle),
    )
    this.#symptoms = symptomsOf(history, this.lifecycle, this.episodes)
    this.#byMember = byMember(this.#symptoms)
    this.#isExplained = new Uint8Array(history.events.reduce((n, { id }) => Math.max(n, id + 1), 0))
    this.#isSymptom = new Uint8Array(this.#isExplained.length)
    for (const { id } of this.#symptoms) this.#isSymptom[id] = 1
    const afterCrashes = history.events.filter(
      (event) => !this.isSymptom(event) && mayFollowCrash(event, history),
    )
    this.unsettled = new Set(unsettledErrors(history).concat(afterCrashes))
  }

  isSymptom({ id }: Event): boolean {
    return this.#isSymptom[id] === 1
  }

  isUnexplained({ id }: Event): boolean {
    return this.#isExplained[id] === 0
  }

  /** Unexplained symptoms with these signals, or all of them. */
  unexplained(...signals: readonly Signal[]): Event[] {
    return this.#symptoms.filter(
      (event) =>
        (signals.length === 0 || signals.includes(event.signal)) && this.isUnexplained(event),
    )
  }

  /** The same for each observer. */
  unexplainedByObserver(...signals: readonly Signal[]): [member: string, events: Event[]][] {
    return [...Map.groupBy(this.unexplained(...signals), ({ observer }) => observer)]
  }

  /**
   * A member's unexplained failures to reach peers or to be reached. Other members' deaths that it reported are
   * excluded.
   */
  failuresOf(member: string, span: Span): Event[] {
    return during(this.#byMember.get(member) ?? [], span).filter(
      (event) =>
        this.isUnexplained(event) &&
        (isFailure(event) || (isDeath(event) && event.subject === member)),
    )
  }

  /** Whether a member has unexplained failures with at least two members besides `peer`. */
  failsWithOthers(member: string, peer: string, span: Span): boolean {
    const events = this.#byMember.get(member) ?? []
    const [from, to] = rangeOf(events, span)
    const involved = new Set(['', member, peer])
    const limit = involved.size + 2
    for (let index = from; index < to && involved.size < limit; index++) {
      const event = events[index] as Event
      if (this.isUnexplained(event) && isFailure(event))
        involved.add(event.observer).add(event.subject)
    }
    return involved.size >= limit
  }

  explain(events: readonly Event[]): void {
    for (const { id } of events) this.#isExplained[id] = 1
  }
}

/** Whether the event shows that one member failed to reach another. */
export function isFailure({ signal, traits: { kind } }: Event): boolean {
  return FAILURE_KINDS.has(kind) || signal === 'suspicion'
}

export function isDeath({ traits }: Event): boolean {
  return traits.kind === 'membership'
}
