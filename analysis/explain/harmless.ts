/** Collects log warnings that look like failures but that the diagnosis found to be normal. */
import { leaderlessErrors } from './elections.ts'
import { append, hasPurpose } from './history/events.ts'
import { isAboutPredecessor } from './history/symptoms.ts'
import type { Investigation } from './locate/investigation.ts'
import type { Event } from './model/event.ts'

export type Harmless = {
  /**
   * `startup`: a seed or the ring was not ready yet. `departure`: the peer had left or was restarting. `restart`: the
   * member corrected what peers remembered of its previous process. `election`: Raft was briefly without a leader.
   */
  readonly kind: 'startup' | 'departure' | 'restart' | 'election'
  readonly events: readonly Event[]
}

export function harmlessIn(investigation: Investigation): Harmless[] {
  const { history, lifecycle } = investigation
  const inElections = new Set(leaderlessErrors(history).inElections)
  const mayHaveFailed = new Set(lifecycle.unclear.map(({ subject }) => subject))
  const kindOf = (event: Event): Harmless['kind'] | undefined => {
    const { signal, traits, subject, observer, atS } = event
    if (signal === 'leaderless') return inElections.has(event) ? 'election' : undefined
    const isFailure =
      ['suspicion', 'misdirected', 'ring', 'refutation', 'raft-peer'].includes(traits.kind) ||
      (traits.kind === 'stream' && signal !== 'stream:ok')
    if (!traits.isLogged || !isFailure || investigation.isSymptom(event)) return undefined
    if (investigation.unsettled.has(event) || mayHaveFailed.has(subject)) return undefined
    if (lifecycle.isAway(subject, atS) || lifecycle.isAway(observer, atS)) return 'departure'
    if (traits.kind === 'ring' || hasPurpose(event, 'join')) return 'startup'
    const isOwnPast = traits.kind === 'refutation' && traits.of === 'alive'
    return isOwnPast || isAboutPredecessor(event, history) ? 'restart' : undefined
  }
  const kinds = new Map<Harmless['kind'], Event[]>()
  for (const event of history.events) {
    const kind = kindOf(event)
    if (kind !== undefined) append(kinds, kind, event)
  }
  return [...kinds].map(([kind, events]) => ({ kind, events }))
}
