/** Splits addresses into the host and port of `network.peer.*`. Each is split once and remembered. */
import type { Address } from '../protocol/message.ts'

const PEERS_MAX = 16_384

export class PeerAttributes {
  readonly #cache = new Map<Address, { readonly host: string; readonly port: number }>()

  of(address: Address): { readonly host: string; readonly port: number } {
    const cachedPeer = this.#cache.get(address)
    if (cachedPeer !== undefined) return cachedPeer
    if (this.#cache.size >= PEERS_MAX) this.#cache.clear()
    const colon = address.lastIndexOf(':')
    const host = address.slice(0, colon).replace(/^\[(.*)\]$/, '$1')
    const peer = { host, port: Number(address.slice(colon + 1)) }
    this.#cache.set(address, peer)
    return peer
  }
}
