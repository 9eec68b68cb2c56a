/** Combines the leftover messages of overlapping analyses. A later one knows more kinds, so it replaces what it covers. */
import { max, min } from 'simple-statistics'
import type { RoundTrip } from '../../../analysis/metrics/latency/inferred-cycle.ts'
import type { Leftovers } from '../../../analysis/metrics/latency/leftovers.ts'
import type { LeftoverRequests } from '../../../analysis/records/round-trip.ts'

/** Only the times are kept, and never the payload. */
type Sample = { readonly sentNs: number; readonly rttS: number }

const NEVER = Number.POSITIVE_INFINITY

export class LeftoverLog {
  #samples: Sample[] = []
  /** The rows of other kinds cover only the last analysis, so their earlier requests become leftovers. */
  #inOtherKinds: Sample[] = []
  #firstDoubtNs = NEVER

  get hasDoubt(): boolean {
    return this.#firstDoubtNs < NEVER
  }

  get requests(): LeftoverRequests | undefined {
    const rttsS = this.#samples.map(({ rttS }) => rttS)
    return rttsS.length === 0 ? undefined : { count: rttsS.length, max: max(rttsS) }
  }

  replaceFrom(
    fromNs: number,
    { exchanges, doubtful }: Leftovers,
    inOtherKinds: readonly RoundTrip[],
  ): void {
    const earlier = [...this.#samples, ...this.#inOtherKinds].filter(
      ({ sentNs }) => sentNs < fromNs,
    )
    this.#samples = [...earlier, ...exchanges.map(sampleOf)]
    this.#inOtherKinds = inOtherKinds.map(sampleOf).filter(({ sentNs }) => sentNs >= fromNs)
    if (this.#firstDoubtNs >= fromNs)
      this.#firstDoubtNs = min([NEVER, ...doubtful.map(({ sentNs }) => sentNs)])
  }
}

function sampleOf({ request: { sentNs }, reply }: RoundTrip): Sample {
  return { sentNs, rttS: ((reply.arrivesNs ?? reply.sentNs) - sentNs) / 1e9 }
}
