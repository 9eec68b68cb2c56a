/** Lists each suspicion once per reporter and episode, with its outcome and the problem that explains it. */
import { type Episode, isConfirmation, isRestart } from './history/episodes.ts'
import { during, only } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Problem } from './model/problem.ts'

/**
 * One reporter's suspicion. A long log has hundreds of thousands, so to save memory the fields are computed from the
 * episode instead of being stored.
 */
export class Suspicion {
  readonly episode: Episode
  readonly finding: Problem | undefined
  readonly #report: Event

  constructor(report: Event, episode: Episode, problem: Problem | undefined) {
    this.#report = report
    this.episode = episode
    this.finding = problem
  }

  get member(): string {
    return this.episode.member
  }

  /** The reporter; empty if only the death is known. */
  get by(): string {
    return this.#report === this.episode.death ? '' : this.#report.observer
  }

  get startedAtS(): number {
    return this.#report.atS
  }

  get endedAtS(): number | null {
    const lastEvent = this.episode.death ?? this.episode.end
    return lastEvent === undefined ? null : Math.max(this.startedAtS, lastEvent.atS)
  }

  /** `confirmed`: declared dead. `superseded`: the member left or restarted. `open`: no outcome was seen. */
  get outcome(): 'refuted' | 'confirmed' | 'superseded' | 'open' {
    const { death, end } = this.episode
    if (death !== undefined) return 'confirmed'
    if (end === undefined) return 'open'
    return isRestart(end) || end.signal === 'membership:left' ? 'superseded' : 'refuted'
  }
}

export function suspicionsOf(
  episodes: readonly Episode[],
  problems: readonly Problem[],
): Suspicion[] {
  const byMember = Map.groupBy(problems, ({ member }) => member)
  const problemOf = (event: Event): Problem | undefined =>
    [event.subject, event.observer, undefined]
      .flatMap((member) => byMember.get(member) ?? [])
      .find(({ symptoms }) =>
        during(symptoms, { fromS: event.atS, toS: event.atS }).includes(event),
      )
  return episodes
    .flatMap((episode) => {
      const { suspicions, death } = episode
      const independentSuspicions = suspicions.filter(
        (event, index) => index === 0 || !isConfirmation(event),
      )
      return (independentSuspicions.length === 0 && death ? [death] : independentSuspicions).map(
        (event) => new Suspicion(event, episode, problemOf(event)),
      )
    })
    .sort((one, other) => one.startedAtS - other.startedAtS)
}

export type Answers = { readonly probes: number; readonly answered: number }

const AROUND_S = 3

/** Counts the probes and acks that the reporter and the suspect each had with other members around that time. */
export function answersAround(
  { member, by, startedAtS }: Suspicion,
  history: History,
): { readonly toAccuser: Answers; readonly ofAccused: Answers } {
  const span = { fromS: startedAtS - AROUND_S, toS: startedAtS + AROUND_S }
  const answers = (of: string, isCounted: (event: Event) => boolean): Answers => {
    const probes = history
      .of(of, span)
      .filter(
        (event) => event.traits.kind === 'probe' && !event.traits.isLogged && isCounted(event),
      )
    return { probes: probes.length, answered: only(probes, 'probe:acked').length }
  }
  return {
    toAccuser: answers(by, ({ observer, subject }) => observer === by && subject !== member),
    ofAccused: answers(member, ({ observer, subject }) => observer !== by && subject === member),
  }
}
