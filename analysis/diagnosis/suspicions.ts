/** Lists each suspicion once per reporter and episode, with its outcome and the finding that explains it. */
import { type Episode, isConfirmation, isRestart } from './history/episodes.ts'
import { during, only } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'
import type { Finding } from './model/finding.ts'

export type Suspicion = {
  readonly member: string
  /** The reporter; empty if only the death is known. */
  readonly by: string
  readonly startedAtS: number
  readonly endedAtS: number | null
  /** `confirmed`: declared dead. `superseded`: the member left or restarted. `open`: no outcome was seen. */
  readonly outcome: 'refuted' | 'confirmed' | 'superseded' | 'open'
  readonly episode: Episode
  readonly finding: Finding | undefined
}

export function suspicionsOf(
  episodes: readonly Episode[],
  findings: readonly Finding[],
): Suspicion[] {
  const byMember = Map.groupBy(findings, ({ member }) => member)
  const findingOf = (event: Event): Finding | undefined =>
    [event.subject, event.observer, undefined]
      .flatMap((member) => byMember.get(member) ?? [])
      .find(({ symptoms }) =>
        during(symptoms, { fromS: event.atS, toS: event.atS }).includes(event),
      )
  return episodes
    .flatMap((episode) => {
      const { member, suspicions, death, end } = episode
      const ending = death ?? end
      const raised = suspicions.filter((event, index) => index === 0 || !isConfirmation(event))
      return (raised.length === 0 && death ? [death] : raised).map(
        (event): Suspicion => ({
          member,
          by: event === death ? '' : event.observer,
          startedAtS: event.atS,
          endedAtS: ending === undefined ? null : Math.max(event.atS, ending.atS),
          outcome: outcomeOf(episode),
          episode,
          finding: findingOf(event),
        }),
      )
    })
    .sort((one, other) => one.startedAtS - other.startedAtS)
}

function outcomeOf({ death, end }: Episode): Suspicion['outcome'] {
  if (death !== undefined) return 'confirmed'
  if (end === undefined) return 'open'
  return isRestart(end) || end.signal === 'membership:left' ? 'superseded' : 'refuted'
}

export type Answers = { readonly probes: number; readonly answered: number }

const AROUND_S = 3

/** How the reporter and the suspect fared with other members at that time. */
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
