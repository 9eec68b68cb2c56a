/**
 * Counts the exchanges of a whole run, from analyses that each see only its latest messages. A message counts as the last analysis
 * saw it that still had it well within its window.
 */
import {
  exchangesIn,
  type SeenKind,
  type Tally,
  withKinds,
} from '../../../analysis/metrics/inference/exchange-tally.ts'
import type { Transfer } from '../../../analysis/metrics/inference/infer-cycles.ts'
import { type Inference, kindsOf } from '../../../analysis/metrics/inference/inferred-cycle.ts'
import { type NameOf, namerFor } from '../../../analysis/metrics/inference/kind-names.ts'
import { type NamedKind, namedKinds } from '../../../analysis/metrics/inference/named-kinds.ts'
import { type Span, timedRequests } from '../../../analysis/metrics/inference/outcomes.ts'
import { getOrInsert } from '../../../analysis/records/get-or-insert.ts'
import type { Exchange } from '../../../analysis/records/round-trip.ts'

/** What was inferred from the messages of one transport. */
export type Analysis = {
  readonly transport: 'udp' | 'tcp'
  readonly transfers: readonly Transfer[]
  readonly inference: Inference
  readonly hasUnknownSenders: boolean
}

/** The next analysis sees at least this much of the last one again. */
const OVERLAP = { messages: 3000, ns: 60e9 }

export class ExchangeTable {
  #settled: Tally[] = []
  #exchanges: Exchange[] | undefined
  readonly #beganNs: number
  /** Messages before `span` are settled. */
  #open: { readonly kinds: readonly SeenKind[]; readonly span: Span }
  /** A transport keeps its names once messages have been settled under them. */
  readonly #namers = new Map<string, NameOf>()
  #memberAt = (host: string): string => host

  constructor(beganNs: number) {
    this.#beganNs = beganNs
    this.#open = { kinds: [], span: { fromNs: beganNs, toNs: beganNs, readNs: beganNs } }
  }

  get exchanges(): Exchange[] {
    const { kinds, span } = this.#open
    const seconds = (span.toNs - this.#beganNs) / 1e9
    this.#exchanges ??= exchangesIn(withKinds(this.#settled, kinds, span, this.#memberAt), seconds)
    return this.#exchanges
  }

  kindsIn(analysis: Analysis): NamedKind[] {
    const [nameOf, names] = [this.#namerOf(analysis), new Map<Transfer, string | undefined>()]
    return namedKinds(analysis.inference, analysis.transfers, (one) =>
      getOrInsert(names, one, () => nameOf(one)),
    )
  }

  /** The first analysis is that of the timed transport. */
  take(
    analyses: readonly Analysis[],
    now: Omit<Span, 'fromNs'>,
    memberAt: (host: string) => string | undefined,
  ): void {
    this.#exchanges = undefined
    this.#memberAt = (host) => memberAt(host) ?? host
    const kinds = analyses.flatMap((analysis, rank) => {
      const { transport, inference, transfers } = analysis
      return this.kindsIn(analysis).map((kind, at): SeenKind => {
        if (rank + at > 0 || 'withheld' in inference) return { ...kind, transport }
        const isEchoProven = transport === 'udp' && inference.areRepliesAssumed === false
        const timed = { ...timedRequests(inference, transfers), isEchoProven }
        return { ...kind, transport, timed }
      })
    })
    // Cycles that last for most of the run stand, even if a later analysis finds none. Others were a chance pattern.
    const { toNs: timedUntilNs } = this.#open.span
    const wereLasting = this.#open.kinds[0]?.timed && timedUntilNs > (this.#beganNs + now.toNs) / 2
    if (wereLasting && !kinds[0]?.timed) this.#settle(timedUntilNs)
    this.#open = { kinds, span: { ...this.#open.span, ...now } }
    const lastOld = analyses.map(
      ({ transfers }) => transfers.at(-OVERLAP.messages)?.sentNs ?? -Infinity,
    )
    if (!this.#settle(Math.max(now.toNs - OVERLAP.ns, ...lastOld))) return
    for (const one of analyses)
      if (kindsOf(one.inference).flat().length > 0)
        this.#namers.set(one.transport, this.#namerOf(one))
  }

  /** Returns whether there was anything to settle. */
  #settle(untilNs: number): boolean {
    const { kinds, span } = this.#open
    const toNs = Math.min(untilNs, span.toNs)
    if (toNs <= span.fromNs) return false
    this.#settled = withKinds(this.#settled, kinds, { ...span, toNs }, this.#memberAt)
    this.#open = { kinds, span: { ...span, fromNs: toNs } }
    return true
  }

  #namerOf({ transport, inference, transfers }: Analysis): NameOf {
    return this.#namers.get(transport) ?? namerFor(transport, kindsOf(inference), transfers)
  }
}
