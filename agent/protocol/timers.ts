/**
 * A binary heap of timers that reads no clock. Timers due at the same time fire in scheduling order. Cancelled
 * timers are removed when they reach the top or make up most of the heap.
 */
export type Timer<Value> = {
  readonly atMs: number
  readonly order: number
  readonly value: Value
  live: boolean
}

/** Sweeping is not worthwhile for fewer cancelled timers than this. */
const SWEEP_THRESHOLD = 256

export class Timers<Value> {
  #heap: Timer<Value>[] = []
  #cancelledCount = 0
  #scheduledCount = 0

  schedule(atMs: number, value: Value): Timer<Value> {
    const timer = { atMs, order: this.#scheduledCount++, value, live: true }
    this.#heap.push(timer)
    this.#siftUp(this.#heap.length - 1)
    return timer
  }

  /** Harmless when the timer has fired or was cancelled before. */
  cancel(timer: Timer<Value> | undefined): void {
    if (!timer?.live) return
    timer.live = false
    this.#cancelledCount++
    if (SWEEP_THRESHOLD <= this.#cancelledCount && this.#heap.length < 2 * this.#cancelledCount)
      this.#sweep()
  }

  /** When the next timer is due; Infinity when there is none. */
  nextMs(): number {
    this.#dropCancelled()
    return this.#heap[0]?.atMs ?? Number.POSITIVE_INFINITY
  }

  /** Removes the earliest timer that is due at `nowMs` and returns its value; undefined when none is. */
  takeDue(nowMs: number): Value | undefined {
    this.#dropCancelled()
    const first = this.#heap[0]
    if (first === undefined || nowMs < first.atMs) return undefined
    first.live = false
    this.#removeFirst()
    return first.value
  }

  clear(): void {
    this.#heap = []
    this.#cancelledCount = 0
  }

  #dropCancelled(): void {
    while (this.#heap[0]?.live === false) {
      this.#removeFirst()
      this.#cancelledCount--
    }
  }

  /** Removes the cancelled timers. A sorted array is a valid heap. */
  #sweep(): void {
    this.#heap = this.#heap
      .filter(({ live }) => live)
      .sort((one, other) => (isBefore(one, other) ? -1 : 1))
    this.#cancelledCount = 0
  }

  #removeFirst(): void {
    const last = this.#heap.pop()
    if (last === undefined || this.#heap.length === 0) return
    this.#heap[0] = last
    this.#siftDown()
  }

  #siftUp(start: number): void {
    const heap = this.#heap
    const timer = heap[start] as Timer<Value>
    let at = start
    while (0 < at) {
      const parentIndex = (at - 1) >> 1
      const parent = heap[parentIndex] as Timer<Value>
      if (isBefore(parent, timer)) break
      heap[at] = parent
      at = parentIndex
    }
    heap[at] = timer
  }

  #siftDown(): void {
    const heap = this.#heap
    const timer = heap[0] as Timer<Value>
    let at = 0
    for (;;) {
      let childIndex = 2 * at + 1
      if (heap.length <= childIndex) break
      const right = heap[childIndex + 1]
      if (right !== undefined && isBefore(right, heap[childIndex] as Timer<Value>)) childIndex++
      const child = heap[childIndex] as Timer<Value>
      if (isBefore(timer, child)) break
      heap[at] = child
      at = childIndex
    }
    heap[at] = timer
  }
}

function isBefore(one: Timer<unknown>, other: Timer<unknown>): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.order < other.order)
}
