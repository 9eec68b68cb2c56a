/** Keeps the members' recent stretches until their probe cycles are known, which can take a minute if those are inferred. */
import type { Period } from '../metrics/latency/cause-observations.ts'
import { getOrInsert } from '../records/get-or-insert.ts'
import { firstWhere } from '../statistics/first-where.ts'
import { type Stretch, THREAD_STATES } from './thread-states.ts'

/** The numbers lie outside V8's heap, so that they do not lengthen the harness's garbage collections. */
type Batch = Period & { readonly numbers: Float64Array }

const FIELDS = 7
const KEPT_NS = 90e9
/** 28 MB, shared equally among the members. */
const STRETCHES_MAX = 500_000
/** The memory of a batch itself, in stretches. */
const BATCH_SIZE = 6

export class StretchLog {
  readonly #members = new Map<string, { readonly batches: Batch[]; size: number }>()
  readonly #sizeMax: number
  readonly #ignored: ReadonlySet<number>

  /** The stretches of the `ignored` threads are not kept. */
  constructor(sizeMax: number = STRETCHES_MAX, ignored: ReadonlySet<number> = new Set()) {
    this.#ignored = ignored
    this.#sizeMax = sizeMax
  }

  /** A period that is never added, because its events were lost, remains a gap. */
  add(member: string, period: Period, stretches: readonly Stretch[]): void {
    const log = getOrInsert(this.#members, member, () => ({ batches: [], size: 0 }))
    const kept = stretches.filter(({ tid }) => !this.#ignored.has(tid))
    const batch = { ...period, numbers: new Float64Array(kept.flatMap(numbersOf)) }
    log.batches.push(batch)
    log.size += sizeOf(batch)
    for (let [oldest] = log.batches; oldest !== undefined; [oldest] = log.batches) {
      const fits = log.size <= this.#sizeMax / this.#members.size
      if (fits && oldest.toNs >= period.toNs - KEPT_NS) break
      log.size -= sizeOf(oldest)
      log.batches.shift()
    }
  }

  /** The stretches that overlap the period, in order for each thread. Undefined unless all of it was recorded. */
  within(member: string, { fromNs, toNs }: Period): Stretch[] | undefined {
    const batches = this.#members.get(member)?.batches ?? []
    const found: Stretch[] = []
    let index = firstWhere(0, batches.length, (at) => (batches[at] as Batch).toNs > fromNs)
    for (let reachedNs = fromNs; reachedNs < toNs; index++) {
      const batch = batches[index]
      if (batch === undefined || batch.fromNs > reachedNs) return undefined
      const { numbers } = batch
      for (let at = 0; at < numbers.length; at += FIELDS) {
        const overlaps = (numbers[at] as number) < toNs && (numbers[at + 1] as number) > fromNs
        if (overlaps) found.push(stretchOf(numbers.subarray(at, at + FIELDS)))
      }
      reachedNs = batch.toNs
    }
    return found
  }
}

function sizeOf({ numbers }: Batch): number {
  return BATCH_SIZE + numbers.length / FIELDS
}

function numbersOf(stretch: Stretch): number[] {
  const { fromNs, toNs, tid, state, cpu, withoutCpuNsMax, queuedNs } = stretch
  return [fromNs, toNs, tid, THREAD_STATES.indexOf(state), cpu, withoutCpuNsMax, queuedNs]
}

function stretchOf(numbers: Float64Array): Stretch {
  const [fromNs = 0, toNs = 0, tid = 0, index = 0, cpu = 0, withoutCpuNsMax = 0, queuedNs = 0] =
    numbers
  const state = THREAD_STATES[index] ?? 'asleep'
  return { fromNs, toNs, tid, state, cpu, withoutCpuNsMax, queuedNs }
}
