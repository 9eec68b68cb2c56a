/** Finds what a typical round trip consists of. Medians of the parts would not add up, and means over all follow the outliers. */
import { mean, sum } from 'simple-statistics'
import { lengthOf } from '../metrics/latency/cause-observations.ts'
import {
  type Role,
  STEP_STATES,
  type StepState,
  type TypicalRoundTrip,
} from '../records/round-trip-steps.ts'
import type { DividedTrip } from './divider.ts'

export type TimeByState = Readonly<Record<StepState, number>>
/** In nanoseconds. */
export type TripTimes = Readonly<Record<Role, TimeByState> & Record<'rtt' | 'network', number>>

const DELAY_NS_MIN = 200_000
const KEPT_MAX = 4096
const MIDDLE = { from: 0.4, to: 0.6 }

export class TypicalTrip {
  #count = 0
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

  /** Undefined without a trip. */
  get timesNs(): TripTimes | undefined {
    const { length } = this.#kept
    if (length === 0) return undefined
    const middle = this.#kept
      .toSorted((one, other) => one.rtt - other.rtt)
      .slice(Math.floor(MIDDLE.from * length), Math.ceil(MIDDLE.to * length))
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
      rttS: rtt / 1e9,
      peerS: byState((state) => peer[state] / 1e9),
      proberS: Math.max(0, Math.round(rtt - network - sum(Object.values(peer)))) / 1e9,
      networkS: network / 1e9,
    }
  }
}

function byState(timeOf: (state: StepState) => number): TimeByState {
  return Object.fromEntries(STEP_STATES.map((state) => [state, timeOf(state)])) as TimeByState
}

/** A round trip is slow from this much beyond a typical one. Cold caches and idle states of the CPU account for less. */
export function delayWorthExplainingNs(typicalNs: number): number {
  return Math.max(DELAY_NS_MIN, typicalNs / 2)
}
