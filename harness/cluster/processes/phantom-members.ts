/** Notices peers that members list although the cluster has no such member. A run finds them in its log of views instead. */
import type { MemberLine } from '../../../agent/contract.ts'
import type { Finding } from '../../../analysis/records/findings/finding.ts'
import { isPeerAddress } from '../../network/lan.ts'

const KEPT_MAX = 10_000

export class PhantomMembers {
  /** The first member that listed each peer. */
  readonly #reporters = new Map<string, string>()

  /** A fault can change or damage addresses, so pass only the events before the first one. */
  take({ agent, peer, state }: MemberLine): void {
    if (state !== 'alive' || isPeerAddress(peer)) return
    if (!this.#reporters.has(peer) && this.#reporters.size < KEPT_MAX)
      this.#reporters.set(peer, agent)
  }

  findings(addresses: readonly string[]): Finding[] {
    const [peer, agent] = [...this.#reporters].find(([one]) => !addresses.includes(one)) ?? []
    if (peer === undefined) return []
    const message = `${agent} listed ${peer}, which is not a member of the cluster`
    return [
      {
        code: 'strangers',
        message,
        advice: 'Check how members decode, store and advertise addresses.',
      },
    ]
  }
}
