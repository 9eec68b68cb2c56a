/** Runs the packet pipeline on a capture that is still being written. */
import type { MemberStatus } from '../../readers/decoders/decoder.ts'
import type { SourceCoverage } from '../model/coverage.ts'
import { CaptureReader } from './capture-reader.ts'
import { BACKWARD_JUMP_S } from './merge-captures.ts'
import { PacketPipeline, type PipelineOptions } from './packet-pipeline.ts'

/** A member that no packet has mentioned for this long is no longer counted. */
const MEMBER_TIMEOUT_S = 3600

export class LiveCapture {
  readonly pipeline: PacketPipeline
  readonly #name: string
  readonly #reader = new CaptureReader()
  #lastS = 0
  /** Keeps time moving forward after the system clock was set back. */
  #correctionS = 0

  constructor(name: string, options: PipelineOptions) {
    this.#name = name
    this.pipeline = new PacketPipeline([name], options)
  }

  push(chunk: Uint8Array): void {
    for (const frame of this.#reader.push(chunk)) {
      if (frame.atS + this.#correctionS < this.#lastS - BACKWARD_JUMP_S)
        this.#correctionS = this.#lastS - frame.atS
      this.#lastS = frame.atS + this.#correctionS
      this.pipeline.add(frame, this.#lastS, 0)
    }
  }

  /** Advances the clock when no packet has been captured for `seconds` since the last one. */
  idle(seconds: number): void {
    this.pipeline.advance(this.#lastS + seconds)
  }

  get datagrams(): { readonly understood: number; readonly unread: number } {
    return this.pipeline.observer.counts.datagrams
  }

  /** Returns the status of each recently seen member, by address. */
  members(): Map<string, MemberStatus> {
    return this.pipeline.observer.members.statuses(
      this.pipeline.nanosecondsAt(this.#lastS - MEMBER_TIMEOUT_S),
    )
  }

  coverage(): SourceCoverage {
    return this.pipeline.coverage([{ ...this.#reader.summary(), name: this.#name }])
  }
}
