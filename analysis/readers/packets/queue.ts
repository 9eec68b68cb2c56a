/** A first-in, first-out queue. `Array.shift` takes linear time on long arrays. */

const OVERTAKEN_MAX = 256

export class Queue<Item> {
  #items: Item[] = []
  #head = 0

  get length(): number {
    return this.#items.length - this.#head
  }

  get first(): Item | undefined {
    return this.#items[this.#head]
  }

  push(item: Item): void {
    this.#items.push(item)
  }

  /** Like `push`, but moves the item ahead of those that it precedes, by a bounded distance. */
  insert(item: Item, precedes: (item: Item, other: Item) => boolean): void {
    const items = this.#items
    const limit = Math.max(this.#head, items.length - OVERTAKEN_MAX)
    let at = items.length
    for (; at > limit && precedes(item, items[at - 1] as Item); at--)
      items[at] = items[at - 1] as Item
    items[at] = item
  }

  dropFirst(): void {
    if (++this.#head < 64 || this.#head * 2 < this.#items.length) return
    this.#items = this.#items.slice(this.#head)
    this.#head = 0
  }
}
