/**
 * Finds the hubs: the few members that most failures have in common. A faulty member has failures with all the peers
 * that the input can show, while a healthy one has them only with the faulty members.
 */
import {
  append,
  byTime,
  compareText,
  hasPurpose,
  only,
  peersIn,
  spanOf,
  widened,
} from '../history/events.ts'
import type { History } from '../history/history.ts'
import type { Event, Span } from '../model/event.ts'

export type Hub = { readonly member: string; readonly events: readonly Event[] }
/** By peer: the failures between it and one member, in either direction. */
type Links = Map<string, Event[]>

const HUBS_MAX = 32
const SYNC_INTERVAL_S = 60
const SUSPICION_S = 15
/** The share of failures that counts as nearly all. The remainder is treated as background noise. */
export const BULK = 0.9

export class HubFinder {
  readonly #history: History
  readonly #visiblePeerCounts = new Map<string, number>()

  constructor(history: History) {
    this.#history = history
  }

  /** Greedy set cover: picks the highest-scoring member, assigns it its remaining failures, and repeats. */
  find(events: readonly Event[]): Hub[] {
    const graph = graphOf(events)
    const scores = new Map(
      [...graph].map(([member, memberLinks]) => [member, this.#score(member, memberLinks)]),
    )
    const hubs: Hub[] = []
    while (hubs.length < HUBS_MAX) {
      const [best] = [...scores].sort((a, b) => b[1] - a[1] || compareText(b[0], a[0]))
      if (best === undefined || best[1] === 0) break
      const [member] = best
      const links = graph.get(member) as Links
      hubs.push({ member, events: [...links.values()].flat().sort(byTime) })
      for (const peer of links.keys()) {
        const peerLinks = graph.get(peer)
        if (peerLinks?.delete(member)) scores.set(peer, this.#score(peer, peerLinks))
      }
      scores.delete(member)
    }
    return hubs
  }

  /** The number of failures, discounted if they are confined to some of the member's peers. */
  #score(member: string, links: Links): number {
    const counts = [...links.values()].map(({ length }) => length).sort((a, b) => b - a)
    const total = counts.reduce((sum, count) => sum + count, 0)
    if (total === 0) return 0
    let [peers, covered, blamedCount] = [0, 0, 0]
    while (covered < BULK * total) covered += counts[peers++] as number
    for (const events of links.values()) {
      for (const event of events) if (defaultCulprit(event) === member) blamedCount += 1
    }
    const visiblePeerCount = Math.max(this.#visiblePeers(member), links.size)
    // One failed probe is reported up to three times: by UDP, by TCP and as a suspicion.
    const failedProbeCount = Math.max(links.size, total / 3)
    const expectedPeers = visiblePeerCount * (1 - (1 - 1 / visiblePeerCount) ** failedProbeCount)
    const spread = Math.min(1, peers / expectedPeers)
    // Two peers failing independently is more likely than one member failing to reach exactly two of its peers.
    const isCoincidence =
      blamedCount === 0 &&
      links.size === 2 &&
      visiblePeerCount > 2 &&
      [...links.values()].every((linkFailures) =>
        linkFailures.some(({ signal }) => signal === 'suspicion'),
      ) &&
      !this.#isCutOff(member, links)
    const [link] = links.size === 1 ? links.values() : []
    const isUnlikely =
      isCoincidence || (link !== undefined && this.#connectsElsewhere(member, link))
    return total * spread ** 2 * (isUnlikely ? 0.45 : 1) * (1 + (0.05 * blamedCount) / total)
  }

  /** Whether the member declared a further peer dead without any confirmation, or wrote the only log and was suspected. */
  #isCutOff(member: string, links: Links): boolean {
    const span = spanOf([...links.values()].flat().sort(byTime))
    const around = this.#history.of(member, widened(span, SUSPICION_S))
    return (
      (this.#history.writers.size === 1 && wasSuspected(member, span, this.#history)) ||
      around.some(
        ({ traits, observer, subject }) =>
          traits.kind === 'membership' &&
          traits.confirmations === 0 &&
          observer === member &&
          !links.has(subject),
      )
    )
  }

  /** Whether the member's other TCP connections worked while those on one link failed. */
  #connectsElsewhere(member: string, failures: readonly Event[]): boolean {
    if (!failures.every(({ traits }) => traits.kind === 'stream')) return false
    const { fromS, toS } = spanOf(failures)
    // Check the full history: this member's failures on other links may already be attributed to another member.
    const nearby = this.#history.about(member, widened({ fromS, toS }, SYNC_INTERVAL_S))
    const timeouts = only(nearby, 'stream:connect-timeout')
    const isTarget = failures.some((event) => event.subject === member)
    if (isTarget && peersIn(timeouts, member).size > 1) return false
    // Every member starts state syncs regularly, so if this member were faulty, its own log would show a failed sync.
    const isOnlyTarget = failures.every(
      (event) => event.subject === member && hasPurpose(event, 'sync'),
    )
    if (isOnlyTarget && this.#history.writers.has(member)) return true
    const around = this.#history.of(member, { fromS, toS: toS + SYNC_INTERVAL_S })
    return peersIn(failures.concat(only(around, 'stream:ok')), member).size > 1
  }

  /** The number of peers with which the input would show a failure of this member. */
  #visiblePeers(member: string): number {
    const cached = this.#visiblePeerCounts.get(member)
    if (cached !== undefined) return cached
    const { writers, members, hasRoster } = this.#history
    const probedPeers = new Set<string>()
    for (const { traits, observer, subject } of this.#history.of(member)) {
      if (traits.kind === 'probe') probedPeers.add(observer === member ? subject : observer)
    }
    const loggedPeerCount = writers.has(member) ? members.size - (hasRoster ? 1 : 0) : writers.size
    const visiblePeerCount = Math.max(loggedPeerCount, probedPeers.size) || members.size - 1
    this.#visiblePeerCounts.set(member, visiblePeerCount)
    return visiblePeerCount
  }
}

/** Whether the member refuted a suspicion or its own death. It may learn of those only at the next state sync. */
export function wasSuspected(member: string, { fromS, toS }: Span, history: History): boolean {
  return history
    .by(member, { fromS, toS: toS + SYNC_INTERVAL_S })
    .some(({ traits }) => traits.kind === 'refutation' && traits.of !== 'alive')
}

/** The member to blame in a tie: the one that did not respond, or the one whose join was rejected. */
function defaultCulprit({ traits, observer, subject }: Event): string {
  return traits.kind === 'rejection' && traits.isOutbound ? observer : subject || observer
}

function graphOf(events: readonly Event[]): Map<string, Links> {
  const graph = new Map<string, Links>()
  const add = (member: string, peer: string, event: Event): void => {
    if (member === '') return
    if (!graph.has(member)) graph.set(member, new Map())
    append(graph.get(member) as Links, peer, event)
  }
  for (const event of events) {
    const { observer, subject } = event
    add(observer, observer === subject ? '' : subject, event)
    if (observer !== subject) add(subject, observer, event)
  }
  return graph
}
