/**
 * Converts a remote host's timestamps to the local clock. Each time exchange measures the offset between the clocks,
 * to within half of its round trip. Exchanges are repeated because clocks drift. The offset in use is slewed towards
 * the best estimate and never stepped, so earlier conversions stay valid and a host's events keep their order.

/** An upper bound on the drift between two clocks. Measured drift was 5 to 30 µs per second. */
const DRIFT_MAX = 50e-6
/** Because of drift, an older exchange is less accurate than any new one, even a slow one. */
const EXCHANGES_KEPT = 60
const ADJUSTMENTS_KEPT = 600

type Exchange = { readonly theirsNs: number; readonly aheadNs: number; readonly boundNs: number }
/** At `fromNs` on the host's clock, it is `aheadNs` ahead of ours. The offset then grows by `slope` per nanosecond. */
type Adjustment = { readonly fromNs: number; readonly aheadNs: number; readonly slope: number }

export class HostClock {
  /** An upper bound on the error of all times converted so far. */
  boundNs = 0
  #exchanges: Exchange[] = []
  #adjustments: Adjustment[] = []

  /** Records an exchange: the request left at `requestNs`, and the reply with `theirsNs` arrived at `replyNs`. */
  take(requestNs: number, theirsNs: number, replyNs: number): void {
    const boundNs = (replyNs - requestNs) / 2
    this.#exchanges.push({ theirsNs, aheadNs: theirsNs - (requestNs + replyNs) / 2, boundNs })
    if (this.#exchanges.length > EXCHANGES_KEPT) this.#exchanges.shift()
  }

  /** Starts slewing towards the best current estimate. `nextNs` is the time until the next adjustment. */
  adjust(nextNs: number): void {
    const nowNs = this.#exchanges.at(-1)?.theirsNs
    if (nowNs === undefined) return
    const errorOf = ({ theirsNs, boundNs }: Exchange) => boundNs + (nowNs - theirsNs) * DRIFT_MAX
    const best = this.#exchanges.reduce((one, other) =>
      errorOf(other) <= errorOf(one) ? other : one,
    )
    const last = this.#adjustments.at(-1)
    const aheadNs = last === undefined ? best.aheadNs : aheadAt(last, nowNs)
    const wanted = (best.aheadNs - aheadNs) / nextNs
    const slope = Math.max(-DRIFT_MAX, Math.min(DRIFT_MAX, wanted))
    this.#adjustments.push({ fromNs: nowNs, aheadNs, slope })
    if (this.#adjustments.length > ADJUSTMENTS_KEPT) this.#adjustments.shift()
    const errorNs = errorOf(best) + Math.abs(best.aheadNs - aheadNs) + nextNs * DRIFT_MAX
    this.boundNs = Math.max(this.boundNs, errorNs)
  }

  /** The local time at which the host's clock showed `theirsNs`. */
  toHarnessClock(theirsNs: number): number {
    const adjust =
      this.#adjustments.findLast(({ fromNs }) => fromNs <= theirsNs) ?? this.#adjustments[0]
    return adjust === undefined ? theirsNs : Math.round(theirsNs - aheadAt(adjust, theirsNs))
  }
}

function aheadAt({ fromNs, aheadNs, slope }: Adjustment, theirsNs: number): number {
  return aheadNs + Math.max(0, theirsNs - fromNs) * slope
}
