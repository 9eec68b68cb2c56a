/**
 * Recognizes the work of a faulty member that the input does not show: several members are declared dead by gossip, and
 * each is back at once. They are running, so one reporter that misses their acks is more likely than a fault in each.
 */

import { runsOf } from '../statistics/runs-of.ts'
import { type Episode, isRestart } from './history/episodes.ts'
import { byTime, spanOf } from './history/events.ts'
import { QUIET_S } from './locate/widespread.ts'
import type { Event } from './model/event.ts'
import { type Draft, isShallow } from './model/problem.ts'
import type { Period } from './periods.ts'

/** Two members can return quickly by coincidence. */
const MEMBERS_MIN = 3
/** A running member refutes its death as soon as the gossip reaches it. */
const REFUTED_S = 5

/** Replaces the periods of such members with one draft for each wave of deaths. */
export function takeFalseDeathWaves(
  periods: readonly Period[],
  episodes: readonly Episode[],
): { readonly waves: readonly Draft[]; readonly others: readonly Period[] } {
  const refuted = new Set(episodes.filter(isRefutedRumour).map(({ death }) => death))
  const symptomsOf = ({ memberFailures }: Period): readonly Event[] => memberFailures.symptoms
  const victims = periods
    .filter(({ draft }) => draft === undefined || isShallow(draft.cause))
    .filter((period) => symptomsOf(period).every((event) => refuted.has(event)))
    .sort((a, b) => spanOf(symptomsOf(a)).fromS - spanOf(symptomsOf(b)).fromS)
  const waves = runsOf(
    victims,
    (earlier, later) =>
      spanOf(symptomsOf(later)).fromS <= spanOf(symptomsOf(earlier)).toS + QUIET_S,
  ).filter(
    (wave) => new Set(wave.map(({ memberFailures }) => memberFailures.member)).size >= MEMBERS_MIN,
  )
  const taken = new Set(waves.flat())
  return {
    waves: waves.map((wave) => {
      const symptoms = wave.flatMap(symptomsOf).sort(byTime)
      return {
        cause: 'flapping',
        variant: 'false-deaths',
        member: undefined,
        isUnattributed: true,
        isCertain: false,
        symptoms,
        evidence: symptoms,
      }
    }),
    others: periods.filter((period) => !taken.has(period)),
  }
}

/** No log shows who suspected the member or declared it dead, and the same process was back at once. */
function isRefutedRumour({ death, end, suspicions, hasTimeout }: Episode): boolean {
  if (death === undefined || end === undefined || hasTimeout || suspicions.length > 0) return false
  return death.traits.isLogged && !isRestart(end) && end.atS - death.atS <= REFUTED_S
}
