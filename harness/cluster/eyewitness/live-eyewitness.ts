/** The eyewitness of a cluster that runs: what it sees is told to whoever listens, as it happens. */
import { setTimeout as sleep } from 'node:timers/promises'
import { monotonicEpochNs } from '../../machine/now-ns.ts'
import type { SeenPacket } from '../../network/packet-reader.ts'
import type { HeardEvent } from '../member-rows.ts'
import { cycleSpans } from '../spans/cycle-spans.ts'
import type { SpanExporter } from '../spans/span-exporter.ts'
import { Eyewitness } from './eyewitness.ts'
import type { Language } from './language.ts'
import type { CycleListener } from './probe-watch.ts'
import type { Testimony } from './testimony.ts'

/** Packets are told of up to a tenth of a second after they were sent; from far away it takes longer. */
const PACKETS_LATE_MS = 200
const FAR_PACKETS_LATE_MS = 1000

export class LiveEyewitness {
  readonly #eyewitness: Eyewitness
  readonly #tells: boolean
  readonly #lateMs: number
  #listener: (event: HeardEvent) => void = () => {}

  /**
   * `tells`: whether members need somebody to tell of them. Our own do that themselves, and more exactly. `exporter`
   * gets a trace of every probe cycle. `isFar`: members are on other machines.
   */
  constructor(
    language: Language,
    {
      tells,
      isFar = false,
      exporter,
    }: {
      readonly tells: boolean
      readonly isFar?: boolean
      readonly exporter?: SpanExporter | undefined
    },
  ) {
    const epochNs = monotonicEpochNs()
    const onCycle: CycleListener = (prober, ping, endedNs) =>
      exporter?.add(cycleSpans(prober, ping, endedNs, epochNs))
    this.#eyewitness = new Eyewitness(language, exporter && onCycle)
    this.#tells = tells
    this.#lateMs = isFar ? FAR_PACKETS_LATE_MS : PACKETS_LATE_MS
  }

  get testimony(): Testimony {
    return this.#eyewitness.testimony
  }

  listen(listener: (event: HeardEvent) => void): void {
    this.#listener = listener
  }

  see(packet: SeenPacket): void {
    this.#tell(this.#eyewitness.take(packet))
  }

  /** Resolves when everything has been told that has happened by now. */
  async catchUp(): Promise<void> {
    const nowNs = Number(process.hrtime.bigint())
    await sleep(this.#lateMs)
    this.#tell(this.#eyewitness.report(nowNs))
  }

  forget(member: string): void {
    this.#eyewitness.forget(member)
  }

  #tell(events: readonly HeardEvent[]): void {
    if (this.#tells) for (const event of events) this.#listener(event)
  }
}
