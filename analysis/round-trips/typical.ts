/** Finds what a typical round trip consists of. Medians of the parts would not add up, and means over all follow the outliers. */

import { mean, sum } from 'simple-statistics'
import { formatCount, formatDuration } from '../formatting/format.ts'
import { lengthOf } from '../metrics/latency/cause-observations.ts'
import {
  type Role,
  STEP_STATES,
  type StepState,
  type TypicalRoundTrip,
} from '../records/round-trip-steps.ts'
import type { RunRecord } from '../records/run-record.ts'
import type { DividedTrip, Step } from './divider.ts'

export type TimeByState = Readonly<Record<StepState, number>>
/** In nanoseconds. */
export type TripTimes = Readonly<Record<Role, TimeByState> & Record<'rtt' | 'network', number>>

/** Parts of the peer's time, in nanoseconds. */
type PeerParts = {
  /** The hidden waits for a CPU. */
  readonly queued: TimeByState
  /** Running on another thread than the one that received the ping. */
  readonly handedOn: number
  /** Between two threads: one has gone to sleep, and the next has not run yet. */
  readonly handOver: number
  /** Asleep or waking while no other thread ran. */
  readonly alone: number
}
/** Each is 1 or 0, so that a mean is a share. */
type Threading = {
  /** The thread that received the ping does not send the ack. */
  readonly changesThread: number
  /** It sends the ack, but has woken another thread and waited for it. */
  readonly usesWorker: number
}
type KeptTrip = TripTimes & PeerParts & Threading

/** The states in which the program can be the cause of a long round trip. */
export type CausedState = Exclude<StepState, 'preempted'>

/**
 * From this length, a state is worth tracing. Without any cause, a cold interpreter runs for up to 0.6 ms, a handover between
 * threads takes up to 0.2 ms, and a virtual CPU can take over 0.5 ms to wake. To check: `npm run bench -- causes`.
 */
const LARGE_S: Readonly<Record<CausedState, number>> = {
  running: 750e-6,
  asleep: 250e-6,
  waking: 1e-3,
}
/** It must also have this share of the time in which the round trip did not wait for a CPU. */
const LARGE_SHARE_MIN = 0.2
const DELAY_NS_MIN = 200_000
const KEPT_MAX = 4096
const MIDDLE_SHARE = 0.2
/** A runtime's own threads run during a few waits by chance. */
const ALONE_SHARE_MIN = 0.7
/** A typical round trip is within this factor of the median of all. */
const MEDIAN_RATIO_MAX = 1.25

export class TypicalTrip {
  #count = 0
  #skipped = 0
  /** Every `#stride`th trip. */
  #kept: KeptTrip[] = []
  #stride = 1

