/**
 * Infers a dskit member's own address. At info level, dskit logs its name but not its address. Its socket errors
 * contain the address, as `LOCAL->REMOTE`.
 */
import type { Event } from '../model/event.ts'
import type { Snapshot } from '../observation-store.ts'
import { only } from './events.ts'
import { hostOf, isLoopback, withoutRandomSuffix } from './labels.ts'

const LOCAL_ADDRESS = /(?:read|write) tcp ([\da-f.:[\]]{1,60})->/

/**
 * Returns identity events that link writers to their addresses. A writer qualifies if all its socket errors have the
 * same local host and no other writer has that host.
 */
export function socketAddresses({ events, original }: Snapshot): Event[] {
  const selfEvents = only(events, 'self').filter(({ subject }) => subject !== '')
  const hostsByWriter = new Map(selfEvents.map(({ observer }) => [observer, new Set<string>()]))
  for (const event of only(events, 'stream:stalled', 'stream:closed')) {
    const local = LOCAL_ADDRESS.exec(original(event).ref.text ?? '')?.[1]
    if (local !== undefined) hostsByWriter.get(event.observer)?.add(hostOf(local))
  }
  const writerAddresses = selfEvents.flatMap((event) => {
    const [address, secondAddress] = hostsByWriter.get(event.observer) ?? []
    return address === undefined || secondAddress !== undefined || isLoopback(address)
      ? []
      : { event, address }
  })
  return [...Map.groupBy(writerAddresses, ({ address }) => address).values()]
    .filter(
      (sameAddress) =>
        new Set(sameAddress.map(({ event }) => withoutRandomSuffix(event.subject))).size === 1,
    )
    .flat()
    .map(({ event, address }) => ({
      ...event,
      signal: 'identity',
      traits: { kind: 'identity', address, isLogged: true },
    }))
}
