/** Matches logs to members where peers use generated ids, and an excerpt lacks the line with its writer's own id. */
import type { Event } from '../model/event.ts'
import { UNKNOWN_WRITER } from '../model/observation-base.ts'
import { append, during, only } from './events.ts'
import { isGeneratedId, parseAddress } from './labels.ts'

export type WriterMatches = {
  /** By log label. */
  readonly members: ReadonlyMap<string, string>
  /** Labels that are probably among the anonymous members, though it is unknown which. */
  readonly unmatched: readonly string[]
}

/** A reachable member refutes a suspicion within this time. */
const REFUTATION_S = 2

export function matchWriters(events: readonly Event[]): WriterMatches {
  const [writers, subjects] = [new Set<string>(), new Set<string>()]
  for (const { observer, subject, traits } of events) {
    if (traits.isLogged && observer !== UNKNOWN_WRITER) writers.add(observer)
    if (traits.kind !== 'stream' && traits.kind !== 'rejection') subjects.add(subject)
  }
  const isAnonymous = (label: string): boolean => isGeneratedId(label) || !!parseAddress(label)
  const labels = new Set([...writers].filter((one) => !subjects.has(one) && !isAnonymous(one)))
  const free = new Set([...subjects].filter((one) => !writers.has(one) && isAnonymous(one)))
  const members = new Map<string, string>()
  if (writers.size < 2 || labels.size === 0 || free.size === 0) return { members, unmatched: [] }
  const votes = votesIn(events)
  const contacts = events.filter(
    ({ traits }) =>
      traits.kind === 'probe' || traits.kind === 'suspicion' || traits.kind === 'identity',
  )
  const byWriter = Map.groupBy(contacts, ({ observer }) => observer)
  for (const label of [...labels].sort()) {
    // A member never probes or syncs with itself.
    const peers = new Set(byWriter.get(label)?.map(({ subject }) => subject))
    const candidates = [...free].filter((one) => !peers.has(one))
    const voted = candidates.filter((one) => votes.get(label)?.includes(one))
    const [match, ...others] = voted.length > 0 || peers.size < 2 ? voted : candidates
    if (match === undefined || others.length > 0) continue
    members.set(label, match)
    labels.delete(label)
    free.delete(match)
  }
  return { members, unmatched: [...labels].sort().slice(0, free.size) }
}

/** A suspicion in one log and its refutation in another name each other's writers. */
function votesIn(events: readonly Event[]): Map<string, string[]> {
  const suspicions = only(events, 'suspicion')
  const votes = new Map<string, string[]>()
  for (const { observer, subject, atS } of only(events, 'refutation')) {
    const [suspicion, ...others] = during(suspicions, { fromS: atS - REFUTATION_S, toS: atS })
    if (suspicion === undefined || others.length > 0 || suspicion.observer === observer) continue
    append(votes, observer, suspicion.subject)
    append(votes, suspicion.observer, subject)
  }
  return votes
}
