/**
 * If the delay of a probe's ack varies widely, no pairing finds it, and a prompt state sync is timed in its place. These
 * tests need no pairs. They account for the unpaired messages, and so notice such acks whatever their delay.
 */
import { quantile, sum } from 'simple-statistics'
import { gapsBetweenSends } from './background-requests.ts'
import { ROUND_NS, type RoundTrip, responseNs, spanOf } from './inferred-cycle.ts'
import { haveOneWayTypes, offTimer, withoutTimed } from './one-way-gossip.ts'
import { type Message, sentBetween, Traffic, type Transfer } from './pair-messages.ts'
import { REACTION_RATIO, withoutReceipts } from './unaccounted-messages.ts'

/** `possible`: some messages do not behave like gossip. `likely`: as many of them go in each direction. */
export type HiddenAcks = 'possible' | 'likely'

const STRAYS_MIN = { inCluster: 16, inTrace: 8 }
/** Fewer messages for each timed pair may be those that pairing missed. */
const STRAY_SHARE_MIN = 0.02
/** If each member sends them this seldom, they are more like state syncs than like probes. */
const SELDOM_NS = 2e9
/** Messages last if they occur in each of this many parts of the time. */
const PARTS = 5
/** The squared difference between the two directions, divided by their sum, is 1 on average for random targets. */
const IMBALANCE_MAX = 0.15

/** With an `observer`, only its own messages count, because a trace shows too few of a peer's to find their timer. */
export function hiddenAcks(
  unpaired: readonly Transfer[],
  timed: readonly RoundTrip[],
  all: readonly Transfer[],
  observer: string | undefined,
): HiddenAcks | undefined {
  const countMin = Math.max(
    observer === undefined ? STRAYS_MIN.inCluster : STRAYS_MIN.inTrace,
    STRAY_SHARE_MIN * timed.length,
  )
  if (unpaired.length < countMin) return undefined
  // These tests can withhold the RTT, so they allow for the slower replies.
  const reactionNs = REACTION_RATIO * quantile(timed.map(responseNs), 0.75)
  const traffic = new Traffic(withoutReceipts(unpaired, timed, reactionNs))
  if (haveOneWayTypes(traffic.messages, timed)) return undefined
  // Gossip keeps to its sender's timer, whereas acks follow the timers of the other members.
  const unexplained = (messages: readonly Message[]): Message[] =>
    unprompted(messages, all, reactionNs).filter(
      (one) => traffic.responses(one, reactionNs).length === 0,
    )
  if (observer !== undefined) {
    // One member's acks follow only a few timers, so it is not enough that most of its messages fit one.
    const own = withoutTimed(unexplained(traffic.bySender.get(observer) ?? []))
    return gapsBetweenSends(own).length >= countMin ? 'possible' : undefined
  }
  const straysAmong = (messages: readonly Message[]): readonly Message[] =>
    withoutTimed(offTimer(unexplained(offTimer(messages))))
  const areLasting = (strays: readonly Message[]): boolean =>
    strays.length >= countMin && lastBeside(strays, timed)
  // One timer may send to a single peer on some ticks, and to several on others.
  const { alone, firstOfRounds } = byRounds(offTimer(traffic.messages), traffic)
  const strays = straysAmong(alone)
  const areSeldom = ({ length }: readonly Message[]): boolean =>
    spanOf(timed) * traffic.bySender.size >= SELDOM_NS * length
  if (!areLasting(strays)) {
    // An ack may go out together with gossip to other peers. Rare rounds are too far apart to show their timer.
    const rounds = straysAmong(firstOfRounds)
    return areLasting(rounds) && !areSeldom(rounds) ? 'possible' : undefined
  }
  if (areSeldom(strays)) return 'possible'
  return areBalanced(alone) || areBalanced(traffic.messages) ? 'likely' : 'possible'
}

/** A round goes to several peers at once. */
function byRounds(
  messages: readonly Message[],
  { bySender }: Traffic,
): Record<'alone' | 'firstOfRounds', Message[]> {
  const [alone, firstOfRounds]: [Message[], Message[]] = [[], []]
  for (const one of messages) {
    const near = sentBetween(
      bySender.get(one.from) ?? [],
      one.sentNs - ROUND_NS,
      one.sentNs + ROUND_NS,
    )
    if (near.every(({ to }) => to === one.to)) alone.push(one)
    else if (near[0] === one) firstOfRounds.push(one)
  }
  return { alone, firstOfRounds }
}

/** Leaves out the prompt reactions to any message, such as an update that is passed on. */
function unprompted(
  messages: readonly Message[],
  all: readonly Transfer[],
  reactionNs: number,
): Message[] {
  const bySender = Map.groupBy(messages, ({ from }) => from)
  const reactions = new Set(
    all.flatMap(({ to, arrivesNs }) =>
      arrivesNs === null
        ? []
        : sentBetween(bySender.get(to) ?? [], arrivesNs, arrivesNs + reactionNs),
    ),
  )
  return messages.filter((one) => !reactions.has(one))
}

/** Probes go on, unlike joins and the gossip about a change. Late acks may be missing from the first part. */
export function lastBeside(messages: readonly Message[], timed: readonly RoundTrip[]): boolean {
  const partNs = spanOf(timed) / PARTS
  const startNs = timed[0]?.request.sentNs ?? 0
  const startsNs = Array.from({ length: PARTS - 1 }, (_, at) => startNs + (at + 1) * partNs)
  return startsNs.every((fromNs) => sentBetween(messages, fromNs, fromNs + partNs, 1).length > 0)
}

/** Each ping and its ack add one message to either direction between two members. */
function areBalanced(messages: readonly Transfer[]): boolean {
  const byMembers = Map.groupBy(messages, ({ from, to }) => [from, to].sort().join(' '))
  const surpluses = [...byMembers.values()].map((between) =>
    sum(between.map(({ from, to }) => (from < to ? 1 : -1))),
  )
  return sum(surpluses.map((surplus) => surplus ** 2)) <= IMBALANCE_MAX * messages.length
}
