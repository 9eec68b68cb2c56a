/** The RTT that packets show, for a run whose probe cycles the members report themselves. It is a second opinion only. */
import { Samples } from '../../../analysis/metrics/latency/samples.ts'
import { summarizeSamples } from '../../../analysis/metrics/latency/summarize-latency.ts'
import type { Distribution } from '../../../analysis/records/run-record.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { ObservedCycle } from '../telemetry/cycle-spans.ts'
import { CycleInference, type MemberAt } from './cycle-inference.ts'

/** Beyond this number, a member's samples are counted in bins. */
const SAMPLES_KEPT = 10_000
/** The most packets that are kept for inference. Analyzing them takes about a tenth of a second. */
const PACKETS_KEPT = 12_000

export class PacketRtt {
  readonly #byProber = new Map<string, Samples>()
  #fromNs = Number.POSITIVE_INFINITY
  #reportedNs = Number.POSITIVE_INFINITY
  readonly #inference = new CycleInference()
  #kept = { packets: 0, untilNs: 0 }

  /** Call it for each report. The first is asked for when the warm-up ends, and the last when the measurement does. */
  noteReport(atNs: number): void {
    if (this.#fromNs === Number.POSITIVE_INFINITY) this.#fromNs = atNs
    else this.#reportedNs = atNs
  }

  /** Keeps the first packets for `inferKept`. An analysis during the run could delay the members. */
  keep(packet: SeenPacket): void {
    if (packet.sentNs < this.#fromNs || this.#kept.packets >= PACKETS_KEPT) return
    this.#inference.add(packet)
    this.#kept = { packets: this.#kept.packets + 1, untilNs: packet.sentNs }
  }

  inferKept(memberAt: MemberAt): void {
    if (this.#kept.packets === 0) return
    for (const cycle of this.#inference.analyze(this.#kept.untilNs, memberAt))
      if (cycle.transit.sentNs < this.#reportedNs) this.take(cycle)
  }

  take({ prober, transit, answer }: ObservedCycle): void {
    if (answer?.by !== 'target' || transit.sentNs < this.#fromNs) return
    const samples = this.#byProber.get(prober) ?? new Samples()
    this.#byProber.set(prober, samples)
    samples.take((answer.atNs - transit.sentNs) / 1e9)
    if (samples.count > SAMPLES_KEPT) samples.coarsen()
  }

  /** Undefined without a directly acked cycle. */
  get distribution(): Distribution | undefined {
    return this.#byProber.size === 0 ? undefined : summarizeSamples([...this.#byProber.values()])
  }
}
