/** Deliveries and queue lengths over the time of a run, in a bounded number of slices, and whether they show a backlog. */
import type { Updates } from '../../../analysis/records/updates.ts'

const SLICES_MAX = 120
/** Latency has grown if it has doubled, plus this margin for chance. */
const LATENCY_MARGIN_S = 0.25
/** Without a growing queue as evidence, this margin keeps a few repairs by state sync from looking like a backlog. */
const REPAIR_MARGIN_S = 1
/** A queue that grows from zero is 2.3 times as long in the last quarter as in the second. */
const QUEUE_GROWTH = { factor: 1.5, margin: 10 }

/** `published` holds latencies by time of publication, and `arrived` the same latencies by time of arrival. */
type Series = 'published' | 'arrived' | 'queue' | 'missing'
type Sum = { count: number; total: number; min: number; max: number }
export type Missing = { readonly atS: number; readonly count: number }

export class TimeSlices {
  #widthS = 0.25
  readonly #series: Record<Series, Sum[]> = {
    published: [],
    arrived: [],
    queue: [],
    missing: [],
  }

  add(series: Series, atS: number, value: number): void {
    while (atS >= this.#widthS * SLICES_MAX) this.#widen()
    const [sums, index] = [this.#series[series], Math.max(0, Math.floor(atS / this.#widthS))]
    while (sums.length <= index) sums.push(merged([]))
    const sum = sums[index] as Sum
    sum.count += 1
    sum.total += value
    sum.min = Math.min(sum.min, value)
    sum.max = Math.max(sum.max, value)
  }

  /** `alsoMissing` are the missing deliveries of updates that are still being followed. */
  recorded(alsoMissing: readonly Missing[]): Updates['overTime'] {
    const missing = this.#series.missing.map(({ total }) => total)
    for (const { atS, count } of alsoMissing) {
      const index = Math.max(0, Math.floor(atS / this.#widthS))
      missing[index] = (missing[index] ?? 0) + count
    }
    const { published } = this.#series
    return Array.from({ length: Math.max(published.length, missing.length) }).flatMap(
      (_, index) => {
        const [{ count, total, max }, lacking] = [
          published[index] ?? merged([]),
          missing[index] ?? 0,
        ]
        if (count + lacking === 0) return []
        const [meanS, maxS] = count === 0 ? [null, null] : [total / count, max]
        return {
          atS: (index + 0.5) * this.#widthS,
          meanS,
          maxS,
          missed: lacking / (count + lacking),
        }
      },
    )
  }

  /**
   * Compares the last quarter of the load with its first half. Latency counts only if a backlog outlasted the load.
   * A cut also leaves a backlog, so after one, the queues or even the fastest deliveries must show the growth too.
   */
  growth(durationS: number, hasBacklog: boolean, wasCut: boolean): Updates['growth'] {
    const sumOf = (series: Series, ...shares: number[]): Sum =>
      merged(
        this.#series[series].slice(
          ...shares.map((share) => Math.floor((share * durationS) / this.#widthS)),
        ),
      )
    const trend = (series: Series, since: number) => {
      const [early, late] = [sumOf(series, since, 0.5), sumOf(series, 0.75)]
      return {
        from: early.total / early.count,
        to: late.total / late.count,
        peakRatio: late.max / early.max,
        areAllSlower: late.min > 2 * early.min + LATENCY_MARGIN_S,
      }
    }
    const queue = trend('queue', 0.25)
    const isQueueLonger = queue.to > QUEUE_GROWTH.factor * queue.from + QUEUE_GROWTH.margin
    // A queue that sends the newest update first, as memberlist's does, delivers its oldest ones only after the load has
    // ended. That shows only by time of arrival.
    for (const series of hasBacklog ? (['published', 'arrived'] as const) : []) {
      const { from, to, peakRatio, areAllSlower } = trend(series, 0)
      if (wasCut && !isQueueLonger && !areAllSlower) continue
      const marginS = series === 'arrived' && !isQueueLonger ? REPAIR_MARGIN_S : LATENCY_MARGIN_S
      // A fixed share of slow deliveries also raises the late mean, but not the maximum.
      if (to > 2 * from + marginS && peakRatio > 1.5) return { of: 'latency', from, to }
    }
    return isQueueLonger ? { of: 'queue', from: queue.from, to: queue.to } : null
  }

  #widen(): void {
    this.#widthS *= 2
    for (const sums of Object.values(this.#series)) {
      for (let index = 0; index < sums.length; index++)
        sums.splice(index, 2, merged(sums.slice(index, index + 2)))
    }
  }
}

function merged(sums: readonly Sum[]): Sum {
  return sums.reduce(
    (all, { count, total, min, max }) => ({
      count: all.count + count,
      total: all.total + total,
      min: Math.min(all.min, min),
      max: Math.max(all.max, max),
    }),
    { count: 0, total: 0, min: Number.POSITIVE_INFINITY, max: 0 },
  )
}
