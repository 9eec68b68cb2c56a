/** A map that keeps only recently used keys, so that address churn cannot fill the memory. */

/** Holds at least the last `capacity` keys that were used, and at most twice as many. */
export class RecentMap<Key, Value> {
  readonly #capacity: number
  #current = new Map<Key, Value>()
  #previous = new Map<Key, Value>()

  constructor(capacity: number) {
    this.#capacity = capacity
  }

  get(key: Key): Value | undefined {
    const current = this.#current.get(key)
    if (current !== undefined) return current
    const previous = this.#previous.get(key)
    if (previous !== undefined) this.set(key, previous)
    return previous
  }

  /** Returns the value. */
  set(key: Key, value: Value): Value {
    this.#previous.delete(key)
    if (this.#current.size >= this.#capacity && !this.#current.has(key)) {
      this.#previous = this.#current
      this.#current = new Map()
    }
    this.#current.set(key, value)
    return value
  }

  delete(key: Key): void {
    this.#current.delete(key)
    this.#previous.delete(key)
  }

  entries(): [Key, Value][] {
    return [...this.#previous, ...this.#current]
  }
}
