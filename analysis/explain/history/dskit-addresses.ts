/** Infers the addresses of dskit members, which log little but their names at info level. */

import { hostOf, isLoopback, withoutRandomSuffix } from '../../readers/member-labels.ts'
import type { Event } from '../model/event.ts'
import type { Snapshot } from '../observation-store.ts'
import { byTime, during, hasPurpose, only } from './events.ts'

/** The longest time from a ping to its suspicion: dskit's probe interval, doubled when local health is poor. */
const PROBE_S = 10
const SUSPICIONS_MIN = 3
/** The share of a name's suspicions that must follow a failure to reach the address. */
const SHARE_MIN = 0.8
/**
 * The best name/address pair needs this many times the suspicions of any competing pair. Failing connections delay
 * other pings, so healthy members are suspected too, but far less often.
 */
const LEAD_MIN = 2

type Pair = { readonly pod: string; readonly address: string; readonly suspicions: Event[] }

/**
 * Links dskit member names to addresses through failed probes. dskit logs a failed probe twice: the send error has the
 * peer's address, and the suspicion has its name. At info level, little else links a name to an address. Returns
 * identity events for each name and address that consistently fail together and have no close competitor. `events`
 * must still have their raw labels, not resolved member names.
 */
export function probedAddresses(events: readonly Event[]): Event[] {
  const identifiedLabels = new Set<string>()
  const pods = new Map<string, string>()
  for (const { signal, observer, subject, traits } of events) {
    if (signal === 'self' && subject !== '') pods.set(observer, withoutRandomSuffix(subject))
    if ('address' in traits && traits.address) identifiedLabels.add(traits.address).add(subject)
  }
  const failures = events
    .filter((event) => event.traits.isLogged && hasPurpose(event, 'packet'))
    .filter(({ subject }) => subject !== '' && !identifiedLabels.has(subject))
    .sort(byTime)
  const byObserver = Map.groupBy(failures, ({ observer }) => observer)
  const senders = new Set(
    failures.map(({ observer, subject }) => `${pods.get(observer)} ${subject}`),
  )
  const suspicions = only(events, 'suspicion').filter(
    ({ subject, traits }) => traits.isLogged && !identifiedLabels.has(subject),
  )
  const byPod = Map.groupBy(suspicions, ({ subject }) => withoutRandomSuffix(subject))
  const pairs = [...byPod].flatMap(([pod, podSuspicions]) =>
    // A member never sends to its own address.
    pairsOf(pod, podSuspicions, byObserver).filter(
      ({ address }) => !senders.has(`${pod} ${address}`),
    ),
  )
  const pairIndexes = [
    Map.groupBy(pairs, ({ pod }) => pod),
    Map.groupBy(pairs, ({ address }) => address),
  ]
  const isOnlyFault =
    byPod.size === 1 &&
    failures.length >= SUSPICIONS_MIN &&
    failures.every(({ subject }) => subject === failures[0]?.subject)
  const minSuspicions = isOnlyFault ? 1 : SUSPICIONS_MIN
  return pairs.flatMap((pair) => {
    const { pod, address, suspicions: pairSuspicions } = pair
    const isUnambiguous =
      pairSuspicions.length >= Math.max(minSuspicions, SHARE_MIN * (byPod.get(pod)?.length ?? 0)) &&
      pairIndexes.every((index) =>
        (index.get(pod) ?? index.get(address) ?? []).every(
          (otherPair) =>
            otherPair === pair || otherPair.suspicions.length * LEAD_MIN <= pairSuspicions.length,
        ),
      )
    const traits = { kind: 'identity', address, isLogged: true } as const
    return isUnambiguous
      ? pairSuspicions.map((event): Event => ({ ...event, signal: 'identity', traits }))
      : []
  })
}

function pairsOf(
  pod: string,
  suspicions: readonly Event[],
  failures: ReadonlyMap<string, readonly Event[]>,
): Pair[] {
  const pairs = new Map<string, Pair>()
  for (const suspicion of suspicions) {
    const { observer, atS } = suspicion
    const before = during(failures.get(observer) ?? [], { fromS: atS - PROBE_S, toS: atS })
    for (const address of new Set(before.map(({ subject }) => subject))) {
      const pair = pairs.get(address) ?? { pod, address, suspicions: [] }
      pair.suspicions.push(suspicion)
      pairs.set(address, pair)
    }
  }
  return [...pairs.values()]
}

const LOCAL_ADDRESS = /(?:read|write) tcp ([\da-f.:[\]]{1,60})->/

/**
 * Infers a dskit member's own address. At info level, dskit logs its name but not its address. Its socket errors
 * contain the address, as `LOCAL->REMOTE`. Returns identity events that link writers to their addresses. A writer
 * qualifies if all its socket errors have the same local host and no other writer has that host.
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