  take(trip: DividedTrip): void {
    if (this.#count++ % this.#stride !== 0) return
    this.#kept.push(keptOf(trip))
    if (this.#kept.length < KEPT_MAX) return
    this.#kept = this.#kept.filter((_, index) => index % 2 === 0)
    this.#stride *= 2
  }

  /** Counts a round trip that an even sample leaves out. */
  skip(): void {
    this.#skipped++
  }

  /** Undefined without a trip. */
  get timesNs(): TripTimes | undefined {
    return this.#kept.length === 0 ? undefined : this.#typical()
  }

  /** Whether the peer's waits usually end without another of its threads having run, as those for a timer do. */
  get waitsAlone(): boolean {
    const { alone, peer } = this.#typical()
    return alone >= ALONE_SHARE_MIN * (peer.asleep + peer.waking)
  }

  get recorded(): TypicalRoundTrip | undefined {
    if (this.#kept.length === 0) return undefined
    const { rtt, network, peer, queued, handedOn, handOver, changesThread, usesWorker } =
      this.#typical()
    const withoutCpuNs = peer.preempted + queued.asleep + queued.waking
    const timeNs = (state: StepState): number =>
      state === 'preempted' ? withoutCpuNs : Math.max(0, peer[state] - queued[state])
    return {
      divided: this.#count,
      ...(this.#skipped > 0 && { skipped: this.#skipped }),
      rttS: rtt / 1e9,
      peerS: byState((state) => timeNs(state) / 1e9),
      ...(handedOn > 0 && { handedOnS: handedOn / 1e9 }),
      ...(changesThread + usesWorker > 0.5 && { handOverS: handOver / 1e9 }),
      ...(usesWorker > 0.5 && { isHandedBack: true }),
      proberS: Math.max(0, Math.round(rtt - network - sum(Object.values(peer)))) / 1e9,
      networkS: network / 1e9,
    }
  }

  #typical(): KeptTrip {
    const middle = nearestToMedian(this.#kept, ({ rtt }) => rtt, MIDDLE_SHARE)
    const meanOf = (timeOf: (trip: KeptTrip) => number): number => mean(middle.map(timeOf))
    return {
      rtt: meanOf(({ rtt }) => rtt),
      network: meanOf(({ network }) => network),
      peer: byState((state) => meanOf(({ peer }) => peer[state])),
      prober: byState((state) => meanOf(({ prober }) => prober[state])),
      queued: byState((state) => meanOf(({ queued }) => queued[state])),
      handedOn: meanOf(({ handedOn }) => handedOn),
      handOver: meanOf(({ handOver }) => handOver),
      changesThread: meanOf(({ changesThread }) => changesThread),
      usesWorker: meanOf(({ usesWorker }) => usesWorker),
      alone: meanOf(({ alone }) => alone),
    }
  }
}

function keptOf(trip: DividedTrip): KeptTrip {
  const { peer = [], prober = [] } = Object.groupBy(trip.steps, ({ role }) => role)
  const timesOf = (steps: readonly Step[], timeOf: (step: Step) => number): TimeByState =>
    byState((state) => sum(steps.filter((step) => step.state === state).map(timeOf)))
  const receiver = peer.find(({ state }) => state === 'running')?.tid
  const ofOthers = peer.filter(({ tid }) => tid !== receiver)
  const alone = timesOf(peer, (step) => (step.isAlone ? lengthOf(step) : 0))
  const changesThread = peer.at(-1)?.tid !== receiver
  return {
    rtt: lengthOf(trip),
    network: trip.networkNs,
    peer: timesOf(peer, lengthOf),
    prober: timesOf(prober, lengthOf),
    queued: timesOf(peer, ({ queuedNs }) => queuedNs),
    handedOn: timesOf(ofOthers, lengthOf).running,
    handOver: timesOf(peer, (step) => (step.earlierNs > 0 ? lengthOf(step) - step.queuedNs : 0))
      .asleep,
    changesThread: Number(changesThread),
    usesWorker: Number(!changesThread && ofOthers.some(({ earlierNs }) => earlierNs > 0)),
    alone: alone.asleep + alone.waking,
  }
}

/** They are chosen by distance and not by rank. If a program has a fast and a slow path, the middle ranks can mix both. */
export function nearestToMedian<Trip>(
  trips: readonly Trip[],
  lengthNsOf: (trip: Trip) => number,
  share: number,
): Trip[] {
  const sorted = trips.toSorted((one, other) => lengthNsOf(one) - lengthNsOf(other))
  const middle = sorted[Math.ceil(trips.length / 2) - 1]
  if (middle === undefined) return []
  const distanceOf = (trip: Trip): number => Math.abs(lengthNsOf(trip) - lengthNsOf(middle))
  return sorted
    .sort((one, other) => distanceOf(one) - distanceOf(other))
    .slice(0, Math.ceil(share * trips.length))
}

/** The peer's states that are long enough to have a cause in the program, the longest first. */
export function largeStates({ rttS, peerS }: TypicalRoundTrip): CausedState[] {
  const leastS = LARGE_SHARE_MIN * (rttS - peerS.preempted)
  return (Object.keys(LARGE_S) as CausedState[])
    .filter((state) => peerS[state] >= Math.max(LARGE_S[state], leastS))
    .sort((one, other) => peerS[other] - peerS[one])
}

type Rtts = NonNullable<RunRecord['rtt']>

/** The share of the round trips that were divided, of those that were to be. */
export function dividedShare({ divided, skipped = 0 }: TypicalRoundTrip, count: number): number {
  return divided / Math.max(divided, count - skipped)
}

export function restsOnMost(typical: TypicalRoundTrip, count: number): boolean {
  return dividedShare(typical, count) > 0.5
}

/**
 * Why the divided round trips cannot stand for all, if they cannot. Those that fail to divide are rarely a random sample: they may
 * be all that take one path through the program.
 */
export function whyNotTypical(typical: TypicalRoundTrip, rtt: Rtts): string | undefined {
  const counts = `${formatCount(typical.divided)} of ${formatCount(rtt.count)}`
  if (!restsOnMost(typical, rtt.count)) return `only ${counts} could be followed`
  const medianS = rtt.p50 ?? rtt.rough?.p50
  if (medianS === undefined) return undefined
  const ratio = Math.max(typical.rttS / medianS, medianS / typical.rttS)
  if (ratio <= MEDIAN_RATIO_MAX) return undefined
  return `the ${counts} that could be followed take about ${formatDuration(typical.rttS)}, which is far from the median`
}

function byState(timeOf: (state: StepState) => number): TimeByState {
  return Object.fromEntries(STEP_STATES.map((state) => [state, timeOf(state)])) as TimeByState
}

/** A round trip is slow from this much beyond a typical one. Cold caches and idle states of the CPU account for less. */
export function delayWorthExplainingNs(typicalNs: number): number {
  return Math.max(DELAY_NS_MIN, typicalNs / 2)
}
