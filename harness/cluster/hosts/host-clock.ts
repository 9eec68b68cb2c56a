/**
 * Converts a remote host's timestamps to the local clock. Each time exchange measures the offset between the clocks,
 * to within half of its round trip. Exchanges are repeated because clocks drift. The offset in use is slewed towards
 * the best estimate and never stepped, so earlier conversions stay valid and a host's events keep their order.

/** An upper bound on the drift between two clocks. Measured drift was 5 to 30 µs per second. */
const DRIFT_MAX = 50e-6
/**
 * How many exchanges are kept. Because of drift, any older exchange is less accurate than a new one, even a slow one.
 */
const EXCHANGES_KEPT = 60
const ADJUSTMENTS_KEPT = 600

/** One request for the host's time: the time it returned, the resulting clock offset, and that offset's error bound. */
type Exchange = { readonly hostNs: number; readonly offsetNs: number; readonly boundNs: number }
/**
 * At `fromNs` on the host's clock, that clock is `offsetNs` ahead of the local clock. The offset grows by `slope` per
 * nanosecond.
 */
type Adjustment = { readonly fromNs: number; readonly offsetNs: number; readonly slope: number }

export class HostClock {
  /** An upper bound on the error of all times converted so far. */
  boundNs = 0
  #exchanges: Exchange[] = []
  #adjustments: Adjustment[] = []

  /** Records an exchange: the request left at `requestNs`, and the reply with `hostNs` arrived at `replyNs`. */
  take(requestNs: number, hostNs: number, replyNs: number): void {
    const boundNs = (replyNs - requestNs) / 2
    this.#exchanges.push({ hostNs, offsetNs: hostNs - (requestNs + replyNs) / 2, boundNs })
    if (this.#exchanges.length > EXCHANGES_KEPT) this.#exchanges.shift()
  }

  /** Starts slewing towards the best current estimate. `nextNs` is the time until the next adjustment. */
  adjust(nextNs: number): void {
    const nowNs = this.#exchanges.at(-1)?.hostNs
    if (nowNs === undefined) return
    const errorOf = ({ hostNs, boundNs }: Exchange) => boundNs + (nowNs - hostNs) * DRIFT_MAX
    const best = this.#exchanges.reduce((one, other) =>
      errorOf(other) <= errorOf(one) ? other : one,
    )
    const last = this.#adjustments.at(-1)
    const offsetNs = last === undefined ? best.offsetNs : offsetAt(last, nowNs)
    const idealSlope = (best.offsetNs - offsetNs) / nextNs
    const slope = Math.max(-DRIFT_MAX, Math.min(DRIFT_MAX, idealSlope))
    this.#adjustments.push({ fromNs: nowNs, offsetNs, slope })
    if (this.#adjustments.length > ADJUSTMENTS_KEPT) this.#adjustments.shift()
    const errorNs = errorOf(best) + Math.abs(best.offsetNs - offsetNs) + nextNs * DRIFT_MAX
    this.boundNs = Math.max(this.boundNs, errorNs)
  }

  /** The local time at which the host's clock showed `hostNs`. */
  toHarnessClock(hostNs: number): number {
    const adjust =
      this.#adjustments.findLast(({ fromNs }) => fromNs <= hostNs) ?? this.#adjustments[0]
    return adjust === undefined ? hostNs : Math.round(hostNs - offsetAt(adjust, hostNs))
  }
}

function offsetAt({ fromNs, offsetNs, slope }: Adjustment, hostNs: number): number {
  return offsetNs + Math.max(0, hostNs - fromNs) * slope
}
