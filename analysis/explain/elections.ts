/** Tells Raft's elections, which every start has, from a lasting lack of a leader, which stops a cluster despite gossip. */
import { burstsOf, only, secondsOf, spanOf } from './history/events.ts'
import type { History } from './history/history.ts'
import type { Event } from './model/event.ts'

/** Servers that can reach each other elect a leader within this time. */
const ELECTION_S = 60
/** An agent without a leader repeats its error at least this often, and backs off to it. */
const REPEAT_S = 150
/** Errors that return this often, each time within `RECURRENCE_S`, are not taken for separate elections. */
const RECURRENCES_MIN = 3
const RECURRENCE_S = 600

/** Splits the "no leader" errors into those of an election that ended, and those that lasted or may still last. */
export function leaderlessErrors(history: History): {
  readonly inElections: readonly Event[]
  readonly lasting: readonly Event[]
} {
  const errors = only(history.events, 'leaderless')
  const recurring = new Set(
    burstsOf(errors.filter(lacksLeader), RECURRENCE_S)
      .filter((series) => burstsOf(series, REPEAT_S).length >= RECURRENCES_MIN)
      .flat(),
  )
  const isElection = (burst: readonly Event[]): boolean => {
    const last = burst.at(-1) as Event
    const hasEnded =
      // A lone server elects itself, so any later line shows that.
      (history.members.size === 1 && history.span.toS > spanOf(burst).toS) ||
      !lacksLeader(last) ||
      history.span.toS - spanOf(burst).toS > ELECTION_S / 2
    return hasEnded && !recurring.has(last) && secondsOf(burst) <= ELECTION_S
  }
  const bursts = burstsOf(errors, REPEAT_S)
  return {
    inElections: bursts.filter(isElection).flat(),
    lasting: bursts.filter((burst) => !isElection(burst)).flat(),
  }
}

/**
 * `unanswered` are those of `errors` that no election follows, in any log. `hadLeader` says whether an election came before them,
 * so that the leader was lost again.
 */
export function sinceLastElection(
  errors: readonly Event[],
  history: History,
): { readonly unanswered: readonly Event[]; readonly hadLeader: boolean } {
  let electedAtS = Number.NEGATIVE_INFINITY
  for (const { traits, atS } of history.events) {
    if (traits.kind === 'leaderless' && traits.isFollowedByLeader)
      electedAtS = Math.max(electedAtS, atS + (traits.leaderInS ?? 0))
  }
  const isAfterLeader = ({ traits }: Event): boolean =>
    traits.kind === 'leaderless' && traits.isAfterLeader === true
  // Within one second, only the order of a log's own lines counts.
  const unanswered = errors
    .filter(lacksLeader)
    .filter((error) => error.atS > electedAtS || (error.atS === electedAtS && isAfterLeader(error)))
  return { unanswered, hadLeader: Number.isFinite(electedAtS) || unanswered.some(isAfterLeader) }
}

function lacksLeader({ traits }: Event): boolean {
  return traits.kind === 'leaderless' && traits.isFollowedByLeader !== true
}
