/** A map that creates a key's value on first use. Once it has `sizeMax` keys, all further keys share one value, `rest`. */
export class CappedMap<Key, Value> {
  readonly rest: Value
  readonly #values = new Map<Key, Value>()
  readonly #make: (key: Key) => Value
  readonly #sizeMax: number

  constructor(sizeMax: number, rest: Key, make: (key: Key) => Value) {
    this.#sizeMax = sizeMax
    this.#make = make
    this.rest = make(rest)
  }

  at(key: Key): Value {
    const existing = this.#values.get(key)
    if (existing !== undefined) return existing
    if (this.#values.size >= this.#sizeMax) return this.rest
    const created = this.#make(key)
    this.#values.set(key, created)
    return created
  }

  /** Does not include `rest`. */
  values(): Value[] {
    return [...this.#values.values()]
  }
}
