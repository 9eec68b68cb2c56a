/** The packet observer of a running cluster: passes on events as they happen, and exports probe cycles as traces. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Decoder } from '../../../analysis/readers/decoders/decoder.ts'
import { monotonicEpochNs } from '../../machine/now-ns.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { HeardEvent } from '../member-rows.ts'
import { cycleSpans } from '../spans/cycle-spans.ts'
import type { SpanExporter } from '../spans/span-exporter.ts'
import type { PacketStatistics } from './packet-statistics.ts'
import { RunObserver } from './run-observer.ts'

type Options = {
  /** False for members that report their own events, which are more exact. */
  readonly emitsEvents: boolean
  /** The members run on other machines. */
  readonly isFar?: boolean
  readonly exporter?: SpanExporter | undefined
}

/** The virtual switch reports a packet within this time. */
const [DELAY_MS, FAR_DELAY_MS] = [200, 1000]

export class LiveObserver {
  readonly statistics: PacketStatistics
  readonly #observer: RunObserver
  readonly #options: Options
  #listener: (event: HeardEvent) => void = () => {}

  constructor(decoder: Decoder, options: Options) {
    const epochNs = monotonicEpochNs()
    this.#options = options
    this.#observer = new RunObserver(decoder, (ping, endedNs) =>
      options.exporter?.add(cycleSpans(ping.prober, ping, endedNs, epochNs)),
    )
    this.statistics = this.#observer.statistics
  }

  listen(listener: (event: HeardEvent) => void): void {
    if (this.#options.emitsEvents) this.#listener = listener
  }

  see(packet: SeenPacket): void {
    for (const event of this.#observer.take(packet)) this.#listener(event)
  }

  /** Resolves once everything up to now has been reported. */
  async catchUp(): Promise<void> {
    const nowNs = Number(process.hrtime.bigint())
    await sleep(this.#options.isFar ? FAR_DELAY_MS : DELAY_MS)
    for (const event of this.#observer.report(nowNs)) this.#listener(event)
  }

  forget(member: string): void {
    this.#observer.forget(member)
  }
}
