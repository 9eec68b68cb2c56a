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

function lacksLeader({ traits }: Event): boolean {
  return traits.kind === 'leaderless' && traits.isFollowedByLeader !== true
}
