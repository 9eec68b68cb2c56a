/** Combines the probes that a decoder has paired with the other kinds of request, which only the inference finds. */
import { type Cycles, type Inference, kindsOf, type RoundTrip } from './inferred-cycle.ts'
import type { Transfer } from './pair-messages.ts'

/** Makes the decoded probes the RTT's kind. `ackNsOf` says when the direct ack of a ping was sent. */
export function withKnownProbes(
  inference: Inference,
  transfers: readonly Transfer[],
  ackNsOf: (pingNs: number) => number | undefined,
): Cycles {
  const byTime = Map.groupBy(transfers, ({ sentNs }): number | undefined => sentNs)
  const cycles = transfers.flatMap((request) => {
    const { from: prober, to: target, sentNs } = request
    const reply = byTime.get(ackNsOf(sentNs))?.find(({ to }) => to === prober)
    return reply ? { prober, target, request, reply, relays: [] } : []
  })
  const known = new Set(cycles.flatMap(({ request, reply }) => [request, reply]))
  const isOther = ({ request, reply }: RoundTrip): boolean =>
    !known.has(request) && !known.has(reply)
  // What remains of the probes' own kind is late acks, and cycles that have not ended yet.
  const otherKinds = kindsOf(inference).flatMap((pairs) => {
    const others = pairs.filter(isOther)
    return others.length > pairs.length / 2 ? [others] : []
  })
  const inferred = 'withheld' in inference ? [] : inference.cycles
  const indirect = inferred.filter(({ relays }) => relays.length > 0)
  return {
    // The messages of indirect probes are not unpaired, but they give no RTT.
    cycles: [...cycles, ...indirect.map((cycle) => ({ ...cycle, reply: undefined }))],
    periodNs: null,
    undecided: [],
    otherKinds,
  }
}
