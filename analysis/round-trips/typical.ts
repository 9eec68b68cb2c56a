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
import type { DividedTrip } from './divider.ts'

export type TimeByState = Readonly<Record<StepState, number>>
/** In nanoseconds. */
export type TripTimes = Readonly<Record<Role, TimeByState> & Record<'rtt' | 'network', number>>

const DELAY_NS_MIN = 200_000
const KEPT_MAX = 4096
const MIDDLE_SHARE = 0.2
/** A typical round trip is within this factor of the median of all. */
const MEDIAN_RATIO_MAX = 1.25

export class TypicalTrip {
  #count = 0
  #skipped = 0
  /** Every `#stride`th trip. */
  #kept: TripTimes[] = []
  #stride = 1

  take(trip: DividedTrip): void {
    if (this.#count++ % this.#stride !== 0) return
    const timesOf = (role: Role): TimeByState =>
      byState((state) =>
        sum(trip.steps.filter((step) => step.role === role && step.state === state).map(lengthOf)),
      )
    const [peer, prober] = [timesOf('peer'), timesOf('prober')]
    this.#kept.push({ rtt: lengthOf(trip), network: trip.networkNs, peer, prober })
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
    const { length } = this.#kept
    if (length === 0) return undefined
    // They are chosen by distance and not by rank. If a program has a fast and a slow path, the middle ranks can mix both.
    const sorted = this.#kept.toSorted((one, other) => one.rtt - other.rtt)
    const medianNs = (sorted[Math.ceil(length / 2) - 1] as TripTimes).rtt
    const middle = sorted
      .sort((one, other) => Math.abs(one.rtt - medianNs) - Math.abs(other.rtt - medianNs))
      .slice(0, Math.ceil(MIDDLE_SHARE * length))
    return {
      rtt: mean(middle.map(({ rtt }) => rtt)),
      network: mean(middle.map(({ network }) => network)),
      peer: byState((state) => mean(middle.map(({ peer }) => peer[state]))),
      prober: byState((state) => mean(middle.map(({ prober }) => prober[state]))),
    }
  }

  get recorded(): TypicalRoundTrip | undefined {
    const { timesNs } = this
    if (timesNs === undefined) return undefined
    const { rtt, network, peer } = timesNs
    return {
      divided: this.#count,
      ...(this.#skipped > 0 && { skipped: this.#skipped }),
      rttS: rtt / 1e9,
      peerS: byState((state) => peer[state] / 1e9),
      proberS: Math.max(0, Math.round(rtt - network - sum(Object.values(peer)))) / 1e9,
      networkS: network / 1e9,
    }
  }
}

type Rtts = NonNullable<RunRecord['rtt']>

/** The share of the round trips that were divided, of those that were to be. */
export function dividedShare({ divided, skipped = 0 }: TypicalRoundTrip, { count }: Rtts): number {
  return divided / Math.max(divided, count - skipped)
}

/**
 * Why the divided round trips cannot stand for all, if they cannot. Those that fail to divide are rarely a random sample: they may
 * be all that take one path through the program.
 */
export function whyNotTypical(typical: TypicalRoundTrip, rtt: Rtts): string | undefined {
  const counts = `${formatCount(typical.divided)} of ${formatCount(rtt.count)}`
  if (dividedShare(typical, rtt) <= 0.5) return `only ${counts} could be followed`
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
