/** Captured frames in, observations out: removes copies, runs the packet observer, and accounts for every frame. */
import { plural } from '../../formatting/format.ts'
import type { Evidence } from '../../packets/evidence.ts'
import { type ObserverListener, PacketObserver } from '../../packets/packet-observer.ts'
import type { Decoder } from '../../readers/decoders/decoder.ts'
import type { Sighting } from '../../readers/packets/packet.ts'
import type { Observation, ObservationSink } from '../../records/observation.ts'
import { totalsByName } from '../../statistics/totals.ts'
import type { CoverageWarning, SourceCoverage } from '../model/coverage.ts'
import type { Frame } from './capture-reader.ts'
import { captureWarnings, gapWarning, type NamedSummary } from './capture-warnings.ts'
import { Deduplicator } from './deduplicator.ts'
import { BACKWARD_JUMP_S, type FrameSink } from './merge-captures.ts'

export type PipelineOptions = {
  readonly decoders: readonly Decoder[]
  readonly hasKeys: boolean
  readonly observe: ObservationSink
  /** Ports that are known to carry gossip. */
  readonly ports?: readonly number[]
  readonly listener?: ObserverListener
}

export class PacketPipeline implements FrameSink {
  readonly observer: PacketObserver
  /**
   * The time of the first frame. Nanosecond times are relative to it, because a double is too imprecise for nanoseconds
   * since 1970.
   */
  fromS: number | undefined
  #lastS = -Infinity
  readonly #names: readonly string[]
  readonly #options: PipelineOptions
  readonly #gaps: CoverageWarning[] = []
  readonly #deduplicator = new Deduplicator((packet, timing) => this.observer.add(packet, timing))

  /** `names` are those of the captures, by index. */
  constructor(names: readonly string[], options: PipelineOptions) {
    const { decoders, listener, ports } = options
    this.#names = names
    this.#options = options
    const onEvidence = (evidence: Evidence, timing: Sighting) => this.#observe(evidence, timing)
    this.observer = new PacketObserver(decoders, { ...listener, onEvidence }, ports)
  }

  add({ packet, number }: Frame, atS: number, capture: number): void {
    this.fromS ??= atS
    if (atS < this.#lastS - BACKWARD_JUMP_S) {
      this.observer.counts.add('out-of-order', 1)
      return
    }
    this.#lastS = Math.max(this.#lastS, atS)
    if (!this.#deduplicator.add(packet, this.nanosecondsAt(atS), capture, number))
      this.observer.counts.add('duplicate', 1)
  }

  gap(fromS: number, toS: number): void {
    this.flush()
    this.#gaps.push(gapWarning(fromS, toS))
  }

  /** For a live capture: no more frames from before this time will come. */
  advance(atS: number): void {
    this.observer.advance(this.#deduplicator.advance(this.nanosecondsAt(atS)), false)
  }

  /** Reports everything that is still held back. */
  flush(): void {
    const lastNs = this.nanosecondsAt(this.#lastS)
    this.#deduplicator.advance(Infinity)
    this.observer.probes.closeAnswered(lastNs)
    this.observer.advance(lastNs, true)
  }

  secondsAt(atNs: number): number {
    return (this.fromS ?? 0) + atNs / 1e9
  }

  nanosecondsAt(atS: number): number {
    return Math.round((atS - (this.fromS ?? 0)) * 1e9)
  }

  coverage(captures: readonly NamedSummary[]): SourceCoverage {
    const { counts } = this.observer
    const { understood, ...skippedCounts } = counts.packets
    const byReason = [skippedCounts, ...captures.map((capture) => capture.skipped)]
    const skipped = totalsByName(byReason.flatMap(Object.entries).filter(([, count]) => count > 0))
    const warnings = captureWarnings(captures, this.observer, skipped, this.#options.hasKeys)
    return {
      source: captures.length === 1 ? (this.#names[0] ?? '') : plural(captures.length, 'capture'),
      unit: 'packets',
      read: captures.reduce((sum, { frames }) => sum + frames, 0),
      understood,
      skipped,
      products: [...counts.products],
      unrecognized: [],
      warnings: [...warnings, ...this.#gaps],
      fromS: this.fromS,
      toS: this.fromS === undefined ? undefined : this.#lastS,
    }
  }

  #observe(evidence: Evidence, { sentNs, capture, frame }: Sighting): void {
    // The object is modified in place, because copying it for every probe is expensive.
    const observation = evidence as Evidence & { atS: number; ref: Observation['ref'] }
    observation.atS = this.secondsAt(sentNs)
    observation.ref = { source: this.#names[capture] ?? '', packet: frame }
    this.#options.observe(observation)
  }
}
