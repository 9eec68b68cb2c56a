/**
 * When each of many members wants to be woken: one time for each, in arrays that stay small enough for the caches of
 * a processor. Members go by numbers from 0.
 */
const ROOM_AT_FIRST = 64

export class Alarms {
  /** A heap of members by their times, and where each of them stands in it, from 1; 0 for who has none. */
  #heap = new Int32Array(ROOM_AT_FIRST + 1)
  #places = new Int32Array(ROOM_AT_FIRST)
  #timesMs = new Float64Array(ROOM_AT_FIRST)
  #size = 0

  /** Instead of the time that the member had before. Infinity is none. */
  set(member: number, atMs: number): void {
    if (this.#places.length <= member) this.#grow(member + 1)
    const place = this.#places[member] as number
    if (atMs === Number.POSITIVE_INFINITY) {
      if (place > 0) this.#remove(place)
      return
    }
    this.#timesMs[member] = atMs
    this.#settle(member, place > 0 ? place : ++this.#size)
  }

  /** Infinity when nobody wants to be woken. */
  nextMs(): number {
    return this.#size === 0
      ? Number.POSITIVE_INFINITY
      : (this.#timesMs[this.#heap[1] as number] as number)
  }

  /** Whoever is due next; it has no time any more. */
  take(): number | undefined {
    if (this.#size === 0) return undefined
    const member = this.#heap[1] as number
    this.#remove(1)
    return member
  }

  #remove(place: number): void {
    this.#places[this.#heap[place] as number] = 0
    const last = this.#heap[this.#size--] as number
    if (place <= this.#size) this.#settle(last, place)
  }

  /** Puts a member where it belongs, beginning at a place that is free, or its own. */
  #settle(member: number, from: number): void {
    const [heap, times, places] = [this.#heap, this.#timesMs, this.#places]
    const atMs = times[member] as number
    let place = from
    for (let above = place >> 1; above > 0; above = place >> 1) {
      const other = heap[above] as number
      if ((times[other] as number) <= atMs) break
      heap[place] = other
      places[other] = place
      place = above
    }
    for (let below = 2 * place; below <= this.#size; below = 2 * place) {
      const next = heap[below + 1] as number
      const isNextSooner =
        below < this.#size && (times[next] as number) < (times[heap[below] as number] as number)
      const other = isNextSooner ? next : (heap[below] as number)
      if (isNextSooner) below++
      if (atMs <= (times[other] as number)) break
      heap[place] = other
      places[other] = place
      place = below
    }
    heap[place] = member
    places[member] = place
  }

  #grow(size: number): void {
    const room = Math.max(size, 2 * this.#places.length)
    const [heap, places, times] = [this.#heap, this.#places, this.#timesMs]
    this.#heap = new Int32Array(room + 1)
    this.#heap.set(heap)
    this.#places = new Int32Array(room)
    this.#places.set(places)
    this.#timesMs = new Float64Array(room)
    this.#timesMs.set(times)
  }
}
