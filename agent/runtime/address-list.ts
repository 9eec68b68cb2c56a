/** Numbers addresses in order of first use, so that long lists of rows can refer to an address by its index. */
import type { Address } from '../protocol/message.ts'

export class AddressList {
  readonly #indexes = new Map<Address, number>()

  indexOf(address: Address): number {
    const index = this.#indexes.get(address)
    if (index !== undefined) return index
    this.#indexes.set(address, this.#indexes.size)
    return this.#indexes.size - 1
  }

  get all(): Address[] {
    return [...this.#indexes.keys()]
  }
}
