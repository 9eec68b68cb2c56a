/** Resolves the peers that one member names to addresses, and finds the changes between its member lists. */
import type { MemberLine } from '../../../agent/contract.ts'
import type { Peer } from '../../subjects/adapter.ts'
import type { MemberDirectory } from '../members/member-directory.ts'
import { isLiving } from '../members/peer-lives.ts'

export type Report = Pick<MemberLine, 'peer' | 'state' | 'id'>

export class PeerReports {
  readonly #directory: MemberDirectory
  /** By id or name: where this member last saw it. */
  readonly #addresses = new Map<string, string>()
  /** By address: the latest report of a live peer under each of its names. */
  readonly #arrivals = new Map<string, readonly Peer[]>()
  #listed = new Map<string, Report>()

  constructor(directory: MemberDirectory) {
    this.#directory = directory
  }

  /** Undefined if the peer is not a member of the cluster. */
  resolve(reported: Peer): Report | undefined {
    const { state, address, name, id = name } = reported
    const stated = address ? this.#directory.memberAt(address) : undefined
    if (id === undefined) return stated === undefined ? undefined : { peer: stated, state }
    const [seen, latest] = [this.#addresses.get(id), this.#directory.addressOf(name ?? id)]
    // A name that comes alive may have moved. Any other report is about the address that this member knows.
    const peer = stated ?? (state === 'alive' ? (latest ?? seen) : (seen ?? latest))
    if (peer === undefined) return undefined
    this.#addresses.set(id, peer)
    if (state !== 'alive') return { peer, state, id: this.#arrivedAs(peer, reported) ?? id }
    if (name !== undefined) this.#addresses.set(name, peer)
    const others = (this.#arrivals.get(peer) ?? []).filter((one) => one.name !== name)
    this.#arrivals.set(peer, [...others, reported])
    return { peer, state, id }
  }

  /** A program may print an id in only some of its lines. Those with and without it are about the same life. */
  #arrivedAs(address: string, { name, id }: Peer): string | undefined {
    const arrival = this.#arrivals
      .get(address)
      ?.findLast((one) => name === undefined || one.name === undefined || one.name === name)
    return arrival?.id === undefined ? arrival?.name : (id ?? arrival.id)
  }

  /** The differences from the previous list. */
  changes(list: readonly Report[]): Report[] {
    const before = this.#listed
    this.#listed = new Map(list.map((report) => [`${report.peer} ${report.id}`, report]))
    const changes: Report[] = []
    for (const [key, report] of this.#listed) {
      if (before.get(key)?.state !== report.state) changes.push(report)
    }
    for (const [key, report] of before) {
      if (this.#listed.has(key)) continue
      changes.push({ ...report, state: isLiving(report.state) ? 'dead' : 'reaped' })
    }
    return changes
  }
}
