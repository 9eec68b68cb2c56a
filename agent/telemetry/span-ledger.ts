/**
 * Accounts for every span: started = exported + dropped + queued, at all times. The SDK's batch processor silently
 * drops spans when its queue is full, so this file tracks the queue's length and never adds to a full one.
 */

import { TraceFlags } from '@opentelemetry/api'
import { ExportResultCode } from '@opentelemetry/core'
import { BatchSpanProcessor, type ReadableSpan, type SpanExporter } from '@opentelemetry/sdk-trace'
import type { BatchSettings } from './environment.ts'
import type { OtlpSender } from './otlp/sender.ts'

export class SpanLedger {
  started = 0
  exported = 0
  dropped = 0
  /** In the batch processor, not yet handed to the exporter. */
  waiting = 0
  #closed = false
  readonly #settled: () => void

  /** `settled` is called whenever an export has ended, successfully or not. */
  constructor(settled: () => void) {
    this.#settled = settled
  }

  /** Spans that are neither exported nor dropped yet. */
  get queued(): number {
    return this.started - this.exported - this.dropped
  }

  /** Counts every span not yet exported as dropped, regardless of later responses from the collector. */
  close(): void {
    this.#closed = true
    this.dropped = this.started - this.exported
  }

  settle(spans: number, lost: number): void {
    if (this.#closed) return
    this.exported += spans - lost
    this.dropped += lost
    this.#settled()
  }

  /** Counts a span, and returns whether there is room for it in the queue. */
  admit(queueSizeMax: number): boolean {
    this.started++
    if (!this.#closed && this.waiting < queueSizeMax) {
      this.waiting++
      return true
    }
    this.dropped++
    return false
  }
}

/** A span exporter that enters the outcome of each batch in the ledger. `problem` receives the reason for a loss. */
export function accountedExporter(
  sender: OtlpSender<ReadableSpan[]>,
  ledger: SpanLedger,
  problem: (message: string) => void,
): SpanExporter {
  return {
    async export(spans, done) {
      ledger.waiting -= spans.length
      const delivery = await sender.send(spans)
      let lost = 0
      if (delivery.outcome !== 'accepted') {
        problem(delivery.problem)
        lost =
          delivery.outcome === 'partial' ? Math.min(delivery.rejected, spans.length) : spans.length
      }
      ledger.settle(spans.length, lost)
      done({ code: lost < spans.length ? ExportResultCode.SUCCESS : ExportResultCode.FAILED })
    },
    shutdown: () => sender.close(),
  }
}

/** The SDK's batch processor, which also counts spans and keeps them out of a full queue. */
export class AccountedProcessor extends BatchSpanProcessor {
  readonly #ledger: SpanLedger
  readonly #queueSizeMax: number

  constructor(exporter: SpanExporter, ledger: SpanLedger, batch: BatchSettings) {
    super({ exporter, ...batch })
    this.#ledger = ledger
    this.#queueSizeMax = batch.maxQueueSize
  }

  override onEnd(span: ReadableSpan): void {
    if ((span.spanContext().traceFlags & TraceFlags.SAMPLED) === 0) return
    if (this.#ledger.admit(this.#queueSizeMax)) super.onEnd(span)
  }

  override shutdown(): Promise<void> {
    // The ledger has counted the failure. A rejection would stop the SDK from waiting for the last metrics.
    return super.shutdown().catch(() => {})
  }
}
