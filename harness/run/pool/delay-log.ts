/** Summarizes delays by source in constant memory: the largest peak, and the median of the typical values. */
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks'
import type { Delay } from '../../../analysis/records/cpu-delay.ts'

type Summary = { peakS: number; readonly typicalUs: RecordableHistogram }

export class DelayLog {
  readonly #sources = new Map<Delay['source'], Summary>()

  add({ source, peakS, typicalS }: Delay): void {
    const summary = this.#sources.get(source) ?? {
      peakS,
      typicalUs: createHistogram({ figures: 2 }),
    }
    this.#sources.set(source, summary)
    summary.peakS = Math.max(summary.peakS, peakS)
    if (typicalS !== null) summary.typicalUs.record(Math.max(1, Math.round(typicalS * 1e6)))
  }

  get delays(): Delay[] {
    return [...this.#sources].map(([source, { peakS, typicalUs }]) => ({
      source,
      peakS,
      typicalS: typicalUs.count === 0 ? null : typicalUs.percentile(50) / 1e6,
    }))
  }
}
