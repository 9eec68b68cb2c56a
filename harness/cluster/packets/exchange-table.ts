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
import { maskRemembered } from '../../machine/credentials.ts'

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
  #settledNs = Number.NEGATIVE_INFINITY
  /** The kinds of the last analysis, and the measurement up to its time. */
  #kinds: readonly SeenKind[] = []
  #span: Span = { fromNs: 0, toNs: 0, readNs: 0 }
  /** A transport keeps its names once messages have been settled under them. */
  readonly #namers = new Map<string, NameOf>()
  #memberAt = (host: string): string => host

  get exchanges(): Exchange[] {
    const { fromNs, toNs } = this.#span
    this.#exchanges ??= exchangesIn(this.#talliesUntil(toNs), (toNs - fromNs) / 1e9)
    // A path or a type may be one of the user's credentials.
    const masked = <Named extends { name?: string }>(one: Named): Named =>
      one.name ? { ...one, name: maskRemembered(one.name) } : one
    return this.#exchanges.map((one) => ({ ...masked(one), replies: one.replies.map(masked) }))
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
    span: Span,
    memberAt: (host: string) => string | undefined,
  ): void {
    this.#memberAt = (host) => memberAt(host) ?? host
    const kinds = analyses.flatMap((analysis, rank) => {
      const { transport, inference, transfers } = analysis
      return this.kindsIn(analysis).map((kind, at): SeenKind => {
        if (rank + at > 0 || 'withheld' in inference) return { ...kind, transport }
        const isEchoProven = transport === 'udp' && inference.areRepliesAssumed === false
        const requests = kind.pairs[0]?.request.method ? kind : timedRequests(inference, transfers)
        return { ...kind, transport, timed: { ...requests, isEchoProven } }
      })
    })
    // Cycles that last for most of the run stand, even if a later analysis finds none. Others were a chance pattern.
    const wereLasting = this.#kinds[0]?.timed && this.#span.toNs > (span.fromNs + span.toNs) / 2
    if (wereLasting && !kinds[0]?.timed) this.#settle(this.#span.toNs)
    this.#kinds = kinds
    this.#span = span
    this.#exchanges = undefined
    const lastOld = analyses.map(
      ({ transfers }) => transfers.at(-OVERLAP.messages)?.sentNs ?? -Infinity,
    )
    if (!this.#settle(Math.max(span.toNs - OVERLAP.ns, ...lastOld))) return
    for (const one of analyses)
      if (kindsOf(one.inference).flat().length > 0)
        this.#namers.set(one.transport, this.#namerOf(one))
  }

  /** Returns whether there was anything to settle. */
  #settle(untilNs: number): boolean {
    const toNs = Math.min(untilNs, this.#span.toNs)
    if (toNs <= Math.max(this.#span.fromNs, this.#settledNs)) return false
    this.#settled = this.#talliesUntil(toNs)
    this.#settledNs = toNs
    return true
  }

  #talliesUntil(toNs: number): Tally[] {
    const fromNs = Math.max(this.#span.fromNs, this.#settledNs)
    return withKinds(this.#settled, this.#kinds, { ...this.#span, fromNs, toNs }, this.#memberAt)
  }

  #namerOf({ transport, inference, transfers }: Analysis): NameOf {
    return this.#namers.get(transport) ?? namerFor(transport, kindsOf(inference), transfers)
  }
}
