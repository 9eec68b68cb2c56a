/**
 * The next wake-up time of each simulated member, as an indexed min-heap. It uses typed arrays, which stay small
 * enough for the CPU's caches. Members are numbered from 0.
 */
const INITIAL_CAPACITY = 64

export class Alarms {
  /** The heap of members, ordered by time, and each member's position in it. Positions start at 1; 0 means no alarm. */
  #heap = new Int32Array(INITIAL_CAPACITY + 1)
  #positions = new Int32Array(INITIAL_CAPACITY)
  #timesMs = new Float64Array(INITIAL_CAPACITY)
  #size = 0

  /** Replaces the member's alarm. Infinity cancels it. */
  set(member: number, atMs: number): void {
    if (this.#positions.length <= member) this.#grow(member + 1)
    const position = this.#positions[member] as number
    if (atMs === Number.POSITIVE_INFINITY) {
      if (position > 0) this.#remove(position)
      return
    }
    this.#timesMs[member] = atMs
    this.#sift(member, position > 0 ? position : ++this.#size)
  }

  /** The earliest alarm, or Infinity if there is none. */
  nextMs(): number {
    return this.#size === 0
      ? Number.POSITIVE_INFINITY
      : (this.#timesMs[this.#heap[1] as number] as number)
  }

  /** Removes the earliest alarm and returns its member. */
  take(): number | undefined {
    if (this.#size === 0) return undefined
    const member = this.#heap[1] as number
    this.#remove(1)
    return member
  }

  #remove(position: number): void {
    this.#positions[this.#heap[position] as number] = 0
    const last = this.#heap[this.#size--] as number
    if (position <= this.#size) this.#sift(last, position)
  }

  /** Sifts a member up or down to its position, starting at `from`, which is free or its current position. */
  #sift(member: number, from: number): void {
    const [heap, times, positions] = [this.#heap, this.#timesMs, this.#positions]
    const atMs = times[member] as number
    let position = from
    for (let parent = position >> 1; parent > 0; parent = position >> 1) {
      const other = heap[parent] as number
      if ((times[other] as number) <= atMs) break
      heap[position] = other
      positions[other] = position
      position = parent
    }
    for (let child = 2 * position; child <= this.#size; child = 2 * position) {
      const next = heap[child + 1] as number
      const isNextSooner =
        child < this.#size && (times[next] as number) < (times[heap[child] as number] as number)
      const other = isNextSooner ? next : (heap[child] as number)
      if (isNextSooner) child++
      if (atMs <= (times[other] as number)) break
      heap[position] = other
      positions[other] = position
      position = child
    }
    heap[position] = member
    positions[member] = position
  }

  #grow(size: number): void {
    const capacity = Math.max(size, 2 * this.#positions.length)
    const [heap, positions, times] = [this.#heap, this.#positions, this.#timesMs]
    this.#heap = new Int32Array(capacity + 1)
    this.#heap.set(heap)
    this.#positions = new Int32Array(capacity)
    this.#positions.set(positions)
    this.#timesMs = new Float64Array(capacity)
    this.#timesMs.set(times)
  }
}
