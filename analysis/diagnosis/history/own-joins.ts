/**
 * Identifies a log's writer from its own join. A member lists itself first, and without a start banner that line looks
 * like a peer's join.
 */
import type { Event } from '../model/event.ts'
import { UNKNOWN_WRITER } from '../model/observation-base.ts'
import { hasPurpose } from './events.ts'

/** Maps a log's label to its writer, if the log opens with a join, lists no other member and then finds no peers. */
export function ownJoinsIn(events: readonly Event[]): Map<string, string> {
  const [names, withoutPeers] = [new Map<string, string | undefined>(), new Set<string>()]
  for (const event of events) {
    const { observer, subject, signal, traits } = event
    if (!traits.isLogged || observer === UNKNOWN_WRITER || traits.kind === 'started') continue
    const name = names.get(observer)
    if (traits.kind === 'self' && subject === '') continue
    if (traits.kind === 'stream' && traits.mayBeSelf) continue
    if (!names.has(observer))
      names.set(observer, signal === 'membership:alive' ? subject : undefined)
    else if (name === undefined) continue
    else if (findsNoPeers(event)) withoutPeers.add(observer)
    // A Consul server joins its WAN pool too, with a suffix.
    else if (
      signal !== 'membership:alive' ||
      !(subject === name || name.startsWith(`${subject}.`) || subject.startsWith(`${name}.`))
    )
      names.set(observer, undefined)
  }
  return new Map(
    [...names].flatMap(([label, name]) =>
      name !== undefined && withoutPeers.has(label) ? [[label, name]] : [],
    ),
  )
}

function findsNoPeers(event: Event): boolean {
  const { signal, traits } = event
  if (traits.kind === 'cluster-size') return traits.size === 1
  if (traits.kind === 'leaderless') return true
  if (traits.kind === 'overload') return traits.isIdle === true
  return traits.kind === 'bad-seed' || (hasPurpose(event, 'join') && signal !== 'stream:ok')
}
