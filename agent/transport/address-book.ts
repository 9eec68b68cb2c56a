/**
 * Converts between Node's host and port and the text form of an address. Results are cached, so that handling a
 * datagram builds no string. The cache is bounded, so that unauthenticated peers cannot exhaust memory.
 */
import type { Address } from '../protocol/message.ts'
import { formatAddress, type ParsedAddress, parseAddress } from '../wire/address.ts'

const ENTRIES_MAX = 16_384

export class AddressBook {
  readonly #byHost = new Map<string, Map<number, Address>>()
  readonly #endpoints = new Map<Address, ParsedAddress>()
  #entryCount = 0

  /** Empty for an address that messages cannot carry: one with an IPv6 zone. */
  address(host: string, port: number): Address {
    const cached = this.#byHost.get(host)?.get(port)
    return cached ?? this.#add(host, port)
  }

  /** Undefined when the text is not a numeric address. */
  endpoint(address: Address): ParsedAddress | undefined {
    const cached = this.#endpoints.get(address)
    if (cached !== undefined) return cached
    const parsed = parseAddress(address)
    if (parsed === undefined) return undefined
    if (this.#endpoints.size >= ENTRIES_MAX) this.#endpoints.clear()
    this.#endpoints.set(address, parsed)
    return parsed
  }

  #add(host: string, port: number): Address {
    if (this.#entryCount >= ENTRIES_MAX) {
      this.#byHost.clear()
      this.#entryCount = 0
    }
    const text = formatAddress(host, port)
    const address = parseAddress(text) === undefined ? '' : text
    this.#byHost.set(host, (this.#byHost.get(host) ?? new Map()).set(port, address))
    this.#entryCount++
    return address
  }
}
