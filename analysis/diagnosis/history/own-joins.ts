/**
 * Identifies a log's writer from its own join. A member lists itself first, and without a start banner that line looks
 * like a peer's join.
 */
import type { Event } from '../model/event.ts'
import { UNKNOWN_WRITER } from '../model/observation.ts'
import { hasPurpose } from './events.ts'
import { isLoopback } from './labels.ts'

/**
 * Maps a log's label to its writer, if the log opens with a join and lists no other member, and either shows that the
 * join is its own or is one of several such logs that do not mention each other.
 */
export function ownJoinsIn(events: readonly Event[]): Map<string, string> {
  const [names, confirmed] = [new Map<string, string | undefined>(), new Set<string>()]
  for (const event of events) {
    const { observer, subject, signal, traits } = event
    if (!traits.isLogged || observer === UNKNOWN_WRITER || traits.kind === 'started') continue
    const name = names.get(observer)
    if (traits.kind === 'self' && subject === '') continue
    if (traits.kind === 'stream' && traits.mayBeSelf) continue
    if (!names.has(observer))
      names.set(observer, signal === 'membership:alive' ? subject : undefined)
    else if (name === undefined) continue
    else if (findsNoPeers(event)) confirmed.add(observer)
    else if (signal !== 'membership:alive') names.set(observer, undefined)
    // A Consul server joins its WAN pool too, with a suffix. A peer's LAN join would come first.
    else if (name.startsWith(`${subject}.`)) confirmed.add(observer)
    else if (subject !== name && !subject.startsWith(`${name}.`)) names.set(observer, undefined)
    else if ('address' in traits && isLoopback(traits.address ?? '')) confirmed.add(observer)
  }
  const isStranger = ([label, name]: [string, string | undefined]): boolean =>
    !!name && [...names].every(([one, its]) => one === label || !`${one} ${its}`.includes(name))
  const areStrangers = names.size > 1 && [...names].every(isStranger)
  return new Map(
    [...names].flatMap(([label, name]) =>
      name !== undefined && (areStrangers || confirmed.has(label)) ? [[label, name]] : [],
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
