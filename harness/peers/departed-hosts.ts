/** Makes the hosts of peers that have gone behave like real ones: a crashed one answers nothing, and one that left refuses. */
import { hostOf } from '../../analysis/readers/packets/address.ts'
import type { Presence } from '../network/lan.ts'
import type { VirtualNetwork } from '../network/virtual-network.ts'

export class DepartedHosts {
  readonly #network: Pick<VirtualNetwork, 'setPresence'>
  /** What becomes of each host once its peer has fallen silent. */
  readonly #expected = new Map<string, Presence>()
  readonly #departed = new Set<string>()

  constructor(network: Pick<VirtualNetwork, 'setPresence'>) {
    this.#network = network
  }

  expect(peer: string, presence: Presence): void {
    this.#expected.set(peer, presence)
  }

  /** Ignores the peers that have returned in the meantime. */
  depart(silenced: readonly string[]): void {
    for (const [presence, peers] of Map.groupBy(silenced, (peer) => this.#expected.get(peer))) {
      if (presence === undefined) continue
      for (const peer of peers) this.#departed.add(peer)
      void this.#set(peers, presence)
    }
  }

  /** Undefined if the host can be reached already. */
  restore(peer: string): Promise<void> | undefined {
    this.#expected.delete(peer)
    return this.#departed.delete(peer) ? this.#set([peer], 'running') : undefined
  }

  async #set(peers: readonly string[], presence: Presence): Promise<void> {
    // The run reports a failure of the network.
    await this.#network.setPresence(peers.map(hostOf), presence).catch(() => {})
  }
}
